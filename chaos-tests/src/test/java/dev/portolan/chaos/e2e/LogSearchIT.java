package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Ships the control nodes' logs to a real OpenSearch with rsyslog, and runs the saved queries. */
@EndToEnd
@Tag("long")
class LogSearchIT {
    private static final String SERVER = "http://127.0.0.1:19200";
    private static final Path FILES = LabFederation.ROOT.resolve("deploy/opensearch");

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;
    private LabPrograms programs;

    LogSearchIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "logs");
        control = namespace.control();
    }

    @BeforeAll
    void ship(@TempDir Path directory) throws IOException {
        programs =
                new LabPrograms(
                        federation,
                        directory,
                        "OPENSEARCH_JAVA_OPTS=-XX:TieredStopAtLevel=1",
                        "JAVA_HOME=" + System.getProperty("java.home"));
        // OpenSearch writes into its installation, and refuses to run as root.
        programs.write(
                "opensearch.sh",
                "cp -r %s home; mkdir -p home/plugins; exec unshare --map-user=65534 --map-group=65534 home/bin/opensearch -Ediscovery.type=single-node -Ehttp.port=19200 -Ecluster.routing.allocation.disk.threshold_enabled=false"
                        .formatted(
                                ExternalPrograms.require("opensearch")
                                        .toRealPath()
                                        .getParent()
                                        .getParent()));
        programs.start("sh opensearch.sh");
        Path audit = directory.resolve("audit.log");
        federation.lab(
                "restart",
                "--set",
                "telemetry.logFormat=json",
                "--set",
                "telemetry.history=true",
                "--set",
                "audit.path=" + audit);
        eventually(() -> programs.run("bash " + FILES.resolve("install") + " " + SERVER));

        String inputs =
                IntStream.rangeClosed(1, federation.controlNodes())
                        .mapToObj(node ->
                                "$1" + LabFederation.nodeDirectory(node).resolve("log") + "$2")
                        .collect(Collectors.joining("\n"));
        programs.write(
                "rsyslog.conf",
                "global(workDirectory=\"%s\" maxMessageSize=\"4m\")\n".formatted(directory)
                        + Files.readString(FILES.resolve("rsyslog.conf"))
                                .replace("https://opensearch.example.org:9200", SERVER)
                                .replaceAll("(.*)/var/log/portolan/portolan.log(.*)", inputs)
                                .replace("/var/log/portolan", directory.toString()));
        programs.start("rsyslogd -n -i NONE -f " + directory.resolve("rsyslog.conf"));
        federation.awaitHealthy();
    }

    @AfterAll
    void cleanUp() throws InterruptedException {
        programs.close();
        federation.lab("restart");
        federation.awaitHealthy();
        namespace.delete();
    }

    @Test
    void oneQueryShowsAWorkloadsHistoryAndEachTraceOneChange() {
        namespace.applyPolicy("web", TestNamespace.EVENLY, "apps/v1 Deployment");
        control.apply(
                TestNamespace.withPods(
                        "---\n"
                            + "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec:"
                            + " {replicas: 3, PODS(web)}}"));
        control.run("rollout", "status", "deployment/web");
        assertThat(control.as("mallory").attempt("delete", "deployment/web").err())
                .contains("Forbidden");
        control.run("delete", "deployment/web");

        eventually(() -> {
            List<JsonNode> history =
                    search(
                            "history",
                            Map.of("object", "deployments.apps " + namespace.name() + "/web"));
            List<String> traces =
                    history.reversed().stream()
                            .map(line -> line.at("/trace/id").asText())
                            .distinct()
                            .toList();
            assertThat(traces).as("%s", history).hasSize(3);
            assertThat(actionsOf(traces.get(0)))
                    .startsWith("audit")
                    .contains("commit", "place", "event")
                    .containsSubsequence("apply", "apply", "apply");
            assertThat(actionsOf(traces.get(1))).containsOnly("audit");
            assertThat(actionsOf(traces.get(2)))
                    .contains("commit")
                    .containsSubsequence("audit", "deleted", "deleted", "deleted")
                    .containsSubsequence("audit", "delete", "delete", "delete");
        });
        assertThat(search("denied", Map.of()).toString()).contains("deployments/web 403");
        assertThat(programs.run("find -name rejected.json")).isEmpty();
    }

    private List<String> actionsOf(String trace) {
        return search("trace", Map.of("trace", trace)).stream()
                .map(line -> line.at("/event/action").asText())
                .toList();
    }

    private List<JsonNode> search(String query, Map<String, String> parameters) {
        return Document.parse(
                        programs.post(
                                        SERVER + "/portolan-*/_search/template",
                                        Json.tree(
                                                        Map.of(
                                                                "id",
                                                                "portolan-" + query,
                                                                "params",
                                                                parameters))
                                                .toString())
                                .success())
                .at("hits")
                .findValues("_source");
    }
}
