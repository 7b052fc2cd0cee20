package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.propagation.pause.CopyTemplate;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Stories of a divided Deployment that may stop one of its three replicas, and may not surge. */
final class UpdateStoriesTest {
    private static final ResourceKey WEB = Manifests.workload("web");
    private static final Act BREAK = Act.setImage("web", "missing:1");
    private static final Act REPAIR = Act.setImage("web", "busybox:2");

    private VirtualFederation federation;

    @BeforeEach
    void start(@TempDir Path directory) {
        federation = new VirtualFederation(1, directory);
        federation.play(
                new Act.Apply("web"),
                new Act.Edit(
                        WEB,
                        "/spec/strategy",
                        "{\"rollingUpdate\": {\"maxSurge\": 0, \"maxUnavailable\": 1}}"),
                new Act.Wait(30));
    }

    @Test
    void aBadVersionStopsOneReplicaAlsoUnderANewLeader() {
        assertThat(fewestRunning("web", BREAK, new Act.ChangeLeader(5), REPAIR)).isEqualTo(2);

        assertUpdated(WEB, federation.members);
    }

    @Test
    void aNewLeaderSendsAnEditBeforeItKnowsThePodsAndStopsNone() {
        electBeforeThePodsAreListed();

        assertThat(fewestRunning("web", BREAK)).isEqualTo(3);
        assertThat(federation.members)
                .allSatisfy(member -> assertThat(copy(WEB, member).toJson()).contains("missing:1"));
        assertThat(fewestRunning("web", REPAIR, new Act.Wait(1), new Act.Wait(1))).isEqualTo(2);
        assertUpdated(WEB, federation.members);
    }

    @Test
    void aNewLeaderScalesUpBeforeItKnowsThePodsAndDownAfterwards() {
        electBeforeThePodsAreListed();

        federation.play(Act.scale("web", 6), new Act.Wait(20));
        assertThat(fewestRunning("web", Act.scale("web", 3))).isEqualTo(6);
        federation.play(new Act.Wait(70));
        assertThat(LossChecks.runningPods(federation.members, "web")).isEqualTo(3);
    }

    @Test
    void aNewLeaderFailsOverBeforeItKnowsThePods() {
        federation.members.forEach(member -> member.hidePodsFor(Duration.ofHours(1)));
        federation.play(
                new Act.ChangeLeader(1),
                new Act.Outage("alpha", VirtualMember.Fault.POWER_OFF, 900),
                new Act.Wait(420));

        assertThat(LossChecks.runningPods(federation.members.subList(1, 3), "web")).isEqualTo(3);
    }

    @Test
    void membersWhosePodsAreUnknownShareOneAllowance() {
        federation.play(new Act.Edit(WEB, "/spec/strategy/rollingUpdate/maxUnavailable", "4"));
        for (VirtualMember member : federation.members) {
            member.put(
                    new ResourceKey(ResourceType.AUTOSCALERS, WEB.namespace(), "local"),
                    root ->
                            root.withObject("/spec/scaleTargetRef")
                                    .put("apiVersion", "apps/v1")
                                    .put("kind", "Deployment")
                                    .put("name", "web"));
            federation.play(new Act.Wait(5));
            member.put(
                    WEB,
                    root ->
                            root.setAll(
                                    copy(WEB, member)
                                            .edit(live ->
                                                    live.withObject("/spec").put("replicas", 6))
                                            .mutableCopy()));
        }
        federation.play(new Act.Wait(30));
        assertThat(LossChecks.runningPods(federation.members, "web")).isEqualTo(18);
        electBeforeThePodsAreListed();

        assertThat(fewestRunning("web", BREAK)).isGreaterThanOrEqualTo(14);
    }

    private void electBeforeThePodsAreListed() {
        federation.members.forEach(member -> member.hidePodsFor(Duration.ofSeconds(100)));
        federation.play(new Act.ChangeLeader(1), new Act.Wait(5));
    }

    @Test
    void aLostMemberThatHasTheTurnBlocksNoUpdate() {
        federation.play(BREAK, new Act.Wait(15));
        Map<Boolean, List<VirtualMember>> waiting =
                federation.members.stream()
                        .collect(
                                Collectors.partitioningBy(
                                        member -> UpdateLimits.holdsBack(copy(WEB, member))));
        assertThat(waiting.get(false)).hasSize(1);

        federation.play(
                new Act.Outage(
                        waiting.get(false).getFirst().name.value(),
                        VirtualMember.Fault.POWER_OFF,
                        600),
                REPAIR,
                new Act.Wait(90));

        assertUpdated(WEB, waiting.get(true));
    }

    @Test
    void aSuspendedMemberBlocksNoUpdate() {
        ResourceKey queue = Manifests.workload("queue");
        federation.play(new Act.Apply("queue"), new Act.Wait(20));
        VirtualMember first = federation.members.get(0);
        VirtualMember last = federation.members.get(1);
        assertThat(StatefulSetOrdinals.start(copy(queue, last))).isOne();

        federation.play(
                new Act.Edit(MemberCluster.key(last.name), "/spec/suspend", "true"),
                Act.setImage("queue", "busybox:2"),
                new Act.Wait(20));

        assertUpdated(queue, List.of(first));
    }

    @Test
    void aTakeOverLeavesTheLimitsOut() {
        federation.play(BREAK, new Act.Wait(15));

        for (VirtualMember member : federation.members) {
            MemberCluster cluster =
                    MemberCluster.read(
                            federation.operator.get(MemberCluster.key(member.name)).orElseThrow());
            assertThat(
                            CopyTemplate.of(
                                            copy(WEB, member),
                                            cluster,
                                            Optional.empty(),
                                            Optional.empty())
                                    .toJson())
                    .contains("missing:1")
                    .doesNotContain("paused");
        }
    }

    @Test
    void aStatefulSetStopsOnePodAtATime() {
        federation.play(new Act.Apply("queue"), Act.scale("queue", 5), new Act.Wait(45));

        assertThat(fewestRunning("queue", Act.setImage("queue", "busybox:2"))).isEqualTo(4);

        ResourceKey queue = Manifests.workload("queue");
        assertUpdated(
                queue,
                federation.members.stream()
                        .filter(member -> member.get(queue).isPresent())
                        .toList());
    }

    /** Plays each act, and then counts the pods every second for a while. */
    private long fewestRunning(String application, Act... acts) {
        long fewest = Long.MAX_VALUE;
        for (Act act : acts) {
            federation.play(act);
            for (int second = 0; second < 40; second++) {
                federation.play(new Act.Wait(1));
                fewest = Math.min(fewest, LossChecks.runningPods(federation.members, application));
            }
        }
        return fewest;
    }

    private static void assertUpdated(ResourceKey workload, List<VirtualMember> members) {
        assertThat(members)
                .isNotEmpty()
                .map(member -> copy(workload, member))
                .allSatisfy(copy -> {
                    assertThat(copy.at("spec").findValuesAsText("image"))
                            .containsExactly("busybox:2");
                    assertThat(List.of("updatedReplicas", "readyReplicas"))
                            .map(count -> copy.at("status", count).asInt())
                            .containsOnly(Manifests.replicasOf(copy));
                    assertThat(UpdateLimits.recordedOn(copy)).isEmpty();
                });
    }

    private static Document copy(ResourceKey workload, VirtualMember member) {
        return member.get(workload).orElseThrow().content();
    }
}
