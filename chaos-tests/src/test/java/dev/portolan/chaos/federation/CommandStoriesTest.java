package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.RecoveryOperation;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Shows that the commands and the optional applications take effect in the simulation. */
@Tag("long")
final class CommandStoriesTest {
    private static final Act WATCH = new Act.Wait(45);

    private VirtualFederation federation;

    @BeforeEach
    void start(@TempDir Path directory) {
        federation = new VirtualFederation(1, directory);
    }

    @AfterEach
    void converge() {
        new Convergence(federation).check(List.of());
    }

    @Test
    void aRolloutWaitsForItsApprovalAndABrokenOneRollsBack() {
        federation.play(
                new Act.Apply("site"), new Act.Wait(125), Act.setImage("site", "busybox:2"), WATCH);
        assertThat(status(Manifests.ROLLOUT, "currentWave")).isEqualTo("production");
        federation.play(new Act.ApproveWave(), WATCH, Act.setImage("site", "missing:1"), WATCH);
        assertThat(status(Manifests.ROLLOUT, "phase")).isEqualTo("RolledBack");
    }

    @Test
    void anAutoscalerScalesAndAJobCompletes() {
        federation.play(new Act.Apply("burst"), new Act.Apply("report"), new Act.Wait(125));
        assertThat(LossChecks.runningPods(federation.members, "burst")).isEqualTo(3);
        federation.play(
                new Act.Edit(
                        Manifests.AUTOSCALER,
                        "/spec/metrics/0/resource/target/averageUtilization",
                        "90"),
                WATCH);
        assertThat(LossChecks.runningPods(federation.members, "burst")).isEqualTo(1);
    }

    @Test
    void aDrillAndARestoreSucceed() {
        federation.play(
                new Act.Apply("orders"),
                new Act.Wait(125),
                new Act.Recover(RecoveryOperation.Type.Drill, ""),
                WATCH,
                new Act.Recover(RecoveryOperation.Type.Restore, ""),
                WATCH);
        assertThat(federation.operator.list(ResourceType.RECOVERY_OPERATIONS))
                .hasSize(2)
                .allSatisfy(operation ->
                        assertThat(status(operation.key(), "phase"))
                                .as(status(operation.key(), "message"))
                                .isEqualTo("Succeeded"));
    }

    @Test
    void aDrillThatTheBackupLacksEnds() {
        federation.play(
                new Act.Apply("orders"),
                new Act.Wait(125),
                new Act.BackUp(),
                new Act.Recover(RecoveryOperation.Type.Drill, ""),
                new Act.Wait(3),
                new Act.Restore(0));
        assertThat(federation.members)
                .flatMap(member -> member.list(ResourceType.VOLUME_DRILLS))
                .hasSize(1);
    }

    @Test
    void aDeletedClaimIsFilledAgain() {
        federation.play(
                new Act.Apply("orders"), WATCH, new Act.DeleteProtectedClaim("alpha"), WATCH);
        assertThat(
                        federation
                                .operator
                                .get(Manifests.PROTECTED)
                                .orElseThrow()
                                .text("status", "lastRecovery", "type"))
                .isEqualTo("Restore");
    }

    @Test
    void aClaimThatIsDeletedBeforeARestoreHasEndedIsFilledAgain() {
        federation.play(
                new Act.Apply("orders"),
                WATCH,
                new Act.Outage("beta", VirtualMember.Fault.POWER_OFF, 120),
                new Act.Outage("gamma", VirtualMember.Fault.POWER_OFF, 120),
                new Act.Recover(RecoveryOperation.Type.Restore, ""),
                new Act.Wait(80));
        ResourceKey restore =
                federation.operator.list(ResourceType.RECOVERY_OPERATIONS).getFirst().key();
        assertThat(status(restore, "message")).contains("waiting until a replica holds");

        federation.play(new Act.DeleteProtectedClaim("alpha"), WATCH);

        assertThat(status(restore, "phase")).isEqualTo("Failed");
    }

    @Test
    void snapshotsOutlastTheirNamespaceUntilTheyArePurged() {
        federation.play(
                new Act.Apply("orders"),
                WATCH,
                Act.scale("orders", 2),
                WATCH,
                new Act.Delete(ResourceKey.of(ResourceType.NAMESPACES, "shop")),
                WATCH);
        assertThat(federation.operator.list(ResourceType.RETAINED_COPIES)).hasSize(6);
        federation.play(new Act.PurgeRetainedCopies(), WATCH);
        assertThat(federation.operator.list(ResourceType.RETAINED_COPIES)).isEmpty();
        federation.play(new Act.Apply("orders"));
    }

    @Test
    void aRestoreOfADeletedProtectionWaitsUntilItIsDeletedAgain() {
        federation.play(
                new Act.Apply("orders"),
                WATCH,
                new Act.BackUp(),
                new Act.Delete(Manifests.PROTECTED),
                WATCH,
                new Act.Restore(0),
                new Act.Resume());

        assertThat(federation.leader().control().isStale()).isTrue();
    }

    @Test
    void aForcedUnjoinLeavesTheClaims() {
        federation.play(
                new Act.Apply("queue"),
                WATCH,
                new Act.Unjoin("alpha", Act.Unjoin.Mode.FORCE),
                WATCH);
        assertThat(federation.member("alpha").list(ResourceType.PODS)).isEmpty();
        assertThat(federation.member("alpha").list(ResourceType.VOLUME_CLAIMS)).hasSize(1);
    }

    private String status(ResourceKey key, String field) {
        return federation.operator.get(key).orElseThrow().text("status", field);
    }

    @Test
    void aDrillStartsNothingWhereTheWorkloadMayNotRun(@TempDir Path own) {
        var cordoned = new VirtualFederation(1, own);
        cordoned.play(new Act.Apply("orders"), new Act.Wait(60));
        String replica =
                cordoned.operator
                        .get(Manifests.PROTECTED)
                        .orElseThrow()
                        .node()
                        .at("/status/replicas/0/member")
                        .asText();
        Manifests.MEMBERS.stream().skip(1).forEach(member -> cordoned.play(Act.cordon(member)));
        cordoned.play(
                new Act.Wait(15),
                new Act.Recover(RecoveryOperation.Type.Drill, replica),
                new Act.Wait(15));

        assertThat(cordoned.leader().list(ResourceType.RECOVERY_OPERATIONS, Namespace.NONE))
                .map(drill -> drill.content().text("status", "message"))
                .singleElement()
                .asString()
                .contains("may not run in " + replica);
        assertThat(cordoned.member(replica).list(ResourceType.VOLUME_DRILLS)).isEmpty();
    }
}
