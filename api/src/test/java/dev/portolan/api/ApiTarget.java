package dev.portolan.api;

import dev.portolan.api.body.ProtobufBody;
import dev.portolan.model.resource.Document;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;

/**
 * One side of a differential test: Portolan or kube-apiserver on loopback, called with a bearer
 * token. Thread-safe.
 */
public record ApiTarget(String url, String token) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = newClient();

    /**
     * A response.
     *
     * @param warnings the texts of the {@code Warning} headers, unquoted
     */
    public record Response(int code, List<String> warnings, String text) {
        public Document json() {
            return Document.parse(text);
        }
    }

    /** Returns the target for a test server's administrator. */
    public static ApiTarget of(TestApiServer server) {
        return new ApiTarget(server.url(), TestApiServer.ADMIN_TOKEN);
    }

    public Response get(String path) {
        return send("GET", path, "");
    }

    /** Sends a JSON body. */
    public Response send(String method, String path, String body) {
        return send(method, path, Map.of("Content-Type", "application/json"), body);
    }

    public Response send(String method, String path, Map<String, String> headers, String body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url + path))
                        .timeout(TIMEOUT)
                        .header("Authorization", "Bearer " + token)
                        .header("User-Agent", "differential")
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(
                                        body, charsetOf(headers.get("Content-Type"))));
        headers.forEach(request::setHeader);
        try {
            HttpResponse<String> response =
                    HTTP.send(
                            request.build(),
                            HttpResponse.BodyHandlers.ofString(charsetOf(headers.get("Accept"))));
            return new Response(
                    response.statusCode(),
                    response.headers().allValues("Warning").stream()
                            .map(ApiTarget::unquote)
                            .toList(),
                    response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Protobuf travels as text with one character for each byte. */
    private static Charset charsetOf(String mediaType) {
        return ProtobufBody.MEDIA_TYPE.equals(mediaType)
                ? StandardCharsets.ISO_8859_1
                : StandardCharsets.UTF_8;
    }

    private static String unquote(String warning) {
        return warning.substring(warning.indexOf('"') + 1, warning.lastIndexOf('"'))
                .replaceAll("\\\\(.)", "$1");
    }

    private static HttpClient newClient() {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            return HttpClient.newBuilder()
                    .sslContext(tls)
                    .version(HttpClient.Version.HTTP_1_1)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
