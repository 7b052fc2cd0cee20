package dev.portolan.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.object.ObjectFields;

import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.vertx.core.MultiMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The credentials and impersonation of a kubeconfig's user. Files are read again for each request.
 * Blocking and thread-safe.
 */
final class UserCredentials implements Interceptor {
    /** A bearer token, a client certificate, both or neither. */
    record Credential(Optional<String> token, Optional<IssuedCertificate> certificate) {
        @Override
        public String toString() {
            return "Credential[hidden]";
        }
    }

    private final KubeconfigEntry user;
    private final boolean usesTls;
    private final ExecPlugin plugin;
    private final OidcAuthProvider provider;
    private volatile @Nullable MultiMap lastHeaders;

    UserCredentials(KubeconfigEntry user, KubeconfigEntry cluster, boolean usesTls) {
        this.usesTls = usesTls;
        this.user = user;
        this.plugin = new ExecPlugin(user, cluster);
        this.provider = new OidcAuthProvider(user);
    }

    /** Returns the current credential. A plugin runs only if the entry holds no other. */
    Credential credential() {
        if (!usesTls) {
            // kubectl sends no credentials in clear either.
            return new Credential(Optional.empty(), Optional.empty());
        }
        Optional<String> token = staticToken().or(provider::token);
        Optional<IssuedCertificate> certificate =
                user.dataOrFile("client-certificate")
                        .map(pem -> new IssuedCertificate(pem, clientKey()));
        return token.isEmpty()
                        && certificate.isEmpty()
                        && user.text("username").isEmpty()
                        && user.fields().hasNonNull("exec")
                ? plugin.credential()
                : new Credential(token, certificate);
    }

    private String clientKey() {
        return user.dataOrFile("client-key")
                .orElseThrow(() -> user.problem("has a client-certificate but no client-key"));
    }

    /** Prefers the file, and falls back on the inline token if the file is unreadable. */
    private Optional<String> staticToken() {
        Optional<String> inline = Optional.of(user.text("token")).filter(text -> !text.isEmpty());
        return inline.isPresent() && !Files.isReadable(user.resolve(user.text("tokenFile")))
                ? inline
                : user.fileContent("tokenFile").map(String::strip).or(() -> inline);
    }

    /** Discards a plugin's credential after the server refused it. */
    void invalidate() {
        plugin.invalidate();
    }

    /** Returns the authorization and impersonation headers for one request. */
    MultiMap headers() {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        if (usesTls && !user.text("username").isEmpty()) {
            headers.set(
                    "authorization",
                    "Basic "
                            + Base64Text.encode(
                                    user.text("username") + ":" + user.text("password")));
        }
        credential().token().ifPresent(token -> headers.set("authorization", "Bearer " + token));
        Map.of("as", "impersonate-user", "as-uid", "impersonate-uid")
                .forEach((field, header) -> {
                    if (!user.text(field).isEmpty()) {
                        headers.set(header, user.text(field));
                    }
                });
        ObjectFields.strings(user.fields().path("as-groups"))
                .forEach(group -> headers.add("impersonate-group", group));
        for (var extra : user.fields().path("as-user-extra").properties()) {
            headers.add(
                    "impersonate-extra-" + URLEncoder.encode(extra.getKey(), UTF_8),
                    ObjectFields.strings(extra.getValue()));
        }
        return headers;
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        currentOrLastHeaders()
                .forEach(header -> builder.header(header.getKey(), header.getValue()));
    }

    /**
     * Falls back on the previous headers if a refresh fails. An informer retries after a 401, but
     * not after an exception from an interceptor.
     */
    private MultiMap currentOrLastHeaders() {
        try {
            MultiMap current = headers();
            lastHeaders = current;
            return current;
        } catch (ClientException e) {
            MultiMap last = lastHeaders;
            if (last == null) {
                throw e;
            }
            LoggerFactory.getLogger(UserCredentials.class)
                    .warn("event=credential-refresh-failed reason=\"{}\"", e.getMessage());
            return last;
        }
    }

    @Override
    public CompletableFuture<Boolean> afterFailure(
            BasicBuilder builder, HttpResponse<?> response, RequestTags tags) {
        if (response.code() == 401) {
            invalidate();
        }
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public String toString() {
        return user.toString();
    }
}
