package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Stories of a member whose agent counts its pods, or has stopped doing so. */
final class SummaryStoriesTest {
    private static final ResourceKey JOB =
            new ResourceKey(ResourceType.JOBS, Manifests.APPS, "once");

    private VirtualFederation federation;
    private VirtualMember alpha;

    @BeforeEach
    void start(@TempDir Path directory) {
        federation = new VirtualFederation(1, directory);
        alpha = federation.member("alpha");
        federation.play(new Act.Apply("web"), new Act.Wait(20));
    }

    @Test
    void aNewLeaderNeedsNoListOfPods() {
        alpha.podListTime = Duration.ofHours(1);

        federation.play(
                new Act.ChangeLeader(1), new Act.Wait(20), Act.scale("web", 0), new Act.Wait(10));

        assertThat(alpha.list(ResourceType.PODS)).isEmpty();
        assertThat(summaryCondition("alpha")).map(Condition::reason).contains("AgentCounts");
        assertThat(summaryCondition("gamma")).isEmpty();
    }

    @Test
    void aStaleSummaryMovesNothingAndTheLeaderTakesOver() {
        List<String> before = podUids();

        alpha.publishesSummary = false;
        federation.play(new Act.Wait(600));
        assertThat(summaryCondition("alpha").orElseThrow())
                .returns("SummaryStale", Condition::reason)
                .satisfies(condition -> assertThat(condition.message()).contains("itself"));

        alpha.publishesSummary = true;
        federation.play(new Act.Wait(15));
        assertThat(summaryCondition("alpha")).map(Condition::reason).contains("AgentCounts");
        assertThat(podUids()).isEqualTo(before);
    }

    @Test
    void aLateSummaryIsNoProofThatAJobHasStopped() {
        alpha.publishesSummary = false;
        startJob("alpha");
        assertThat(alpha.get(JOB)).isPresent();

        federation.play(new Act.Delete(JOB));
        startJob("beta");
        federation.play(new Act.Wait(10));
        assertThat(alpha.get(JOB)).isEmpty();
        assertThat(federation.member("beta").get(JOB)).isEmpty();

        alpha.publishesSummary = true;
        federation.play(new Act.Wait(12));
        assertThat(federation.member("beta").get(JOB)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"alpha, false", "gamma, false", "gamma, true"})
    void aJobWaitsForItsPredecessorInAMemberThatIsNowExcluded(String name, boolean hasFinalizer) {
        VirtualMember former = federation.member(name);
        startJob(name);
        federation.play(new Act.Wait(20));
        ResourceKey pod =
                former.list(ResourceType.PODS).stream()
                        .map(StoredObject::key)
                        .filter(key -> key.name().startsWith(JOB.name()))
                        .findFirst()
                        .orElseThrow();
        former.put(pod, root -> root.withArray("/metadata/finalizers").add("example.com/slow"));

        if (hasFinalizer) {
            federation.play(new Act.Edit(JOB, "/metadata/finalizers", "[\"example.com/hold\"]"));
        }
        federation.play(new Act.Delete(JOB), new Act.Wait(5));
        if (hasFinalizer) {
            federation.play(new Act.Edit(JOB, "/metadata/finalizers", "[]"));
        }
        federation.play(new Act.Wait(300), new Act.ChangeLeader(1), new Act.Wait(300));
        startJob("beta");
        federation.play(new Act.Wait(60));
        assertThat(federation.member("beta").get(JOB)).isEmpty();

        former.put(pod, root -> root.withObject("/metadata").remove("finalizers"));
        federation.play(new Act.Wait(180));
        assertThat(federation.member("beta").get(JOB)).isPresent();
        assertThat(federation.leader().list(ResourceType.REMOVALS, Namespace.NONE)).isEmpty();
    }

    private void startJob(String member) {
        apply(
                """
                {apiVersion: portolan.dev/v1alpha1, kind: PlacementPolicy, metadata: {namespace: apps, name: once},
                 spec: {resourceSelectors: [{apiVersion: batch/v1, kind: Job, name: once}], clusterAffinity: {clusterNames: [%s]}}}
                """
                        .formatted(member));
        apply(
                """
                {apiVersion: batch/v1, kind: Job, metadata: {namespace: apps, name: once},
                 spec: {template: {metadata: {annotations: {simulator.portolan.dev/run-ms: "3600000"}},
                 spec: {restartPolicy: Never, containers: [{name: main, image: "busybox:1", command: [sleep, "3600"]}]}}}}
                """);
    }

    private void apply(String yaml) {
        KubectlApply.read("story", "---\n" + yaml).forEach(federation.operator::apply);
        federation.play(new Act.Wait(2));
    }

    private List<String> podUids() {
        return federation.members.stream()
                .flatMap(member -> member.list(ResourceType.PODS).stream())
                .map(StoredObject::content)
                .map(pod -> pod.uid())
                .toList();
    }

    private Optional<Condition> summaryCondition(String member) {
        return MemberCluster.read(
                        federation
                                .operator
                                .get(MemberCluster.key(federation.member(member).name))
                                .orElseThrow())
                .condition(MemberCluster.SUMMARY_ACCEPTED);
    }
}
