package dev.portolan.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.Document;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpVersion;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;

/** Tests that a watch over HTTP lasts only as long as the access that opened it. */
class WatchRevocationIT {
    private static final String BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings";
    private static final String NAMESPACE = "/api/v1/namespaces/default/";

    @Test
    void aWatchEndsWithItsRoleOrItsToken() {
        try (var server = TestApiServer.ofFederation();
                var client = new TestApiClient(server, HttpVersion.HTTP_2)) {
            post(
                    client,
                    "/api/v1/namespaces/portolan-system/secrets",
                    "{'metadata':{'name':'credentials'}}");
            post(client, NAMESPACE + "secrets", "{'metadata':{'name':'ordinary'}}");
            Future<Buffer> kept = watchSecretsAs(client, "kept");
            Future<Buffer> unbound = watchSecretsAs(client, "unbound");
            Future<Buffer> deleted = watchSecretsAs(client, "deleted");

            client.delete(BINDINGS + "/unbound");
            client.delete(NAMESPACE + "serviceaccounts/deleted");

            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        post(client, NAMESPACE + "secrets", "{'metadata':{'generateName':'s'}}");
                        return unbound.succeeded() && deleted.succeeded();
                    });
            assertThat(kept.isComplete()).isFalse();
            assertThat(unbound.result().toString())
                    .contains("ordinary")
                    .doesNotContain("credentials");
        }
    }

    /** Returns the whole response of a watch by a new ServiceAccount, once it ends. */
    private static Future<Buffer> watchSecretsAs(TestApiClient client, String account) {
        post(client, NAMESPACE + "serviceaccounts", "{'metadata':{'name':'" + account + "'}}");
        post(
                client,
                BINDINGS,
                """
                {'metadata':{'name':'%s'},'subjects':[{'kind':'ServiceAccount','namespace':'default','name':'%1$s'}],
                 'roleRef':{'apiGroup':'rbac.authorization.k8s.io','kind':'ClusterRole','name':'edit'}}
                """
                        .formatted(account));
        String token =
                post(client, NAMESPACE + "serviceaccounts/" + account + "/token", "{}")
                        .text("status", "token");
        HttpClientResponse response =
                TestApiClient.await(
                        client.getWithoutReadingBody(
                                "/api/v1/secrets?watch=true",
                                Map.of("Authorization", "Bearer " + token)));
        assertThat(response.statusCode()).isEqualTo(200);
        Future<Buffer> body = response.body();
        response.resume();
        return body;
    }

    private static Document post(TestApiClient client, String path, String json) {
        TestApiClient.Response response = client.post(path, json.replace('\'', '"'));
        assertThat(response.code()).as(response.text()).isEqualTo(201);
        return response.json();
    }
}
