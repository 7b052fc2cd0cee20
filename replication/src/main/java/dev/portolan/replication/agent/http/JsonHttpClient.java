package dev.portolan.replication.agent.http;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.replication.ReplicationException;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;

/** A minimal JSON client for one API server, with a timeout on each request. Thread-safe. */
final class JsonHttpClient implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    private final ApiEndpoint endpoint;
    private final HttpClient client;

    JsonHttpClient(ApiEndpoint endpoint) {
        this.endpoint = endpoint;
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(endpoint.timeout());
        endpoint.sslContext().ifPresent(builder::sslContext);
        endpoint.localAddress().ifPresent(builder::localAddress);
        client = builder.build();
    }

    /**
     * An HTTP response.
     *
     * @param body the parsed body, or an empty object if it is not JSON
     */
    record Response(int statusCode, Document body) {
        boolean isSuccess() {
            return statusCode / 100 == 2;
        }

        /** Returns the status code and the server's error message. */
        String errorMessage() {
            return "status " + statusCode + " " + body.text("message");
        }
    }

    Response get(String path) {
        return send("GET", path, Optional.empty());
    }

    /**
     * @throws ReplicationException if no response arrives
     */
    Response send(String method, String path, Optional<Document> content) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(endpoint.server().resolve(path))
                        .timeout(endpoint.timeout())
                        .header("Accept", "application/json")
                        .header("Content-Type", "application/json")
                        .method(
                                method,
                                content.map(body -> BodyPublishers.ofByteArray(body.toBytes()))
                                        .orElseGet(BodyPublishers::noBody));
        endpoint.token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        try {
            HttpResponse<byte[]> response =
                    client.send(
                            request.build(),
                            BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
            return new Response(response.statusCode(), parse(response.body()));
        } catch (IOException e) {
            throw new ReplicationException(
                    method + " " + endpoint.server() + path + " got no response", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ReplicationException(method + " " + path + " was interrupted", e);
        }
    }

    private static Document parse(byte[] body) {
        try {
            return Document.parse(body);
        } catch (DocumentException e) {
            return Document.empty();
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
