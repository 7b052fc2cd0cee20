package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;
import static dev.portolan.chaos.e2e.TestNamespace.withPods;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests each propagation control on a namespace that {@code portolan adopt} has taken over. */
@EndToEnd
@Tag("long")
class PropagationControlsIT {
    private static final String POLICY = "placementpolicy/adopted-from-alpha";
    private static final String RUNNING =
            """
            {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {old: a, new: b, tuned: c}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {type: NodePort, selector: {app: web}, ports: [{port: 80}]}}
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 2, minReadySeconds: 1, PODS(web)}}
            ---
            {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: logs}, spec: {PODS(logs)}}
            ---
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {PODS(db), volumeClaimTemplates: [
              {metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}]}}
            ---
            {apiVersion: batch/v1, kind: CronJob, metadata: {name: report}, spec: {schedule: "0 0 29 2 *", jobTemplate: {spec: {template: {spec: {
              restartPolicy: Never, containers: [{name: main, image: "busybox:1"}]}}}}}}
            """;

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;
    private final LabKubectl alpha;

    PropagationControlsIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "controls");
        control = namespace.control();
        alpha = namespace.member("alpha");
    }

    @AfterAll
    void deleteNamespace() {
        control.run("delete", "namespace", namespace.name(), "--ignore-not-found");
        namespace.inMembers(
                "delete", "namespace", namespace.name(), "--wait=false", "--ignore-not-found");
    }

    @Test
    void noPodRestartsFromAdoptionToRelease(@TempDir Path directory) throws IOException {
        alpha.run("create", "namespace", namespace.name());
        alpha.apply(withPods(RUNNING));
        eventually(() ->
                assertThat(alpha.field("pods", "{.items[*].status.phase}").split(" "))
                        .hasSizeGreaterThanOrEqualTo(4)
                        .containsOnly("Running"));
        String before = podsAndAddresses();

        adopt(limitedKubeconfig(directory.resolve("kubeconfig")));
        removeFields();
        suspendAndResume();
        ignoreAndReportDrift();
        startAfterAnotherWorkload();

        control.run("delete", "namespace", namespace.name());
        eventually(() ->
                assertThat(
                                alpha.run(
                                        "get",
                                        "deployments,statefulsets,daemonsets,cronjobs,services,configmaps",
                                        "-l",
                                        "portolan.dev/federation",
                                        "-o",
                                        "name"))
                        .isEmpty());
        assertThat(alpha.field("configmap/settings", "{.data.tuned}")).isEqualTo("member");
        assertThat(podsAndAddresses()).isEqualTo(before);
    }

    /** Returns the kubeconfig of a user who may not delete Secrets, nor list ServiceAccounts. */
    private Path limitedKubeconfig(Path file) throws IOException {
        alpha.apply(
                """
                {apiVersion: v1, kind: ServiceAccount, metadata: {name: user}}
                ---
                {apiVersion: v1, kind: Secret, metadata: {name: theirs}}
                ---
                {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: user}, rules: [
                  {apiGroups: [apps, batch], resources: ["*"], verbs: [get, list, patch, delete]},
                  {apiGroups: [""], resources: [configmaps, services, persistentvolumeclaims], verbs: [get, list, patch, delete]},
                  {apiGroups: [""], resources: [secrets], verbs: [get, list, patch]}]}
                """);
        alpha.run(
                "create",
                "rolebinding",
                "user",
                "--role=user",
                "--serviceaccount=" + namespace.name() + ":user");
        String token = alpha.run("create", "token", "user");
        Document kubeconfig =
                Document.parse(alpha.run("config", "view", "--flatten", "--minify", "-o", "json"));
        return Files.write(
                file,
                kubeconfig
                        .edit(root ->
                                root.withObject("/users/0").putObject("user").put("token", token))
                        .toBytes());
    }

    private void adopt(Path kubeconfig) {
        assertThat(
                        federation
                                .portolan(
                                        "adopt",
                                        namespace.name(),
                                        "--from=alpha",
                                        "--member-kubeconfig=" + kubeconfig)
                                .success())
                .containsPattern("adopted +deployment/web")
                .containsPattern("adopted +statefulset/db")
                .containsPattern("adopted +daemonset/logs")
                .containsPattern("adopted +cronjob/report")
                .containsPattern("adopted +service/web")
                .containsPattern("skipped +secret/theirs +you may not delete")
                .containsPattern("skipped +serviceaccounts +you may not list")
                .containsPattern("skipped +persistentvolumeclaim/data-db-0");
        control.run("rollout", "status", "deployment/web", "--timeout=60s");
    }

    private void removeFields() {
        control.apply(
                withPods(RUNNING.replace("old: a, ", "").replace("minReadySeconds: 1, ", "")));
        eventually(() -> {
            assertThat(alpha.get("configmap/settings").textMap("data"))
                    .containsOnlyKeys("new", "tuned");
            assertThat(alpha.field("deployment/web", "{.spec.minReadySeconds}")).isEmpty();
        });
    }

    private void suspendAndResume() {
        control.run("annotate", "configmap/settings", "portolan.dev/suspend=true");
        patch(control, "configmap/settings", "{'data': {'new': 'resumed'}}");
        awaitCondition("settings-configmap", "Suspended", "changes are waiting for alpha");
        assertThat(alpha.field("configmap/settings", "{.data.new}")).isEqualTo("b");
        control.run("annotate", "configmap/settings", "portolan.dev/suspend-");
        eventually(() ->
                assertThat(alpha.field("configmap/settings", "{.data.new}")).isEqualTo("resumed"));
    }

    private void ignoreAndReportDrift() {
        patch(
                control,
                POLICY,
                "{'spec': {'propagation': {'drift': {'mode': 'Report', 'ignore':"
                        + " ['/data/tuned']}}}}");
        awaitCondition("settings-configmap", "Drifted", "no copy was changed in its member");
        patch(alpha, "configmap/settings", "{'data': {'new': 'member', 'tuned': 'member'}}");
        awaitCondition("settings-configmap", "Drifted", "alpha: configmaps settings at data.new");
        patch(control, "configmap/settings", "{'data': {'more': 'x'}}");
        eventually(() ->
                assertThat(alpha.get("configmap/settings").textMap("data"))
                        .isEqualTo(Map.of("new", "resumed", "tuned", "member", "more", "x")));
    }

    private void startAfterAnotherWorkload() {
        namespace.applyPolicy(
                "late", "clusterAffinity: {clusterNames: [beta]}", "apps/v1 Deployment");
        control.apply(
                withPods(
                        "{apiVersion: apps/v1, kind: Deployment, spec: {PODS(second)}, metadata:"
                                + " {name: second, annotations: {portolan.dev/start-after:"
                                + " 'statefulset/db,daemonset/logs,deployment/first'}}}"));
        awaitCondition(
                "second-deployment", "Started", "waits for deployment/first, which does not exist");
        assertThat(namespace.member("beta").run("get", "deployments", "-o", "name")).isEmpty();
        control.apply(
                withPods(
                        "{apiVersion: apps/v1, kind: Deployment, metadata: {name: first}, spec:"
                                + " {PODS(first)}}"));
        control.run("rollout", "status", "deployment/second", "--timeout=60s");
    }

    private String podsAndAddresses() {
        return alpha.field(
                "pods,services",
                "{.items[*].metadata.uid} {.items[*].spec.clusterIP}"
                        + " {.items[*].spec.ports[*].nodePort}");
    }

    private static void patch(LabKubectl kubectl, String object, String patch) {
        kubectl.run("patch", object, "--type=merge", "-p", patch.replace('\'', '"'));
    }

    private void awaitCondition(String placement, String type, String messageEnd) {
        eventually(() ->
                assertThat(
                                control.field(
                                        "placement/" + placement,
                                        "{.status.conditions[?(@.type=='" + type + "')].message}"))
                        .endsWith(messageEnd));
    }
}
