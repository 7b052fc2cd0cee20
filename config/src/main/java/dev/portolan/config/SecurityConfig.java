package dev.portolan.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings for encryption at rest, TLS, OIDC and audit logging (see docs/guides/security.md).
 *
 * @param keyFile the Tink keyset that encrypts Secrets; empty for {@code secrets.keyset} in {@code
 *     api.pki}
 * @param tls an additional serving certificate for the Kubernetes and gRPC APIs
 * @param oidc the issuer whose ID tokens are accepted
 * @param audit empty if no audit log is written
 */
public record SecurityConfig(
        Optional<Path> keyFile, Optional<ApiTls> tls, Optional<Oidc> oidc, Optional<Audit> audit) {
    public static final SecurityConfig DEFAULTS =
            new SecurityConfig(
                    Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * The PEM files of a certificate that is served to clients that ask for one of its DNS names.
     */
    public record ApiTls(Path certificate, Path key) {}

    /**
     * The counterparts of kube-apiserver's {@code --oidc-*} flags, with the prefixes' defaults
     * resolved.
     */
    public record Oidc(
            URI issuerUrl,
            String clientId,
            Optional<Path> caFile,
            String usernameClaim,
            String usernamePrefix,
            Optional<String> groupsClaim,
            String groupsPrefix,
            Map<String, String> requiredClaims,
            List<String> signingAlgorithms) {
        public Oidc {
            requiredClaims = Map.copyOf(requiredClaims);
            signingAlgorithms = List.copyOf(signingAlgorithms);
        }
    }

    /**
     * The audit log.
     *
     * @param policyFile an {@code audit.k8s.io/v1} Policy; empty for the built-in one
     * @param maxMegabytes the size at which the file is rotated
     * @param maxBackups the number of rotated files that are kept
     */
    public record Audit(Path path, Optional<Path> policyFile, int maxMegabytes, int maxBackups) {}
}
