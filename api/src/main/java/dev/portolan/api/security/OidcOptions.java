package dev.portolan.api.security;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The OpenID Connect settings, with the meaning of kube-apiserver's {@code --oidc-*} flags.
 *
 * @param caFile a PEM file with the issuer's certificate authorities; empty to use the system trust
 *     store
 * @param usernamePrefix prepended literally to user names; empty for no prefix
 * @param signingAlgorithms the JOSE names of the accepted asymmetric algorithms
 */
public record OidcOptions(
        URI issuerUrl,
        String clientId,
        Optional<Path> caFile,
        String usernameClaim,
        String usernamePrefix,
        Optional<String> groupsClaim,
        String groupsPrefix,
        Map<String, String> requiredClaims,
        List<String> signingAlgorithms) {
    public OidcOptions {
        requiredClaims = Map.copyOf(requiredClaims);
        signingAlgorithms = List.copyOf(signingAlgorithms);
    }
}
