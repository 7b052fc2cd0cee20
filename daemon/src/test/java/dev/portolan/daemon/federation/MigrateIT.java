package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.daemon.Portolan;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Applies the output of {@code portolan migrate} with kubectl's strict validation, and checks that
 * simulated members get what the peer would give them.
 */
@Tag("long")
class MigrateIT {
    private static final List<String> MEMBERS =
            List.of("member1", "member2", "cluster1", "cluster2");

    @TempDir static Path home;
    private static KubectlFederation federation;

    private record Output(int exitCode, String manifests, String findings) {}

    @BeforeAll
    static void start() throws Exception {
        Path kubectl = ExternalPrograms.kubectl();
        SimulatedFleetSpec demo = SimulatedFleetSpec.demo();
        List<SimulatedMemberSpec> members = new ArrayList<>();
        for (String name : MEMBERS) {
            SimulatedMemberSpec like = demo.members().get(members.size());
            members.add(
                    new SimulatedMemberSpec(
                            new ClusterName(name),
                            like.index(),
                            like.location(),
                            like.zones(),
                            like.nodeGroups(),
                            like.storageClasses()));
        }
        var started =
                TestFederation.start(
                        new SimulatedFleetSpec(172, false, demo.controlLocation(), members), 1);
        federation =
                new KubectlFederation(
                        started, new IsolatedKubectl(kubectl, started.kubeconfig(), home));
    }

    @AfterAll
    static void stop() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void theGuidesExampleRunsAndReportsWhatTheGuideShows() throws Exception {
        Output output = migrate("karmada", Path.of("../deploy/examples/karmada"));
        assertThat(output.exitCode()).isEqualTo(1);
        assertThat(Files.readString(Path.of("../docs/guides/karmada.md")))
                .contains(output.findings().replace("../", ""));

        federation.apply(output.manifests());

        var web = new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");
        awaitCopies(web, "/spec/replicas", Map.of("member1", "1", "member2", "2"));
        awaitCopies(
                web,
                "/spec/template/spec/containers/0/image",
                Map.of("member1", "nginx:1.27", "member2", "mirror.example.com/nginx:1.27"));
    }

    @Test
    void karmadasSamplesRun() throws Exception {
        Output output = migrate("karmada", samples("karmada-samples"));
        assertThat(output.exitCode()).as(output.findings()).isZero();

        // kubectl looks up all kinds before it creates the first object, so the first run fails on
        // the custom object.
        federation.kubectl().apply("first.yaml", output.manifests());
        federation.run("wait", "--for=condition=Established", "crd/guestbooks.webapp.my.domain");
        federation.apply(output.manifests());

        var nginx = new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("default"), "nginx");
        awaitCopies(nginx, "/spec/replicas", Map.of("member1", "1", "member2", "1"));
        awaitCopies(nginx, "/metadata/labels/env", Map.of("member1", "", "member2", "skoala-dev"));
        awaitCopies(nginx, "/metadata/labels/bar", Map.of("member1", "", "member2", ""));
        awaitCopies(
                nginx,
                "/metadata/annotations/env",
                Map.of("member1", "skoala-stage", "member2", ""));
        var guestbook =
                new ResourceKey(
                        new ResourceType("webapp.my.domain", "guestbooks"),
                        Namespace.of("default"),
                        "guestbook-sample");
        awaitCopies(guestbook, "/spec/size", Map.of("member1", "4"));
    }

    @Test
    void kubeFedsSamplesRun() throws Exception {
        Output output = migrate("kubefed", samples("kubefed-example"));
        assertThat(output.exitCode()).as(output.findings()).isZero();

        // The samples' Deployment nginx has no namespace, and would replace Karmada's.
        federation.run("create", "namespace", "test-namespace", "--save-config");
        Path file = Files.writeString(home.resolve("kubefed.yaml"), output.manifests());
        federation.run("apply", "--validate=strict", "-n", "test-namespace", "-f", file.toString());

        Namespace namespace = Namespace.of("test-namespace");
        var deployment = new ResourceKey(ResourceType.DEPLOYMENTS, namespace, "test-deployment");
        awaitCopies(deployment, "/spec/replicas", Map.of("cluster1", "4", "cluster2", "6"));
        awaitCopies(
                deployment,
                "/spec/template/spec/containers/0/image",
                Map.of("cluster1", "nginx", "cluster2", "nginx:1.17.0-alpine"));
        awaitCopies(
                new ResourceKey(ResourceType.CONFIG_MAPS, namespace, "test-configmap"),
                "/data/foo",
                Map.of("cluster1", "", "cluster2", "bar"));
    }

    private static Path samples(String name) {
        return RealManifests.require().root().resolve(name);
    }

    private static Output migrate(String peer, Path directory) {
        var out = new StringWriter();
        var err = new StringWriter();
        int exitCode =
                Portolan.commandLine()
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(err))
                        .execute("migrate", peer, directory.toString());
        return new Output(exitCode, out.toString(), err.toString());
    }

    /** Waits until exactly these members have a copy, each with its value at the pointer. */
    private static void awaitCopies(ResourceKey key, String pointer, Map<String, String> expected) {
        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(() -> {
                    Map<String, String> values = new TreeMap<>();
                    federation
                            .federation()
                            .fleet()
                            .members()
                            .forEach(member ->
                                    member.store()
                                            .get(key, ReadConsistency.LOCAL)
                                            .ifPresent(copy ->
                                                    values.put(
                                                            member.name().value(),
                                                            copy.content()
                                                                    .node()
                                                                    .at(pointer)
                                                                    .asText())));
                    assertThat(values).as("%s of %s", pointer, key).isEqualTo(expected);
                });
    }
}
