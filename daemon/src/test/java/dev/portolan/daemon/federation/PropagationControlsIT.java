package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.NamespaceClient.deployment;
import static dev.portolan.daemon.federation.NamespaceClient.eventually;
import static dev.portolan.model.resource.ResourceType.CONFIG_MAPS;
import static dev.portolan.model.resource.ResourceType.DEPLOYMENTS;
import static dev.portolan.model.resource.ResourceType.JOBS;
import static dev.portolan.model.resource.ResourceType.MEMBER_CLUSTERS;
import static dev.portolan.model.resource.ResourceType.NAMESPACES;
import static dev.portolan.model.resource.ResourceType.PLACEMENTS;
import static dev.portolan.model.resource.ResourceType.PLACEMENT_POLICIES;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tests suspension, keeping, drift rules and the start order against two simulated members. */
@Timeout(200)
@Tag("slow")
class PropagationControlsIT {
    private static final int NETWORK_OCTET = 112;
    private static final String LONDON = "gcp-london";
    private static final String WEB = "web-deployment";
    private static final List<ControlClient> MEMBER_CLIENTS = new ArrayList<>();

    private static TestFederation federation;
    private NamespaceClient control;
    private NamespaceClient frankfurt;
    private NamespaceClient london;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 1);
        for (SimulatedCluster member : federation.fleet().members()) {
            MEMBER_CLIENTS.add(
                    NamespaceClient.open(member, directory.resolve(member.name().value())));
        }
    }

    @AfterAll
    static void stop() {
        MEMBER_CLIENTS.forEach(ControlClient::close);
        federation.close();
    }

    @Test
    void theExampleStartsInOrderReportsDriftAndOutlivesItsNamespace() throws Exception {
        use("example");
        String example = Files.readString(Path.of("../deploy/examples/propagation-controls.yaml"));
        control.apply(example.substring(0, example.lastIndexOf("---")));

        eventually(() ->
                assertThat(control.condition(PLACEMENTS, WEB, "Started"))
                        .isEqualTo(
                                "False Waiting waits for deployment/db, which does not exist;"
                                        + " job/migrate, which has not completed"));
        eventually(() -> assertThat(control.events("WaitingToStart")).isNotEmpty());
        assertThat(frankfurt.list(DEPLOYMENTS)).isEmpty();
        assertThatThrownBy(() ->
                        control.apply(
                                deployment("db", 1, "10m")
                                        .replace(
                                                "{name: db}",
                                                "{name: db, annotations: {portolan.dev/start-after:"
                                                        + " deployment/web}}")))
                .hasMessageContainingAll(
                        "422",
                        "metadata.annotations[portolan.dev/start-after]",
                        "deployment/db -> deployment/web -> deployment/db");

        control.apply(example);
        awaitCondition("Healthy", "True ReplicasReady 2 of 2");
        assertThat(control.condition(JOBS, "migrate", "Complete")).startsWith("True");

        control.patch(DEPLOYMENTS, "db", "{'spec': {'replicas': 0}}");
        london.delete(DEPLOYMENTS, "web");
        eventually(() -> london.get(DEPLOYMENTS, "web"));

        frankfurt.patch(CONFIG_MAPS, "settings", "{'data': {'greeting': 'secret'}}");
        frankfurt.patch(
                DEPLOYMENTS,
                "web",
                "[{'op': 'replace', 'path':"
                        + " '/spec/template/spec/containers/0/resources/requests/cpu', 'value':"
                        + " '20m'}]");
        awaitCondition(
                "Drifted",
                "True ChangedInMember aws-frankfurt: configmaps settings at data.greeting");
        eventually(() ->
                assertThat(control.events("Drifted"))
                        .containsExactly("was changed in aws-frankfurt at data.greeting"));
        control.patch(DEPLOYMENTS, "web", "{'spec': {'revisionHistoryLimit': 3}}");
        eventually(() ->
                assertThat(frankfurt.get(DEPLOYMENTS, "web").text("spec", "revisionHistoryLimit"))
                        .isEqualTo("3"));
        assertThat(
                        frankfurt
                                .get(DEPLOYMENTS, "web")
                                .node()
                                .at("/spec/template/spec/containers/0/resources/requests/cpu")
                                .asText())
                .isEqualTo("20m");
        assertThat(frankfurt.get(CONFIG_MAPS, "settings").text("data", "greeting"))
                .isEqualTo("secret");

        awaitCondition("KeptOnDelete", "True");
        eventually(() -> assertThat(london.pods()).hasSize(1));
        List<String> pods = london.pods();
        control.delete(NAMESPACES, "example");
        awaitReleased(london, DEPLOYMENTS, "web");
        awaitReleased(london, CONFIG_MAPS, "settings");
        assertThat(london.pods()).isEqualTo(pods);
    }

    @Test
    void aSuspendedObjectOrPolicyKeepsItsCopiesAndCatchesUp() {
        use("suspended");
        control.apply(
                policy("clusterAffinity: {clusterNames: [aws-frankfurt]}")
                        + deployment("web", 1, "10m"));
        awaitCondition("Healthy", "True");

        control.patch(
                DEPLOYMENTS,
                "web",
                "{'metadata': {'annotations': {'portolan.dev/suspend': 'true'}}}");
        awaitCondition(
                "Suspended", "True NoChanges suspended by the annotation portolan.dev/suspend");
        control.patch(DEPLOYMENTS, "web", "{'spec': {'replicas': 2}}");
        awaitCondition("Suspended", "True ChangesWaiting");
        assertThat(frankfurt.get(DEPLOYMENTS, "web").text("spec", "replicas")).isEqualTo("1");
        control.patch(
                DEPLOYMENTS,
                "web",
                "{'metadata': {'annotations': {'portolan.dev/suspend': null}}}");
        awaitCondition("Healthy", "True ReplicasReady 2 of 2");
        eventually(() -> assertThat(control.condition(PLACEMENTS, WEB, "Suspended")).isEmpty());

        control.patch(PLACEMENT_POLICIES, "all", "{'spec': {'propagation': {'suspend': true}}}");
        control.delete(DEPLOYMENTS, "web");
        eventually(() ->
                assertThat(memberEvents("Suspended"))
                        .anyMatch(event ->
                                event.contains("suspended by PlacementPolicy suspended/all")));
        assertThat(frankfurt.pods()).hasSize(2);
        control.patch(PLACEMENT_POLICIES, "all", "{'spec': {'propagation': null}}");
        eventually(() -> assertThat(frankfurt.list(DEPLOYMENTS)).isEmpty());
    }

    @Test
    void aSuspendedMemberGetsNeitherChangesNorNewReplicas() {
        use("member");
        control.apply(
                policy("replicas: {mode: Divide, division: Even}") + deployment("web", 2, "10m"));
        awaitCondition("Healthy", "True");

        control.patch(MEMBER_CLUSTERS, LONDON, "{'spec': {'suspend': true}}");
        try {
            control.patch(
                    DEPLOYMENTS, "web", "{'spec': {'replicas': 4, 'revisionHistoryLimit': 3}}");
            awaitCondition("Healthy", "True ReplicasReady 4 of 4");
            awaitCondition(
                    "Suspended",
                    "True ChangesWaiting member gcp-london is suspended; changes are waiting for"
                            + " gcp-london");
            eventually(() ->
                    assertThat(control.condition(MEMBER_CLUSTERS, LONDON, "Suspended"))
                            .startsWith("True ChangesWaiting"));
            assertThat(frankfurt.pods()).hasSize(3);
            assertThat(london.get(DEPLOYMENTS, "web").text("spec", "revisionHistoryLimit"))
                    .isEqualTo("10");
        } finally {
            control.patch(MEMBER_CLUSTERS, LONDON, "{'spec': {'suspend': false}}");
        }

        eventually(() ->
                assertThat(london.get(DEPLOYMENTS, "web").text("spec", "revisionHistoryLimit"))
                        .isEqualTo("3"));
        eventually(() ->
                assertThat(control.condition(MEMBER_CLUSTERS, LONDON, "Suspended")).isEmpty());
    }

    @Test
    void aMoveDeletesAKeptCopyAndItsMarkOutlivesThePolicy() {
        use("kept");
        control.apply(
                policy(
                                "clusterAffinity: {clusterNames: [aws-frankfurt]}, propagation:"
                                        + " {onDelete: Keep}")
                        + deployment("web", 1, "700m"));
        awaitCondition("KeptOnDelete", "True");

        control.patch(
                PLACEMENT_POLICIES,
                "all",
                "{'spec': {'clusterAffinity': {'clusterNames': ['gcp-london']}}}");
        eventually(() -> assertThat(frankfurt.list(DEPLOYMENTS)).isEmpty());
        List<String> pods = london.pods();
        long unmanagedMillicores = unmanagedMillicores();
        control.delete(PLACEMENT_POLICIES, "all");
        awaitCondition("Scheduled", "False NotSelected");
        control.delete(DEPLOYMENTS, "web");

        awaitReleased(london, DEPLOYMENTS, "web");
        eventually(() ->
                assertThat(unmanagedMillicores())
                        .isGreaterThanOrEqualTo(unmanagedMillicores + 700));
        eventually(() ->
                assertThat(new NamespaceClient(control.client(), Namespace.NONE).events("Released"))
                        .anyMatch(event -> event.contains("the copy in gcp-london stays")));
        assertThat(london.pods()).hasSize(1).isEqualTo(pods);
    }

    @Test
    void reportsACycleThatAdmissionDidNotSee() {
        use("cycle");
        control.apply(
                policy("priority: 1")
                        + deployment("web", 1, "10m")
                                .replace(
                                        "{name: web}",
                                        "{name: web, annotations: {portolan.dev/start-after:"
                                                + " deployment/db}}"));
        Document concurrent =
                KubectlApply.read(
                                "the test",
                                deployment("db", 1, "10m")
                                        .replace(
                                                "{name: db}",
                                                "{name: db, namespace: cycle, annotations:"
                                                        + " {portolan.dev/start-after:"
                                                        + " deployment/web}}"))
                        .getFirst();

        federation
                .nodes()
                .getFirst()
                .control()
                .store()
                .write(
                        Write.create(
                                new ResourceKey(DEPLOYMENTS, control.namespace(), "db"),
                                concurrent));

        awaitCondition(
                "Started",
                "False DependencyCycle these wait for each other: deployment/web -> deployment/db"
                        + " -> deployment/web");
        control.patch(DEPLOYMENTS, "db", "{'metadata': {'annotations': null}}");
        awaitCondition("Healthy", "True");
    }

    @Test
    void refusesInvalidControls() {
        use("invalid");

        assertThatThrownBy(() ->
                        control.apply(
                                policy(
                                        "propagation: {drift: {ignore: [/spec/replicas,"
                                                + " /metadata/name]}}")))
                .hasMessageContainingAll("422", "spec.propagation.drift.ignore[1]");
        assertThatThrownBy(() ->
                        control.apply(
                                "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, annotations:"
                                        + " {portolan.dev/on-delete: keep}}}"))
                .hasMessageContainingAll("422", "must be Keep or Delete");
        assertThat(control.list(PLACEMENT_POLICIES)).isEmpty();
    }

    private void use(String name) {
        Namespace namespace = Namespace.of(name);
        control = new NamespaceClient(federation.client(), namespace).create();
        frankfurt = new NamespaceClient(MEMBER_CLIENTS.getFirst(), namespace);
        london = new NamespaceClient(MEMBER_CLIENTS.getLast(), namespace);
    }

    private static String policy(String rules) {
        return """
        apiVersion: portolan.dev/v1alpha1
        kind: PlacementPolicy
        metadata: {name: all}
        spec: {resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}], %s}
        """
                .formatted(rules);
    }

    private void awaitCondition(String type, String prefix) {
        eventually(() -> assertThat(control.condition(PLACEMENTS, WEB, type)).startsWith(prefix));
    }

    private static void awaitReleased(NamespaceClient member, ResourceType type, String name) {
        eventually(() ->
                assertThat(member.get(type, name).labels())
                        .doesNotContainKey("portolan.dev/federation"));
        assertThat(member.get(type, name).annotations().keySet())
                .noneMatch(key -> key.startsWith("portolan.dev/"));
    }

    private static List<String> memberEvents(String reason) {
        return new NamespaceClient(federation.client(), Namespace.NONE).events(reason);
    }

    private long unmanagedMillicores() {
        return MemberCluster.read(control.get(MEMBER_CLUSTERS, LONDON))
                .status()
                .foreign()
                .cpu()
                .value();
    }
}
