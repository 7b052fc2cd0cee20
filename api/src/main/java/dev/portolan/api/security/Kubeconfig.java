package dev.portolan.api.security;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;

/**
 * A generated kubeconfig with one cluster, user and context.
 *
 * @param name the name of the cluster, the user and the context
 * @param server the server URL, {@code https://host:port}
 * @param caCertificatePem the certificate of the authority that signed the server's certificate
 */
public record Kubeconfig(
        String name, String server, String caCertificatePem, Credentials credentials) {
    /** The user's credentials: a bearer token or a client certificate. */
    public sealed interface Credentials {}

    public record Token(String token) implements Credentials {
        @Override
        public String toString() {
            return "Token[hidden]";
        }
    }

    public record ClientCertificate(IssuedCertificate certificate) implements Credentials {}

    /** Returns the content of the kubeconfig file. */
    public String toYaml() {
        return """
        apiVersion: v1
        kind: Config
        current-context: %1$s
        clusters:
        - name: %1$s
          cluster:
            server: %2$s
            certificate-authority-data: %3$s
        contexts:
        - name: %1$s
          context:
            cluster: %1$s
            user: %1$s
        users:
        - name: %1$s
          user:
        %4$s\
        """
                .formatted(name, server, base64(caCertificatePem), credentialsYaml());
    }

    /**
     * Writes the kubeconfig to a file that only its owner can read.
     *
     * @throws CertificateAuthorityException if the file cannot be written
     */
    public void write(Path file) {
        PrivateFiles.write(file, toYaml());
    }

    private String credentialsYaml() {
        return switch (credentials) {
            case Token(String token) -> "    token: " + token + "\n";
            case ClientCertificate(IssuedCertificate issued) ->
                    "    client-certificate-data: %s\n    client-key-data: %s\n"
                            .formatted(
                                    base64(issued.certificatePem()),
                                    base64(issued.privateKeyPem()));
        };
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
