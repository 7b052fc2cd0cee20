package dev.portolan.integrations.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.api.outbound.OutboundHttp;
import dev.portolan.model.object.Base64Text;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Sends requests to one OCI registry, and logs in when it asks. Thread-safe; calls block.
 *
 * @see <a href="https://distribution.github.io/distribution/spec/auth/token/">Token
 *     authentication</a>
 */
final class RegistryClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_REPOSITORIES = 256;

    /** The size of a token, or of an error in place of a small blob. */
    private static final int MAX_MESSAGE_BYTES = 64 << 10;

    /** The shortest life of a token that the specification allows. */
    private static final Duration TOKEN_TTL = Duration.ofSeconds(60);

    private static final Set<Integer> DENIED = Set.of(401, 403);
    private static final String MEDIA_TYPES =
            String.join(
                    ", ",
                    "application/vnd.oci.image.index.v1+json",
                    "application/vnd.oci.image.manifest.v1+json",
                    "application/vnd.docker.distribution.manifest.list.v2+json",
                    "application/vnd.docker.distribution.manifest.v2+json",
                    "*/*");

    /**
     * The connection settings. {@code dockerConfig} is the JSON of Docker's {@code config.json}.
     */
    record Access(String host, String caBundle, String dockerConfig) {
        @Override
        public String toString() {
            return host;
        }
    }

    private final Access access;

    /** The Authorization header with the user's name and password. */
    private final Optional<String> login;

    /** The Authorization headers, by repository. */
    private final Cache<String, String> authorizations =
            CacheBuilder.newBuilder()
                    .maximumSize(MAX_REPOSITORIES)
                    .expireAfterWrite(TOKEN_TTL)
                    .build();

    RegistryClient(Access access) {
        this.access = access;
        login = loginFor(access);
    }

    /**
     * Gets a resource such as {@code manifests/latest}, and answers at most one challenge.
     *
     * @param repository the full name, with the host
     */
    HttpResponse<byte[]> get(String repository, String resource, int maxBytes) throws IOException {
        String path = repository.substring(access.host().length() + 1);
        String host = access.host().equals("docker.io") ? "registry-1.docker.io" : access.host();
        var url = URI.create("https://" + host + "/v2/" + path + "/" + resource);
        HttpResponse<byte[]> response =
                send(url, Optional.ofNullable(authorizations.getIfPresent(path)), maxBytes);
        if (!DENIED.contains(response.statusCode())) {
            return response;
        }
        // After a redirect, another host may be asking. It gets no login.
        boolean isRegistry = host.equals(response.uri().getAuthority());
        Optional<String> answer = answer(response.headers(), path, login.filter(_ -> isRegistry));
        answer.filter(_ -> isRegistry).ifPresent(header -> authorizations.put(path, header));
        return answer.isEmpty() ? response : send(response.uri(), answer, maxBytes);
    }

    /** Returns the body of a successful response, and throws for any other. */
    byte[] bodyOf(HttpResponse<byte[]> response) throws IOException {
        if (DENIED.contains(response.statusCode())) {
            throw new IOException(
                    response.uri().getHost()
                            + " denies access, or the repository does not exist ("
                            + (login.isEmpty()
                                    ? "no credentialsRef has a login for the registry"
                                    : "credentialsRef has a login for the registry")
                            + ")");
        }
        if (response.statusCode() != 200) {
            throw new IOException("the response has the status " + response.statusCode());
        }
        return response.body();
    }

    private Optional<String> answer(HttpHeaders denial, String path, Optional<String> credentials)
            throws IOException {
        Optional<AuthChallenge> bearer = AuthChallenge.find(denial, "Bearer");
        if (bearer.isEmpty()) {
            return credentials;
        }
        JsonNode grant =
                UntrustedJson.parse(
                        bodyOf(send(bearer.get().tokenUrl(path), credentials, MAX_MESSAGE_BYTES)));
        return OutboundHttp.bearer(grant.path("token").asText(""))
                .or(() -> OutboundHttp.bearer(grant.path("access_token").asText("")));
    }

    private HttpResponse<byte[]> send(URI url, Optional<String> authorization, int maxBytes)
            throws IOException {
        var request = HttpRequest.newBuilder(url).timeout(TIMEOUT).header("Accept", MEDIA_TYPES);
        authorization.ifPresent(header -> request.header("Authorization", header));
        return OutboundHttp.download(
                request.build(), access.caBundle(), Math.max(maxBytes, MAX_MESSAGE_BYTES));
    }

    private static Optional<String> loginFor(Access access) {
        JsonNode logins = UntrustedJson.parse(access.dockerConfig().getBytes(UTF_8)).path("auths");
        for (var entry : logins.properties()) {
            String host =
                    entry.getKey()
                            .replaceAll("^https://|/.*", "")
                            .replace("index.docker.io", "docker.io");
            if (host.equals(access.host())) {
                JsonNode fields = entry.getValue();
                String joined = Base64Text.decode("auth", fields.path("auth").asText());
                String separate =
                        fields.path("username").asText() + ":" + fields.path("password").asText();
                return Optional.of(
                        "Basic " + Base64Text.encode(joined.contains(":") ? joined : separate));
            }
        }
        return Optional.empty();
    }
}
