package dev.portolan.control.engines.etcd;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The location of a federation's state in etcd. The constructor throws {@link
 * IllegalArgumentException} with a message for the operator.
 *
 * @param endpoints the client URLs of the members of one etcd cluster, all http or all https
 * @param prefix the path under which all keys lie, such as {@code /portolan}
 * @param tls the PEM files for https endpoints; without them, the JVM's trust store applies
 */
@RecordBuilder
public record EtcdOptions(List<URI> endpoints, String prefix, Optional<Tls> tls)
        implements EtcdOptionsBuilder.With {
    public static final String DEFAULT_PREFIX = "/portolan";

    private static final int MAX_ENDPOINTS = 16;
    private static final int MAX_PREFIX_LENGTH = 128;
    private static final Pattern PREFIX = Pattern.compile("(/[\\w.-]+)+");

    /**
     * The PEM files for TLS to etcd.
     *
     * @param authority the CA that signed etcd's server certificates
     * @param certificate the client certificate, if etcd requires one
     * @param key the private key of the client certificate
     */
    public record Tls(Path authority, Optional<Path> certificate, Optional<Path> key) {
        public Tls {
            require(
                    certificate.isPresent() == key.isPresent(),
                    "control.etcd.tls needs both certificate and key, or neither");
        }
    }

    public EtcdOptions {
        endpoints = List.copyOf(endpoints);
        require(
                !endpoints.isEmpty() && endpoints.size() <= MAX_ENDPOINTS,
                "control.etcd.endpoints needs 1 to " + MAX_ENDPOINTS + " URLs");
        for (URI endpoint : endpoints) {
            requireValid(endpoint);
            require(
                    endpoint.getScheme().equals(endpoints.getFirst().getScheme()),
                    "control.etcd.endpoints mixes http and https: use one of them");
            require(
                    tls.isEmpty() || endpoint.getScheme().equals("https"),
                    "control.etcd.tls is set, but " + endpoint + " is not encrypted: use https");
        }
        require(
                prefix.length() <= MAX_PREFIX_LENGTH && PREFIX.matcher(prefix).matches(),
                ("control.etcd.prefix must be a path such as /portolan, of at most %d letters,"
                                + " digits, '.', '_' and '-', with no slash at the end")
                        .formatted(MAX_PREFIX_LENGTH));
    }

    private static void requireValid(URI endpoint) {
        require(
                ("http".equals(endpoint.getScheme()) || "https".equals(endpoint.getScheme()))
                        && endpoint.getHost() != null
                        && endpoint.getPort() > 0
                        && endpoint.getPort() <= 65_535
                        && endpoint.getUserInfo() == null
                        && endpoint.getQuery() == null
                        && endpoint.getPath().matches("/?"),
                "each of control.etcd.endpoints must be a URL of only a scheme, a host and a port,"
                        + " such as https://etcd-0.example.com:2379");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
