package dev.portolan.config;

import dev.portolan.model.net.BaseUrl;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and checks the settings of {@link SecurityConfig}. */
final class SecurityConfigReader {
    private static final List<String> SIGNING_ALGORITHMS =
            List.of(
                    "RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384",
                    "PS512");

    private final SettingsReader settings;

    SecurityConfigReader(SettingsReader settings) {
        this.settings = settings;
    }

    SecurityConfig read() {
        return new SecurityConfig(
                settings.optionalPath("encryption.keyFile"),
                vault(),
                tls(),
                oidc(),
                audit(),
                settings.duration(
                        "api.maxTokenLifetime",
                        SecurityConfig.DEFAULTS.maxTokenLifetime(),
                        Duration.ofHours(1),
                        Duration.ofDays(3650)));
    }

    private Optional<SecurityConfig.Vault> vault() {
        if (!settings.hasSection("vault")) {
            return Optional.empty();
        }
        Optional<Path> token = settings.required("vault.tokenFile", Path::of);
        Optional<Path> authority = settings.optionalPath("vault.caFile");
        Optional<String> key = settings.read("vault.transitKey", Optional.empty(), Optional::of);
        if (key.filter(text -> !text.matches("\\w[\\w./-]*/\\w[\\w.-]*")).isPresent()) {
            settings.reportProblem(
                    "vault.transitKey", "must be MOUNT/NAME, such as transit/portolan");
        }
        return settings.required("vault.address", BaseUrl::parse)
                .flatMap(address ->
                        token.map(file -> new SecurityConfig.Vault(address, file, authority, key)));
    }

    private Optional<SecurityConfig.ApiTls> tls() {
        if (!settings.hasSection("api.tls")) {
            return Optional.empty();
        }
        Optional<Path> certificate = settings.required("api.tls.certificate", Path::of);
        return settings.required("api.tls.key", Path::of)
                .flatMap(key -> certificate.map(chain -> new SecurityConfig.ApiTls(chain, key)));
    }

    private Optional<SecurityConfig.Oidc> oidc() {
        if (!settings.hasSection("api.oidc")) {
            return Optional.empty();
        }
        URI issuer =
                settings.required("api.oidc.issuerUrl", SecurityConfigReader::issuerUrl)
                        .orElse(URI.create(""));
        String claim = settings.text("api.oidc.usernameClaim", "sub");
        return Optional.of(
                new SecurityConfig.Oidc(
                        issuer,
                        settings.required("api.oidc.clientId", text -> text).orElse(""),
                        settings.optionalPath("api.oidc.caFile"),
                        claim,
                        prefix(
                                "api.oidc.usernamePrefix",
                                claim.equals("email") ? "" : issuer + "#"),
                        Optional.of(settings.text("api.oidc.groupsClaim", ""))
                                .filter(name -> !name.isEmpty()),
                        prefix("api.oidc.groupsPrefix", ""),
                        requiredClaims(),
                        algorithms()));
    }

    private static URI issuerUrl(String text) {
        URI url = URI.create(text);
        if (!"https".equals(url.getScheme())
                || url.getHost() == null
                || url.getUserInfo() != null
                || url.getQuery() != null
                || url.getFragment() != null) {
            throw new IllegalArgumentException(
                    "must be https://HOST[:PORT][/PATH], exactly as in the tokens' iss claim");
        }
        return url;
    }

    private String prefix(String key, String fallback) {
        String prefix = settings.text(key, "");
        if (prefix.startsWith("system:")) {
            settings.reportProblem(key, "must not begin with the reserved prefix system:");
        }
        return switch (prefix) {
            case "" -> fallback;
            case "-" -> "";
            default -> prefix;
        };
    }

    private Map<String, String> requiredClaims() {
        Map<String, String> claims = new HashMap<>();
        for (String element : settings.elementKeys("api.oidc.requiredClaims")) {
            String[] pair = settings.text(element, "").split("=", 2);
            if (pair.length == 2) {
                claims.put(pair[0], pair[1]);
            } else {
                settings.reportProblem(element, "must be CLAIM=VALUE");
            }
        }
        return claims;
    }

    private List<String> algorithms() {
        List<String> configured = settings.textList("api.oidc.signingAlgorithms");
        if (!SIGNING_ALGORITHMS.containsAll(configured)) {
            settings.reportProblem(
                    "api.oidc.signingAlgorithms", "must be among " + SIGNING_ALGORITHMS);
        }
        return configured.isEmpty() ? List.of("RS256") : configured;
    }

    private Optional<SecurityConfig.Audit> audit() {
        if (!settings.hasSection("audit")) {
            return Optional.empty();
        }
        Optional<Path> policy = settings.optionalPath("audit.policyFile");
        int megabytes = settings.number("audit.maxMegabytes", 100, 1, 100_000);
        int backups = settings.number("audit.maxBackups", 10, 1, 1000);
        return settings.required("audit.path", Path::of)
                .map(path -> new SecurityConfig.Audit(path, policy, megabytes, backups));
    }
}
