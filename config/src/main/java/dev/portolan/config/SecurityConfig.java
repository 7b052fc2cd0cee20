package dev.portolan.config;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings for encryption at rest, TLS, OIDC and audit logging (see docs/guides/security.md).
 *
 * @param keyFile the Tink keyset that encrypts Secrets; empty for {@code secrets.keyset} in {@code
 *     api.pki}
 * @param vault the Vault server for the key file and for members' credentials
 * @param tls an additional serving certificate for the Kubernetes and gRPC APIs
 * @param oidc the issuer whose ID tokens are accepted
 * @param audit the audit log; empty to write none
 * @param maxTokenLifetime the longest time for which a ServiceAccount token is valid, also if it
 *     was issued for longer
 */
public record SecurityConfig(
        Optional<Path> keyFile,
        Optional<Vault> vault,
        Optional<ApiTls> tls,
        Optional<Oidc> oidc,
        Optional<Audit> audit,
        Duration maxTokenLifetime) {
    public static final SecurityConfig DEFAULTS =
            new SecurityConfig(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Duration.ofDays(365));

    /**
     * The PEM files of a certificate that is served to clients that ask for one of its DNS names.
     *
     * @param certificate the certificate chain in PEM; required
     * @param key the private key in PEM; required
     */
    public record ApiTls(Path certificate, Path key) {}

    /**
     * The counterparts of kube-apiserver's {@code --oidc-*} flags, with the prefixes' defaults
     * resolved.
     *
     * @param issuerUrl the issuer's HTTPS URL, exactly as in the {@code iss} claim; required
     * @param clientId the audience that a token must name; required
     * @param caFile the CA certificates that verify the issuer; empty for the system's
     * @param usernameClaim the claim that holds the user name; {@code sub} by default
     * @param usernamePrefix the prefix of user names; by default {@code ISSUER#}, or none for the
     *     claim {@code email}. The setting {@code -} means none
     * @param groupsClaim the claim that holds the user's groups; empty for no groups
     * @param groupsPrefix the prefix of group names
     * @param requiredClaims the claims that a token must have, each set as {@code CLAIM=VALUE}
     * @param signingAlgorithms the accepted signature algorithms; {@code RS256} by default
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
     * @param path the log file; required
     * @param policyFile an {@code audit.k8s.io/v1} Policy; empty for the built-in one
     * @param maxMegabytes the size at which the file is rotated; 100 by default
     * @param maxBackups the number of rotated files that are kept; 10 by default
     */
    public record Audit(Path path, Optional<Path> policyFile, int maxMegabytes, int maxBackups) {}

    /**
     * The connection to Vault.
     *
     * @param address the server's URL; required
     * @param tokenFile the file with a token, which is read for every request; required
     * @param caFile the CA certificates that verify the server; empty for the system's
     * @param transitKey the key that encrypts the key file, as {@code MOUNT/NAME}; empty for a key
     *     file in plaintext
     */
    public record Vault(
            URI address, Path tokenFile, Optional<Path> caFile, Optional<String> transitKey) {}
}
