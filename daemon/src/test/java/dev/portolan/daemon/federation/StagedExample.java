package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.daemon.Portolan;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.simulator.SimulatedCluster;

import org.awaitility.core.ThrowingRunnable;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The example of the guide to staged rollouts, in a namespace of a simulated federation. */
record StagedExample(TestFederation federation, IsolatedKubectl kubectl, Namespace namespace) {
    static final String GOOD_IMAGE = "busybox:1";

    private static final Path FILE = Path.of("../deploy/examples/staged-rollout.yaml");

    static void eventually(ThrowingRunnable assertions) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(assertions);
    }

    /** Returns the example's manifests, without its soak time. */
    String manifests() throws IOException {
        return Files.readString(FILE)
                .replace(": staged}", ": " + namespace + "}")
                .replace("soak: 2s", "soak: 0s");
    }

    /** Applies manifests, and waits until the Deployment's six replicas are ready and spread. */
    void deploy(String manifests) {
        apply(manifests);
        eventually(() ->
                assertThat(
                                federation
                                        .placement(namespace, "web-deployment")
                                        .filter(TestFederation::isReady))
                        .isPresent());
        eventually(() -> assertThat(pods()).allMatch(names -> names.size() == 2));
    }

    void apply(String manifests) {
        var _ = federation.apply(Namespace.NONE, manifests);
    }

    IsolatedKubectl.Result attempt(String... arguments) throws Exception {
        return kubectl.run(
                Stream.concat(Stream.of("-n", namespace.name()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    String run(String... arguments) throws Exception {
        IsolatedKubectl.Result result = attempt(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    /** Runs {@code portolan rollout} on the Deployment, and returns its output. */
    String portolan(int exitCode, String... arguments) {
        String[] command =
                Stream.of(
                                List.of("rollout", "--kubeconfig=" + federation.kubeconfig()),
                                List.of(arguments),
                                List.of("deployment/web", "-n", namespace.name()))
                        .flatMap(List::stream)
                        .toArray(String[]::new);
        return execute(exitCode, command);
    }

    /** Returns the output of {@code portolan diff} for manifests. */
    String diff(int exitCode, Path directory, String manifests) throws IOException {
        Path file = Files.writeString(directory.resolve("changed.yaml"), manifests);
        return execute(
                exitCode, "diff", "-f", file.toString(), "--kubeconfig=" + federation.kubeconfig());
    }

    private static String execute(int exitCode, String... command) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        assertThat(Portolan.commandLine().setOut(writer).setErr(writer).execute(command))
                .as(output::toString)
                .isEqualTo(exitCode);
        return output.toString();
    }

    String path(String rollout) {
        return TestFederation.portolanPath(ResourceType.STAGED_ROLLOUTS, namespace, rollout);
    }

    /** Waits until a StagedRollout's phase and message contain a text, and returns its status. */
    StagedRollout.Status awaitStatus(ControlClient client, String rollout, String text) {
        var status = new AtomicReference<StagedRollout.Status>();
        eventually(() -> {
            Optional<Document> found = client.find(path(rollout));
            assertThat(found).isPresent();
            status.set(StagedRollout.read(found.get()).status());
            assertThat(status.get().phase() + ": " + status.get().message()).contains(text);
        });
        return status.get();
    }

    StagedRollout.Status awaitStatus(String text) {
        return awaitStatus(federation.client(), "web-deployment", text);
    }

    /** Returns a value of each member's copy, the canary's first. */
    List<String> inMembers(ResourceType type, String name, Function<Document, String> value) {
        return federation.fleet().members().stream()
                .map(member -> copy(member, type, name).map(value).orElse("none"))
                .toList();
    }

    private Optional<Document> copy(SimulatedCluster member, ResourceType type, String name) {
        return member.store()
                .get(new ResourceKey(type, namespace, name), ReadConsistency.LOCAL)
                .map(StoredObject::content);
    }

    List<String> images() {
        return inMembers(ResourceType.DEPLOYMENTS, "web", StagedExample::image);
    }

    static String image(Document workload) {
        return workload.node().at("/spec/template/spec/containers/0/image").asText();
    }

    List<String> greetings() {
        return inMembers(ResourceType.CONFIG_MAPS, "web", copy -> copy.text("data", "GREETING"));
    }

    void cordonCanary(boolean cordoned) {
        editInCanary(
                ResourceType.NODES,
                Namespace.NONE,
                node -> node.withObject("/spec").put("unschedulable", cordoned));
    }

    void restartCanaryContainers() {
        editInCanary(
                ResourceType.PODS,
                namespace,
                pod -> pod.withObject("/status/containerStatuses/0").put("restartCount", 1));
    }

    private void editInCanary(ResourceType type, Namespace in, Consumer<ObjectNode> change) {
        ResourceStore store = federation.fleet().members().getFirst().store();
        for (StoredObject object : store.list(type, in, ReadConsistency.LOCAL).items()) {
            var _ =
                    store.write(
                            new Write.Update(
                                    object.key(), object.content().edit(change), Optional.empty()));
        }
    }

    /** Returns the exporters to which the last member sends the Service's clients. */
    List<String> readyImportedSlices() {
        return federation
                .fleet()
                .members()
                .getLast()
                .store()
                .list(ResourceType.ENDPOINT_SLICES, namespace, ReadConsistency.LOCAL)
                .items()
                .stream()
                .map(StoredObject::content)
                .filter(slice -> slice.node().at("/endpoints/0/conditions/ready").asBoolean())
                .flatMap(slice ->
                        slice
                                .optionalText(
                                        "metadata",
                                        "labels",
                                        "multicluster.kubernetes.io/source-cluster")
                                .stream())
                .toList();
    }

    /** Returns the names of each member's pods. */
    List<List<String>> pods() {
        return federation.fleet().members().stream()
                .map(member ->
                        member
                                .store()
                                .list(ResourceType.PODS, namespace, ReadConsistency.LOCAL)
                                .items()
                                .stream()
                                .map(pod -> pod.key().name())
                                .toList())
                .toList();
    }
}
