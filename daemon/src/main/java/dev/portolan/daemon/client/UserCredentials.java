package dev.portolan.daemon.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.net.Pem;

import io.fabric8.kubernetes.client.Config;
import io.vertx.core.MultiMap;

import java.net.URLEncoder;
import java.nio.file.Files;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The credentials and impersonation of a kubeconfig's user. Files are read anew for each request.
 * Blocking and thread-safe.
 */
final class UserCredentials {
    /** A bearer token, a client certificate, both or neither. */
    record Credential(Optional<String> token, Optional<IssuedCertificate> certificate) {
        @Override
        public String toString() {
            return "Credential[hidden]";
        }
    }

    private final KubeconfigEntry user;
    private final ExecPlugin plugin;
    private final OidcAuthProvider provider;

    UserCredentials(KubeconfigEntry user, KubeconfigEntry cluster) {
        this.user = user;
        this.plugin = new ExecPlugin(user, cluster);
        this.provider = new OidcAuthProvider(user);
    }

    /** Returns the current credential. A plugin runs only if the entry holds no other. */
    Credential credential() {
        Optional<String> token = staticToken().or(provider::token);
        Optional<IssuedCertificate> certificate =
                user.dataOrFile("client-certificate")
                        .map(pem ->
                                new IssuedCertificate(
                                        pem,
                                        user.dataOrFile("client-key")
                                                .orElseThrow(() ->
                                                        user.problem(
                                                                "has a client-certificate but no"
                                                                        + " client-key"))));
        return token.isEmpty()
                        && certificate.isEmpty()
                        && user.text("username").isEmpty()
                        && user.fields().hasNonNull("exec")
                ? plugin.credential()
                : new Credential(token, certificate);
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

    MultiMap headers(Credential credential) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        if (!user.text("username").isEmpty()) {
            headers.set(
                    "authorization",
                    "Basic " + base64(user.text("username") + ":" + user.text("password")));
        }
        credential.token().ifPresent(token -> headers.set("authorization", "Bearer " + token));
        Map.of("as", "impersonate-user", "as-uid", "impersonate-uid")
                .forEach((field, header) -> {
                    if (!user.text(field).isEmpty()) {
                        headers.set(header, user.text(field));
                    }
                });
        texts(user.fields().path("as-groups"))
                .forEach(group -> headers.add("impersonate-group", group));
        extras().forEach((key, values) ->
                headers.add("impersonate-extra-" + URLEncoder.encode(key, UTF_8), values));
        return headers;
    }

    void configure(Config config) {
        Credential credential = credential();
        if (credential.token().isPresent()) {
            config.setOauthTokenProvider(() -> credential().token().orElse(""));
        }
        credential
                .certificate()
                .ifPresent(pem -> {
                    config.setClientCertData(base64(pem.certificatePem()));
                    PrivateKey key = Pem.privateKey(user.toString(), pem.privateKeyPem());
                    config.setClientKeyData(base64(Pem.of(key)));
                    config.setClientKeyAlgo(key.getAlgorithm());
                });
        if (!user.text("username").isEmpty()) {
            config.setUsername(user.text("username"));
            config.setPassword(user.text("password"));
        }
        if (!user.text("as").isEmpty()) {
            config.setImpersonateUsername(user.text("as"));
            config.setImpersonateGroups(
                    texts(user.fields().path("as-groups")).toArray(String[]::new));
            config.setImpersonateExtras(extras());
        }
    }

    private Map<String, List<String>> extras() {
        return user.fields()
                .path("as-user-extra")
                .propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> texts(entry.getValue())));
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(JsonNode::asText).toList();
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public String toString() {
        return user.toString();
    }
}
