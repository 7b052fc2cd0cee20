package dev.portolan.config;

import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.config.PortolanConfig.Etcd;
import dev.portolan.config.PortolanConfig.EtcdTls;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads and checks {@code control.engine} and the settings that depend on it. */
final class EngineConfigReader {
    private static final String ENDPOINTS = "control.etcd.endpoints";
    private static final int MAX_ENDPOINTS = 16;
    private static final int MAX_PREFIX_LENGTH = 128;
    private static final int MAX_PORT = 65_535;
    private static final Pattern ENDPOINT = Pattern.compile("https?://[^/@?#]+/?");

    private final SettingsReader settings;

    EngineConfigReader(SettingsReader settings) {
        this.settings = settings;
    }

    Engine engine() {
        return settings.read("control.engine", Engine.EMBEDDED, EngineConfigReader::parseEngine);
    }

    private static Engine parseEngine(String text) {
        for (Engine engine : Engine.values()) {
            if (engine.toString().equals(text)) {
                return engine;
            }
        }
        throw new IllegalArgumentException(
                "must be embedded, etcd or atomix, not \"" + text + "\"");
    }

    /** Reports the settings for Raft membership that the engine would ignore. */
    void checkMembership(Engine engine, boolean hasPeers, boolean join) {
        if (engine == Engine.ETCD && hasPeers) {
            settings.reportProblem(
                    "control.peers",
                    "must be empty with the etcd engine, whose nodes find each other in etcd");
        }
        if (engine != Engine.EMBEDDED && join) {
            settings.reportProblem(
                    "control.join",
                    engine == Engine.ETCD
                            ? "must be false with the etcd engine: to add a node, start it with the"
                                    + " same control.etcd and api.pki"
                            : "must be false with the atomix engine, whose nodes are fixed by"
                                    + " control.peers");
        }
    }

    Optional<Etcd> etcd(Engine engine) {
        List<String> urls = settings.textList(ENDPOINTS);
        List<URI> endpoints = endpoints(urls);
        String prefix =
                settings.read(
                        "control.etcd.prefix", Etcd.DEFAULT_PREFIX, EngineConfigReader::prefix);
        Optional<EtcdTls> tls = tls();
        if (engine != Engine.ETCD) {
            // Ignoring them would start a new, empty federation on the local disk.
            if (settings.hasSection("control.etcd")) {
                settings.reportProblem("control.engine", "must be etcd if control.etcd is set");
            }
            return Optional.empty();
        }
        if (urls.isEmpty() || urls.size() > MAX_ENDPOINTS) {
            settings.reportProblem(
                    ENDPOINTS,
                    "must list 1 to "
                            + MAX_ENDPOINTS
                            + " client URLs of etcd, such as https://etcd-0.example.org:2379");
        }
        long plaintext = endpoints.stream().filter(url -> url.getScheme().equals("http")).count();
        if (plaintext > 0 && (tls.isPresent() || plaintext < endpoints.size())) {
            settings.reportProblem(
                    ENDPOINTS,
                    tls.isPresent()
                            ? "must all be https, because control.etcd.tls is set"
                            : "must be all https or all http");
        }
        return Optional.of(new Etcd(endpoints, prefix, tls));
    }

    private List<URI> endpoints(List<String> urls) {
        List<URI> endpoints = new ArrayList<>();
        for (String url : urls) {
            try {
                endpoints.add(endpoint(url));
            } catch (IllegalArgumentException e) {
                // The URL is not repeated, because it may contain a password.
                settings.reportProblem(
                        ENDPOINTS,
                        "URL "
                                + (urls.indexOf(url) + 1)
                                + " must be https://HOST:PORT or http://HOST:PORT");
            }
        }
        return endpoints;
    }

    private static URI endpoint(String text) {
        URI url = URI.create(text);
        if (!ENDPOINT.matcher(text).matches() || url.getPort() < 1 || url.getPort() > MAX_PORT) {
            throw new IllegalArgumentException("not a scheme, a host and a port");
        }
        return url;
    }

    private static String prefix(String text) {
        if (text.length() > MAX_PREFIX_LENGTH || !text.matches("(/[\\w.-]+)+")) {
            throw new IllegalArgumentException(
                    "must be a path such as /portolan, of at most "
                            + MAX_PREFIX_LENGTH
                            + " letters, digits, '.', '_' and '-', with no slash at the end");
        }
        return text;
    }

    private Optional<EtcdTls> tls() {
        if (!settings.hasSection("control.etcd.tls")) {
            return Optional.empty();
        }
        Optional<Path> authority = settings.required("control.etcd.tls.authority", Path::of);
        Optional<Path> certificate = settings.optionalPath("control.etcd.tls.certificate");
        Optional<Path> key = settings.optionalPath("control.etcd.tls.key");
        if (certificate.isPresent() != key.isPresent()) {
            settings.reportProblem(
                    "control.etcd.tls." + (key.isEmpty() ? "key" : "certificate"),
                    "is missing: set both certificate and key, or neither");
        }
        return authority.map(file -> new EtcdTls(file, certificate, key));
    }
}
