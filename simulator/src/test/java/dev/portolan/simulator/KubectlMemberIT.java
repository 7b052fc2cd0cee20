package dev.portolan.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Drives a simulated member cluster with the real kubectl. */
@Tag("slow")
class KubectlMemberIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String SHOP_MANIFEST =
            """
            apiVersion: v1
            kind: Namespace
            metadata: {name: shop}
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: frontend, namespace: shop}
            spec:
              replicas: 3
              selector: {matchLabels: {app: frontend}}
              template:
                metadata: {labels: {app: frontend}}
                spec:
                  containers:
                  - name: server
                    image: frontend:1
                    ports: [{name: http, containerPort: 8080}]
                    resources: {requests: {cpu: 100m, memory: 64Mi}}
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: frontend, namespace: shop}
            spec:
              type: LoadBalancer
              selector: {app: frontend}
              ports: [{name: http, port: 80, targetPort: http}]
            ---
            apiVersion: apps/v1
            kind: StatefulSet
            metadata: {name: db, namespace: shop}
            spec:
              serviceName: db
              replicas: 1
              selector: {matchLabels: {app: db}}
              template:
                metadata:
                  labels: {app: db}
                  annotations: {simulator.portolan.dev/journal: data}
                spec:
                  containers: [{name: server, image: "postgres:17"}]
              volumeClaimTemplates:
              - metadata: {name: data}
                spec:
                  accessModes: [ReadWriteOnce]
                  resources: {requests: {storage: 1Gi}}
            """;

    @TempDir Path directory;
    private SimulatedFleetFixture fixture;
    private SimulatedCluster member;
    private Path kubeconfig;
    private Path binary;

    @BeforeEach
    void start() throws Exception {
        binary = ExternalPrograms.kubectl();
        fixture = new SimulatedFleetFixture(1, directory);
        member = fixture.member(0);
        kubeconfig = directory.resolve("kubeconfig");
        Files.writeString(kubeconfig, member.kubeconfig().toYaml());
    }

    @AfterEach
    void stop() throws Exception {
        if (fixture != null) {
            fixture.close();
        }
    }

    @Test
    void deploysInspectsScalesAndDeletesAnApplication() throws Exception {
        Path manifest = Files.writeString(directory.resolve("shop.yaml"), SHOP_MANIFEST);
        kubectl("apply", "-f", manifest.toString());
        kubectl("rollout", "status", "deployment/frontend", "-n", "shop", "--timeout=30s");
        kubectl(
                "wait",
                "statefulset/db",
                "--for=jsonpath={.status.readyReplicas}=1",
                "-n",
                "shop",
                "--timeout=30s");

        assertThat(kubectl("get", "pods", "-n", "shop"))
                .contains("db-0")
                .contains("1/1")
                .contains("Running");
        assertThat(kubectl("get", "pvc", "-n", "shop"))
                .contains("data-db-0")
                .contains("Bound")
                .contains("gp3");
        assertThat(kubectl("get", "service", "frontend", "-n", "shop"))
                .contains("10.41.")
                .contains(".10 ");
        assertThat(
                        kubectl(
                                "get",
                                "endpointslices",
                                "-n",
                                "shop",
                                "-l",
                                "kubernetes.io/service-name=frontend",
                                "-o",
                                "jsonpath={.items[0].endpoints[*].conditions.ready}"
                                        + " {.items[0].ports[0].port}"))
                .isEqualTo("true true true 8080");
        assertThat(kubectl("get", "nodes")).contains("Ready").contains("aws-frankfurt-node-3");

        Path journal =
                member.claimDirectory(new Namespace("shop"), "data-db-0").resolve("journal.log");
        await().atMost(TIMEOUT).until(() -> Files.exists(journal) && Files.size(journal) > 500);

        kubectl("scale", "deployment/frontend", "--replicas=1", "-n", "shop");
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        kubectl(
                                                "get",
                                                "deployment",
                                                "frontend",
                                                "-n",
                                                "shop",
                                                "-o",
                                                "jsonpath={.status.replicas}"))
                                .isEqualTo("1"));
        kubectl("delete", "namespace", "shop", "--timeout=30s");
        assertThat(kubectl("get", "pods", "-A")).doesNotContain("shop");
    }

    private String kubectl(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(binary.toString(), "--kubeconfig", kubeconfig.toString()));
        command.addAll(List.of(arguments));
        Path output = Files.createTempFile(directory, "kubectl", ".out");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        boolean exited = process.waitFor(TIMEOUT.toSeconds() + 10, TimeUnit.SECONDS);
        if (!exited) {
            process.destroyForcibly();
        }
        String text = Files.readString(output, StandardCharsets.UTF_8);
        assertThat(exited && process.exitValue() == 0).as("%s:%n%s", command, text).isTrue();
        return text;
    }
}
