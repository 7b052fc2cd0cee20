package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.TestApiServer;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Tests the commands that need OpenAPI v2, with the oldest kubectl that conda-forge has. */
@Tag("slow")
class OldKubectlIT {
    private static final String DEPLOYMENT =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              selector: {matchLabels: {app: web}}
              strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 10%}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers: [{name: web, image: "web:1", resources: {requests: {cpu: 1}}}]
            """;

    private static TestApiServer server;
    private static KubectlRunner kubectl;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        kubectl = new KubectlRunner(ExternalPrograms.require("kubectl-1.17"), directory, List.of());
        server = TestApiServer.ofFederation();
        server.kubeconfig().write(kubectl.kubeconfig());
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Test
    void appliesAndShowsADifference() {
        kubectl.run("apply", "-f", kubectl.writeFile("first.yaml", DEPLOYMENT)).assertSuccess();
        String second = kubectl.writeFile("second.yaml", DEPLOYMENT.replace("web:1", "web:2"));

        assertThat(kubectl.run("diff", "-f", second).out()).contains("+      - image: web:2");
        assertThat(kubectl.run("apply", "-f", second).assertSuccess()).contains("configured");
        assertThat(kubectl.run("get", "deployments", "-o=wide").assertSuccess()).contains("web:2");
    }

    @Test
    void refusesAnUnknownField() {
        String file = kubectl.writeFile("typo.yaml", DEPLOYMENT.replace("image:", "imagee:"));

        assertThat(kubectl.run("apply", "-f", file).assertFailure())
                .contains("unknown field \"imagee\"");
    }

    @Test
    void explainsBuiltInKindsAndPortolansOwn() {
        assertThat(kubectl.run("explain", "deployment.spec.template.spec").assertSuccess())
                .contains("containers\t<[]Object> -required-");
        assertThat(kubectl.run("explain", "placementpolicy.spec").assertSuccess())
                .contains("resourceSelectors");
    }

    @Test
    void acceptsTheExampleOfTheGuide() {
        kubectl.run(
                        "apply",
                        "-f",
                        Path.of("../deploy/examples/web.yaml").toAbsolutePath().toString())
                .assertSuccess();
    }

    @Test
    void otherClientsGetJson() {
        assertThat(ApiTarget.of(server).get("/openapi/v2").json().text("swagger")).isEqualTo("2.0");
    }
}
