package dev.portolan.cli.client;

import dev.portolan.members.connect.KubeconfigReader;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.model.object.Base64Text;

import io.fabric8.kubernetes.api.model.AuthProviderConfig;
import io.fabric8.kubernetes.api.model.NamedContextBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.KubeConfigUtils;
import io.fabric8.kubernetes.client.utils.OpenIDConnectionUtils;
import io.vertx.core.Vertx;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * kubectl's {@code auth-provider: oidc}. fabric8 refreshes an expired ID token and saves it in the
 * kubeconfig. Thread-safe.
 */
final class OidcAuthProvider {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(30);
    private static final String CONTEXT = "oidc";

    private final KubeconfigEntry user;

    OidcAuthProvider(KubeconfigEntry user) {
        this.user = user;
    }

    /** Returns a current ID token; empty if the user has no auth-provider. */
    synchronized Optional<String> token() {
        if (!user.fields().hasNonNull("auth-provider")) {
            return Optional.empty();
        }
        if (!user.fields().at("/auth-provider/name").asText().equals("oidc")) {
            throw user.problem(
                    "has an auth-provider other than oidc, which kubectl has dropped too; use an"
                            + " exec plugin");
        }
        Config config = load();
        return Optional.of(
                OpenIDConnectionUtils.idTokenExpired(config)
                        ? refresh(config)
                        : Objects.requireNonNull(
                                config.getAuthProvider().getConfig().get("id-token")));
    }

    /** Reads the file again, since kubectl may have used up the refresh token meanwhile. */
    private Config load() {
        var file = KubeConfigUtils.parseConfig(user.file().toFile());
        file.setContexts(
                List.of(
                        new NamedContextBuilder()
                                .withName(CONTEXT)
                                .withNewContext()
                                .withUser(user.section().name())
                                .endContext()
                                .build()));
        Config config = Config.empty();
        KubeConfigUtils.merge(config, CONTEXT, file);
        return config;
    }

    private String refresh(Config config) {
        Map<String, String> settings = new HashMap<>(config.getAuthProvider().getConfig());
        // fabric8 needs the authority inline; an empty one selects the system's.
        var provider =
                new KubeconfigEntry(
                        new KubeconfigReader.Section(
                                user.section().source(),
                                "auth-provider",
                                "oidc",
                                user.fields().at("/auth-provider/config")));
        Optional<String> authority =
                provider.dataOrFile("idp-certificate-authority").map(Base64Text::encode);
        settings.put("idp-certificate-authority-data", authority.orElse(""));
        String expired = settings.get("id-token");
        String problem = "has an expired id-token that could not be refreshed; log in again";
        // Not tied to the file, where fabric8 would erase a refresh token that the issuer does not
        // repeat.
        Config detached = Config.empty();
        detached.setAuthProvider(new AuthProviderConfig(new HashMap<>(), "oidc"));
        authority.ifPresent(detached::setCaCertData);
        Vertx vertx = Vertx.vertx();
        try {
            String token =
                    OpenIDConnectionUtils.resolveOIDCTokenFromAuthConfig(
                                    detached,
                                    settings,
                                    new KubernetesClientSettings(detached).httpBuilder(vertx))
                            .get(REFRESH_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            if (token == null || token.equals(expired)) {
                throw user.problem(problem);
            }
            var saved = new OpenIDConnectionUtils.OAuthToken();
            saved.setIdToken(token);
            saved.setRefreshToken(
                    Optional.ofNullable(detached.getAuthProvider().getConfig().get("refresh-token"))
                            .orElse(settings.get("refresh-token")));
            OpenIDConnectionUtils.persistOAuthToken(config, saved, null);
            return token;
        } catch (ExecutionException | TimeoutException e) {
            throw new ClientException(user + " " + problem, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClientException(user + " " + problem, e);
        } finally {
            vertx.close();
        }
    }
}
