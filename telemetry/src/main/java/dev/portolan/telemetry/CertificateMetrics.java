package dev.portolan.telemetry;

import com.google.common.collect.Maps;

import dev.portolan.config.PortolanConfig;
import dev.portolan.config.SecurityConfig;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The expiry times of the certificates that an operator must renew. The daemon renews the ones that
 * it issues itself. Each scrape reads the files, so a replaced file shows at once.
 */
public final class CertificateMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateMetrics.class);

    private CertificateMetrics() {}

    static void register(MeterRegistry registry, PortolanConfig config) {
        files(config)
                .forEach((setting, file) ->
                        Gauge.builder(
                                        "portolan.certificate.expiry.timestamp.seconds",
                                        () -> expiry(file).getEpochSecond())
                                .description(
                                        "Unix time at which a certificate expires; 0 if its file is"
                                                + " unreadable.")
                                .tag("setting", setting)
                                .register(registry));
    }

    /** Reads the expiry of each certificate file, by setting; 1970 for an unreadable one. */
    public static Map<String, Instant> expiries(PortolanConfig config) {
        return Map.copyOf(Maps.transformValues(files(config), CertificateMetrics::expiry));
    }

    private static Map<String, Path> files(PortolanConfig config) {
        Map<String, Path> files =
                new HashMap<>(Map.of("api.pki", config.api().pki().resolve("ca.crt")));
        config.security().tls().ifPresent(tls -> files.put("api.tls", tls.certificate()));
        config.security()
                .oidc()
                .flatMap(SecurityConfig.Oidc::caFile)
                .ifPresent(file -> files.put("api.oidc.caFile", file));
        config.control()
                .tls()
                .ifPresent(tls ->
                        files.putAll(
                                Map.of(
                                        "control.tls",
                                        tls.certificate(),
                                        "control.tls.authority",
                                        tls.authority())));
        config.control()
                .etcd()
                .flatMap(PortolanConfig.Etcd::tls)
                .ifPresent(tls -> {
                    files.put("control.etcd.tls.authority", tls.authority());
                    tls.certificate().ifPresent(file -> files.put("control.etcd.tls", file));
                });
        config.security()
                .vault()
                .flatMap(vault -> vault.caFile())
                .ifPresent(file -> files.put("vault.caFile", file));
        return files;
    }

    /** A chain ends with its leaf, and a bundle of authorities with the last of them. */
    private static Instant expiry(Path file) {
        try {
            List<X509Certificate> all =
                    Pem.parseCertificates(file.toString(), Files.readString(file));
            return (all.getFirst().getBasicConstraints() < 0
                            ? all.getFirst()
                            : Collections.max(
                                    all, Comparator.comparing(X509Certificate::getNotAfter)))
                    .getNotAfter()
                    .toInstant();
        } catch (IOException | PemException e) {
            LOG.warn("event=certificate-unreadable file={} reason=\"{}\"", file, e.toString());
            return Instant.EPOCH;
        }
    }
}
