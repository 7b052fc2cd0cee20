package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * Runs KubeFed's manifests on real clusters. The lab has no registry, so the images are replaced.
 */
@EndToEnd
@Tag("long")
class KubeFedIT {
    private static final String SYSTEM = "kube-federation-system";
    private static final String SAMPLES = "test-namespace";
    private static final String READY = "{.status.readyReplicas}";
    private static final String IMAGE = "{.spec.template.spec.containers[0].image}";

    private final LabFederation federation;

    KubeFedIT(LabFederation federation) {
        this.federation = federation;
    }

    @Test
    void runsTheExampleOfTheGuideOnJoinedMembers() throws IOException {
        var namespace = TestNamespace.create(federation, "kubefed");
        try {
            LabKubectl control = namespace.control();
            control.apply(
                    withLabImages(Files.readString(Path.of("../deploy/examples/kubefed.yaml")))
                            .replace("shop", namespace.name())
                            .replace("cluster1", "alpha")
                            .replace("cluster2", "beta")
                            .replace("totalReplicas: 50", "totalReplicas: 6")
                            .replace("minReplicas: 10", "minReplicas: 2"));
            control.run(
                    "wait",
                    "--for=condition=Propagation",
                    "--timeout=90s",
                    "federateddeployment/web",
                    "federatedsecret/web");

            eventually(() -> {
                assertThat(namespace.member("alpha").field("deployment/web", READY)).isEqualTo("4");
                assertThat(namespace.member("beta").field("deployment/web", READY + " " + IMAGE))
                        .isEqualTo("2 docker.io/library/busybox:1");
            });
            assertThat(namespace.member("beta").field("secret/web", "{.data.PASSWORD}"))
                    .isEqualTo(base64("change-me-too"));
            assertThat(control.field("federateddeployment/web", "{.status.clusters[*].name}"))
                    .isEqualTo("alpha beta");

            control.run("delete", "federateddeployment/web", "--timeout=60s");
            eventually(() ->
                    assertThat(namespace.inMembers("get", "deployments", "-o=name")).isEmpty());
        } finally {
            namespace.delete();
        }
    }

    @Test
    void runsKubeFedsSamplesOnClustersThatJoinAsInKubeFed() throws IOException {
        Path samples = ConformanceData.requireShared("data/manifests/kubefed-example");
        LabKubectl control = federation.control().in(SAMPLES);
        LabKubectl first = federation.member("beta").in(SAMPLES);
        LabKubectl second = federation.member("gamma").in(SAMPLES);
        try {
            federation.control().apply(read(samples.resolve("config")));
            joinAsKubeFedDoes("beta", "cluster1");
            joinAsKubeFedDoes("gamma", "cluster2");
            control.apply(Files.readString(samples.resolve("sample1/namespace.yaml")));
            control.apply(read(samples.resolve("sample1")));

            for (String kind :
                    List.of(
                            "clusterrole",
                            "clusterrolebinding",
                            "configmap",
                            "deployment",
                            "ingress",
                            "job",
                            "namespace",
                            "secret",
                            "service",
                            "serviceaccount")) {
                eventually(() ->
                        assertThat(
                                        control.field(
                                                "federated" + kind,
                                                "{.items[*].status.conditions[0].status}"
                                                        + " {.items[*].status.clusters[*].name}"))
                                .as(kind)
                                .isEqualTo("True cluster1 cluster2"));
            }
            awaitReady(first, "3", second, "5");
            eventually(() ->
                    assertThat(second.field("job/test-job", "{.status.ready}")).isEqualTo("2"));

            control.apply(read(samples.resolve("scheduling")));
            awaitReady(first, "4", second, "6");
            assertThat(federation.member("beta").get("namespace/portolan-system").labels())
                    .as("the namespace that the leader created, and that an unjoin must remove")
                    .containsEntry("app.kubernetes.io/managed-by", "portolan-join");
        } finally {
            control.attempt(
                    "delete", "federatedclusterroles,federatedclusterrolebindings", "--all");
            control.attempt("delete", "namespace", SAMPLES, "--timeout=60s");
            federation.control().attempt("delete", "namespace", SYSTEM, "--timeout=60s");
            for (String member : List.of("beta", "gamma")) {
                federation.member(member).attempt("delete", "clusterrolebinding/kubefed");
                federation.member(member).attempt("delete", "namespace", SYSTEM, SAMPLES);
                federation.join(member).success();
            }
        }
    }

    /** Replaces a member by a KubeFedCluster with an administrator's token, and no agent. */
    private void joinAsKubeFedDoes(String member, String name) {
        String endpoint = federation.control().field("membercluster/" + member, "{.spec.endpoint}");
        federation.asMemberAdmin("unjoin", member, "--force", "--destroy-copies").success();
        LabKubectl cluster = federation.member(member).in(SYSTEM);
        cluster.run("create", "namespace", SYSTEM);
        cluster.run("create", "serviceaccount", name);
        cluster.run(
                "create",
                "clusterrolebinding",
                "kubefed",
                "--clusterrole=cluster-admin",
                "--serviceaccount=" + SYSTEM + ":" + name);
        String authority =
                federation
                        .member(member)
                        .in("default")
                        .get("configmap/kube-root-ca.crt")
                        .text("data", "ca.crt");
        LabKubectl control = federation.control().in(SYSTEM);
        control.apply(
                """
                {apiVersion: v1, kind: Secret, metadata: {name: %1$s-token}, stringData: {token: "%2$s"}}
                ---
                apiVersion: core.kubefed.io/v1beta1
                kind: KubeFedCluster
                metadata: {name: %1$s}
                spec: {apiEndpoint: "%3$s", caBundle: %4$s, secretRef: {name: %1$s-token}}
                """
                        .formatted(
                                name,
                                cluster.run("create", "token", name),
                                endpoint,
                                base64(authority))
                        .transform(yaml -> "---\n" + yaml));
        control.run("wait", "--for=condition=Ready", "--timeout=90s", "kubefedcluster/" + name);
    }

    private static void awaitReady(
            LabKubectl first, String inFirst, LabKubectl second, String inSecond) {
        eventually(() -> {
            assertThat(first.field("deployment/test-deployment", READY)).isEqualTo(inFirst);
            assertThat(second.field("deployment/test-deployment", READY)).isEqualTo(inSecond);
        });
    }

    private static String read(Path directory) throws IOException {
        List<String> manifests = new ArrayList<>();
        try (var files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                manifests.add(Files.readString(file));
            }
        }
        return withLabImages(String.join("\n---\n", manifests));
    }

    /** Replaces nginx by a sleeping busybox, and its alpine variant by another name of that. */
    private static String withLabImages(String manifests) {
        return manifests
                .replaceAll("nginx:[\\d.]+-alpine", "docker.io/library/busybox:1")
                .replace("image: busybox\n", "image: busybox:1\n")
                .replaceAll(
                        "( +)- image: nginx\n",
                        "$1- image: busybox:1\n$1  command: [sleep, '3600']\n")
                .replaceAll(
                        "( +)image: nginx:[\\d.]+\n",
                        "$1image: busybox:1\n$1command: [sleep, '3600']\n");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
