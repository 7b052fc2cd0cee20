package dev.portolan.daemon.federation;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends requests with any bearer token. Single quotes in a body stand for double quotes. */
record BearerTokenClient(HttpClient http, URI server) {
    static BearerTokenClient open(UserKubeconfig access, ComponentLifecycle lifecycle) {
        var tls = Pem.sslContextTrusting("the authority", access.authority().orElseThrow());
        return new BearerTokenClient(
                lifecycle.add("http", HttpClient.newBuilder().sslContext(tls).build()),
                access.server());
    }

    /** Returns the user name and groups, or the status code of a refusal. */
    String whoAmI(String token) throws Exception {
        var response =
                send(
                        token,
                        "POST",
                        "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                        "{'apiVersion': 'authentication.k8s.io/v1', 'kind': 'SelfSubjectReview'}");
        if (response.statusCode() >= 400) {
            return String.valueOf(response.statusCode());
        }
        JsonNode user = Document.parse(response.body()).at("status", "userInfo");
        return Stream.concat(Stream.of(user.get("username")), user.get("groups").valueStream())
                .map(JsonNode::asText)
                .filter(name -> !name.equals("system:authenticated"))
                .collect(Collectors.joining(" "));
    }

    HttpResponse<String> send(
            String token, String method, String path, String body, String... headers)
            throws Exception {
        var request =
                HttpRequest.newBuilder(server.resolve(path))
                        .method(
                                method,
                                HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .header("Authorization", "Bearer " + token)
                        .header("User-Agent", "test")
                        .header(
                                "Content-Type",
                                method.equals("PATCH")
                                        ? "application/merge-patch+json"
                                        : "application/json");
        return http.send(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a GET without a token, on a new HTTP/1.1 connection, and discards the response. */
    void getAnonymously(String path) throws IOException, InterruptedException {
        try (var anonymous =
                HttpClient.newBuilder()
                        .sslContext(http.sslContext())
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            anonymous.send(
                    HttpRequest.newBuilder(server.resolve(path)).build(),
                    HttpResponse.BodyHandlers.discarding());
        }
    }
}
