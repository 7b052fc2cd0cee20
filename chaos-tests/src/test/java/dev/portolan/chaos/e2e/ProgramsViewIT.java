package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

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
import java.util.List;
import java.util.regex.Pattern;

/**
 * Tests what programs for Kubernetes expect of the objects below a workload that runs in all three
 * members.
 */
@EndToEnd
@Tag("long")
class ProgramsViewIT {
    private static final String POD =
            """
            terminationGracePeriodSeconds: 0, containers: [{name: main, image: "busybox:1", ports: [{containerPort: 8080}], \
            resources: {requests: {cpu: 1m}}, readinessProbe: {exec: {command: [test, -e, /www/name]}, periodSeconds: 1}, \
            command: [sh, -c, "mkdir /www; echo hello >/www/name; exec httpd -f -p 8080 -h /www"]}]\
            """;

    private static final String PROTOBUF = "application/vnd.kubernetes.protobuf";
    private static final Pattern FIRST_UID =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final LabFederation federation;
    private TestNamespace namespace;
    private LabKubectl control;

    ProgramsViewIT(LabFederation federation) {
        this.federation = federation;
    }

    @BeforeEach
    void createNamespace() {
        namespace = TestNamespace.create(federation, "programs");
        namespace.applyPolicy(
                "all",
                "replicas: {mode: Duplicate}",
                "apps/v1 Deployment",
                "apps/v1 StatefulSet",
                "apps/v1 ReplicaSet",
                "batch/v1 Job",
                "batch/v1 CronJob",
                "v1 Service",
                "v1 PodTemplate");
        control = namespace.control();
    }

    @AfterEach
    void deleteNamespace() {
        namespace.delete();
    }

    @Test
    void ownersLeadFromEachPodToTheRevisionThatItRuns() {
        apply("Deployment", "web");
        assertThat(control.get("deployment/web").annotations())
                .containsEntry("deployment.kubernetes.io/revision", "1");
        assertPodsBelongToRevision("1");

        control.run("set", "env", "deployment/web", "A=b");
        assertPodsBelongToRevision("2");
        control.run("rollout", "undo", "deployment/web");
        assertPodsBelongToRevision("3");

        apply("ReplicaSet", "bare");
        eventually(() ->
                assertThat(pods("bare"))
                        .hasSize(3)
                        .allSatisfy(pod ->
                                assertThat(ownerOf(pod)).isEqualTo(control.get("rs/bare").uid())));
        assertThat(control.run("get", "rs", "-o=name").lines()).hasSize(3);
        String watch =
                "/apis/apps/v1/namespaces/"
                        + namespace.name()
                        + "/replicasets?watch=1&timeoutSeconds=3";
        assertThat(
                        control.run("get", "--raw", watch)
                                .lines()
                                .map(line -> Document.parse(line).text("type"))
                                .filter(type -> !type.equals("MODIFIED")))
                .containsExactly("ADDED", "ADDED", "ADDED");
        control.run("delete", "rs", "--all", "--timeout=1m");
        assertThat(control.run("get", "rs", "-o=name").lines()).hasSize(1);
    }

    private void assertPodsBelongToRevision(String number) {
        eventually(() -> {
            Document current =
                    items("rs").stream()
                            .filter(entry ->
                                    number.equals(
                                            entry.annotations()
                                                    .get("deployment.kubernetes.io/revision")))
                            .findFirst()
                            .orElseThrow(AssertionError::new);
            assertThat(ownerOf(current)).isEqualTo(control.get("deployment/web").uid());
            assertThat(pods("web"))
                    .hasSize(3)
                    .allSatisfy(pod -> {
                        assertThat(ownerOf(pod)).isEqualTo(current.uid());
                        assertThat(pod.labels())
                                .containsAllEntriesOf(
                                        current.textMap("spec", "selector", "matchLabels"));
                    });
        });
    }

    @Test
    void aPodCanBeCalledResizedAndTakenOutOfItsService() {
        apply("Deployment", "web");
        control.run("expose", "deployment", "web", "--port=80", "--target-port=8080");
        control.run("rollout", "status", "deployment/web", "--timeout=3m");
        String pod = pods("web").getFirst().name();
        String base = "/api/v1/namespaces/" + namespace.name();

        assertThat(control.run("get", "--raw", base + "/pods/" + pod + ":8080/proxy/name"))
                .isEqualTo("hello");
        eventually(() ->
                assertThat(
                                control.run(
                                        "get",
                                        "--raw",
                                        base + "/services/web:80/proxy/name?watch=1"))
                        .isEqualTo("hello"));
        assertThat(control.attempt("get", "--raw", base + "/pods/" + pod + "/proxy/missing").err())
                .contains("NotFound");

        control.run(
                "patch",
                "pod",
                pod,
                "--subresource=resize",
                "-p",
                "{\"spec\": {\"containers\": [{\"name\": \"main\", \"resources\": {\"requests\":"
                        + " {\"cpu\": \"2m\"}}}]}}");
        eventually(() ->
                assertThat(
                                control.field(
                                        "pod/" + pod,
                                        "{.spec.containers[0].resources.requests.cpu}"))
                        .isEqualTo("2m"));

        control.run("create", "rolebinding", "ann", "--clusterrole=view", "--user=ann");
        assertThat(control.attempt("label", "pod", pod, "app-").err())
                .contains("leaves its controller");
        eventually(() -> {
            assertThat(pods("web")).hasSize(3).extracting(Document::name).doesNotContain(pod);
            assertThat(control.run("get", "endpointslices", "-o=yaml")).doesNotContain(pod);
            assertThat(control.as("ann").get("pod/" + pod).items("metadata", "ownerReferences"))
                    .isEmpty();
        });
        control.run("delete", "pod", pod);
    }

    @Test
    void aCronJobShowsItsRunsWithTheirLogs() {
        namespace.createCronJob("tick", "echo ticked");
        eventually(() ->
                assertThat(items("jobs"))
                        .extracting(job -> job.labels().get("portolan.dev/cluster"))
                        .contains("alpha", "beta", "gamma"));
        Document run = items("jobs").getFirst();

        assertThat(ownerOf(run)).isEqualTo(control.get("cronjob/tick").uid());
        eventually(() -> assertThat(control.run("logs", "job/" + run.name())).isEqualTo("ticked"));
        control.run("delete", "job", run.name(), "--timeout=1m");
    }

    @Test
    void aJobHasTheConditionsOfItsPolicy() {
        String job =
                """
                apiVersion: batch/v1
                kind: Job
                metadata: {name: %s}
                spec: {%s, template: {spec: {restartPolicy: Never, containers: [{name: main, image: "busybox:1", command: ["%s"]}]}}}
                """;
        control.apply(
                job.formatted(
                        "good",
                        "completionMode: Indexed, completions: 2, successPolicy: {rules:"
                                + " [{succeededCount: 1}]}",
                        "true"));
        control.apply(
                job.formatted(
                        "bad",
                        "podFailurePolicy: {rules: [{action: FailJob, onExitCodes: {operator: In,"
                                + " values: [1]}}]}",
                        "false"));
        control.run("wait", "--for=condition=Complete", "job/good", "--timeout=3m");
        control.run("wait", "--for=condition=Failed", "job/bad", "--timeout=3m");

        String conditions = "{range .status.conditions[*]}{.type}={.reason} {end}";
        assertThat(control.field("job/good", conditions))
                .contains("SuccessCriteriaMet=SuccessPolicy", "Complete=SuccessPolicy");
        assertThat(control.field("job/bad", conditions))
                .contains("FailureTarget=PodFailurePolicy", "Failed=PodFailurePolicy");
        assertThat(items("jobs")).extracting(Document::name).containsExactly("bad", "good");
    }

    @Test
    void observedGenerationCatchesUpWhileARolloutWaits() {
        control.run(
                "create",
                "poddisruptionbudget",
                "none",
                "--selector=app=none",
                "--min-available=1");
        apply("StatefulSet", "db");
        control.run("rollout", "status", "statefulset/db", "--timeout=3m");
        control.exec("db-0.alpha", "rm /www/name");
        eventually(() ->
                assertThat(
                                control.attempt(
                                                "rollout",
                                                "status",
                                                "statefulset/db",
                                                "--watch=false")
                                        .out())
                        .contains("Waiting"));

        control.run("set", "env", "statefulset/db", "A=b");

        eventually(() ->
                assertThat(control.field("statefulset/db", "{.status.observedGeneration}"))
                        .isEqualTo("2"));
        assertThat(
                        control.attempt("rollout", "status", "statefulset/db", "--timeout=20s")
                                .exitCode())
                .isNotZero();
        assertThat(control.field("pdb/none", "{.status.observedGeneration}")).isEqualTo("1");
        control.run("delete", "pod", "db-0.alpha");
        control.run("rollout", "status", "statefulset/db", "--timeout=3m");
    }

    @Test
    void aPodTemplateArrives() {
        control.apply(
                "{apiVersion: v1, kind: PodTemplate, metadata: {name: web}, template: {spec: {"
                        + POD
                        + "}}}");

        eventually(
                () -> assertThat(namespace.inMembers("get", "podtemplates", "-o=name")).hasSize(3));
    }

    @Test
    void writingBackInProtobufChangesNothing(@TempDir Path folder) throws Exception {
        apply("Deployment", "web");
        apply("StatefulSet", "db");
        control.apply(
                "{apiVersion: batch/v1, kind: Job, metadata: {name: run}, spec: {manualSelector:"
                    + " true, selector: {matchLabels: {app: run}}, template: {metadata: {labels:"
                    + " {app: run}}, spec: {restartPolicy: Never, "
                        + POD
                        + "}}}}");
        control.run("rollout", "status", "deployment/web", "statefulset/db", "--timeout=3m");
        List<String> before = pods("web").stream().map(Document::uid).toList();

        assertWritesBack("/apis/apps/v1", "deployments", "web", folder);
        assertWritesBack("/apis/batch/v1", "jobs", "run", folder);
        assertWritesBack("/api/v1", "pods", pods("web").getFirst().name(), folder);
        assertWritesBack("/api/v1", "pods", "db-0.beta", folder);

        assertThat(pods("web")).extracting(Document::uid).hasSize(3).isEqualTo(before);
    }

    /** A member encodes the object, in a dry run under another name of the same length. */
    private void assertWritesBack(String api, String plural, String name, Path folder)
            throws Exception {
        String collection = api + "/namespaces/" + namespace.name() + "/" + plural;
        Document object = control.get(plural + "/" + name);
        String alias = "x".repeat(name.length() - 1) + "q";
        Path body =
                Files.writeString(
                        folder.resolve("body"),
                        object.edit(root ->
                                        root.withObject("/metadata")
                                                .put("name", alias)
                                                .remove(List.of("uid", "resourceVersion")))
                                .toJson());
        send(
                namespace.member("alpha"),
                "POST",
                collection + "?dryRun=All",
                "application/json",
                PROTOBUF,
                body);
        String encoded = Files.readString(body, StandardCharsets.ISO_8859_1).replace(alias, name);
        Files.writeString(
                body,
                FIRST_UID.matcher(encoded).replaceFirst(object.uid()),
                StandardCharsets.ISO_8859_1);

        send(control, "PUT", collection + "/" + name, PROTOBUF, "application/json", body);

        Document written = Document.parse(Files.readString(body));
        assertThat(written.at("spec")).isEqualTo(object.at("spec"));
        assertThat(written.at("metadata", "generation"))
                .isEqualTo(object.at("metadata", "generation"));
        assertThat(written.labels()).isEqualTo(object.labels());
    }

    /** Sends a file, and replaces it with the response. */
    private static void send(
            LabKubectl kubectl, String method, String path, String type, String accepted, Path body)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(body.getParent(), "proxy");
        Path socket = folder.resolve("socket");
        kubectl.whileRunning(
                folder,
                List.of("proxy", "--unix-socket=" + socket),
                "Starting to serve",
                _ ->
                        assertThat(
                                        CommandResult.run(
                                                        List.of(
                                                                "curl",
                                                                "-sS",
                                                                "--unix-socket",
                                                                socket.toString(),
                                                                "-X",
                                                                method,
                                                                "-H",
                                                                "Content-Type: " + type,
                                                                "-H",
                                                                "Accept: " + accepted,
                                                                "--data-binary",
                                                                "@" + body,
                                                                "-o",
                                                                body.toString(),
                                                                "-w",
                                                                "%{http_code}",
                                                                "http://localhost" + path),
                                                        "")
                                                .success())
                                .as(() -> LabFederation.read(body))
                                .startsWith("20"));
    }

    @Test
    void aStatusPatchCarriesAnnotationsAndANamespaceSaysWhatHoldsIt() {
        apply("Deployment", "web");
        control.run("rollout", "status", "deployment/web", "--timeout=3m");
        control.run(
                "patch",
                "deployment/web",
                "--subresource=status",
                "--type=merge",
                "-p",
                "{\"metadata\": {\"annotations\": {\"patched\": \"true\"}}}");
        assertThat(control.get("deployment/web").annotations()).containsEntry("patched", "true");
        assertThat(items("events"))
                .isNotEmpty()
                .noneMatch(event -> event.has("metadata", "generation"));

        String finalize = "/api/v1/namespaces/" + namespace.name() + "/finalize";
        String finalizers =
                "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"metadata\": {\"name\": \""
                        + namespace.name()
                        + "\"}, \"spec\": {\"finalizers\": [%s]}}";
        control.attemptWithInput(
                        finalizers.formatted("\"kubernetes\", \"example.com/hold\""),
                        "replace",
                        "--raw",
                        finalize,
                        "-f",
                        "-")
                .success();
        control.run("delete", "namespace", namespace.name(), "--wait=false");

        assertThat(control.attempt("create", "configmap", "late").err())
                .contains("because it is being terminated");
        eventually(
                Duration.ofMinutes(1),
                () -> {
                    assertThat(
                                    control.field(
                                            "namespace/" + namespace.name(),
                                            "{.status.conditions[*].reason}"))
                            .contains("ContentRemoved");
                    assertThat(namespace.inMembers("get", "deployments", "-o=name")).isEmpty();
                });
        control.attemptWithInput(finalizers.formatted(""), "replace", "--raw", finalize, "-f", "-")
                .success();
        control.run("wait", "--for=delete", "namespace/" + namespace.name(), "--timeout=1m");
        control.run("create", "namespace", namespace.name());
    }

    @Test
    void aWorkloadStartsWithTheClassesThatAPolicyBrings() {
        String name = namespace.name();
        String classes = "runtimeclasses,volumeattributesclasses";
        LabFederation.inEachMember(member ->
                federation
                        .member(member)
                        .apply(
                                """
                                apiVersion: rbac.authorization.k8s.io/v1
                                kind: ClusterRole
                                metadata: {name: %s, labels: {portolan.dev/aggregate-to-member: "true"}}
                                rules: [{apiGroups: [node.k8s.io, storage.k8s.io], resources: [%s], verbs: ["*"]}]
                                """
                                        .formatted(name, classes)));
        try {
            control.apply(
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: ClusterPlacementPolicy
                    metadata: {name: %1$s}
                    spec:
                      resourceSelectors:
                        - {apiVersion: node.k8s.io/v1, kind: RuntimeClass, name: %1$s}
                        - {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, name: %1$s}
                    ---
                    {apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: %1$s}, handler: runc}
                    ---
                    {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, metadata: {name: %1$s}, driverName: example.com, parameters: {a: b}}
                    """
                            .formatted(name));
            apply("Deployment", "web");
            control.run(
                    "patch",
                    "deployment/web",
                    "-p",
                    "{\"spec\": {\"template\": {\"spec\": {\"runtimeClassName\": \""
                            + name
                            + "\"}}}}");

            eventually(() -> {
                assertThat(
                                namespace.inMembers(
                                        "get", classes, name, "-o=name", "--ignore-not-found"))
                        .hasSize(6);
                assertThat(pods("web"))
                        .hasSize(3)
                        .allSatisfy(pod -> {
                            assertThat(pod.text("spec", "runtimeClassName")).isEqualTo(name);
                            assertThat(pod.text("status", "phase")).isEqualTo("Running");
                        });
            });
        } finally {
            control.run(
                    "delete", classes + ",clusterplacementpolicies", name, "--ignore-not-found");
            namespace.inMembers("delete", classes + ",clusterroles", name, "--ignore-not-found");
        }
    }

    private void apply(String kind, String name) {
        control.apply(
                """
                apiVersion: apps/v1
                kind: %1$s
                metadata: {name: %2$s}
                spec: {replicas: 1, selector: {matchLabels: {app: %2$s}}, template: {metadata: {labels: {app: %2$s}}, spec: {%3$s}}}
                """
                        .formatted(kind, name, POD));
    }

    private List<Document> pods(String app) {
        return items("pods").stream().filter(pod -> app.equals(pod.labels().get("app"))).toList();
    }

    private List<Document> items(String resource) {
        return control.get(resource).items("items").stream()
                .map(item -> Document.parse(item.toString()))
                .toList();
    }

    private static String ownerOf(Document object) {
        return object.at("metadata", "ownerReferences").path(0).path("uid").asText();
    }
}
