package dev.portolan.telemetry;

import dev.portolan.config.PortolanConfig;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The expiry times of the certificates that an operator must renew. The daemon renews the ones that
 * it issues itself. Each scrape reads the files, so a replaced file shows at once.
 */
final class CertificateMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateMetrics.class);

    private CertificateMetrics() {}

    static void register(MeterRegistry registry, PortolanConfig config) {
        register(registry, "api.pki", config.api().pki().resolve("ca.crt"));
        config.security().tls().ifPresent(tls -> register(registry, "api.tls", tls.certificate()));
        config.control()
                .tls()
                .ifPresent(tls -> register(registry, "control.tls", tls.certificate()));
        config.control()
                .etcd()
                .flatMap(PortolanConfig.Etcd::tls)
                .flatMap(PortolanConfig.EtcdTls::certificate)
                .ifPresent(file -> register(registry, "control.etcd.tls", file));
    }

    private static void register(MeterRegistry registry, String setting, Path file) {
        Gauge.builder("portolan.certificate.expiry.timestamp.seconds", () -> expirySeconds(file))
                .description(
                        "Unix time at which a certificate expires; 0 if its file is unreadable.")
                .tag("setting", setting)
                .register(registry);
    }

    private static long expirySeconds(Path file) {
        try {
            return Pem.parseCertificates(file.toString(), Files.readString(file))
                    .getFirst()
                    .getNotAfter()
                    .toInstant()
                    .getEpochSecond();
        } catch (IOException | PemException e) {
            LOG.warn("event=certificate-unreadable file={} reason=\"{}\"", file, e.toString());
            return 0;
        }
    }
}
