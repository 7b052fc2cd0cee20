package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.federation.Act.Apply;
import dev.portolan.chaos.federation.Act.BackUp;
import dev.portolan.chaos.federation.Act.Delete;
import dev.portolan.chaos.federation.Act.Edit;
import dev.portolan.chaos.federation.Act.Recover;
import dev.portolan.chaos.federation.Act.Rehearse;
import dev.portolan.chaos.federation.Act.Restore;
import dev.portolan.chaos.federation.Act.UnlabelMembers;
import dev.portolan.chaos.federation.Act.Wait;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.RecoveryOperation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/**
 * Short stories that tempt the federation to lose data or to stop pods. The invariants are their
 * assertions.
 */
final class ScriptedStoriesTest {
    /** Outlasts the consent that the acts before it have given. */
    private static final Act SETTLE = new Wait(125);

    private static final Act WATCH = new Wait(45);

    @TempDir private Path directory;

    @Test
    @Tag("long")
    void everyApplicationStarts() {
        play(Manifests.APPLICATIONS.stream().map(Apply::new).toArray(Act[]::new));
    }

    @Test
    void aRestoreKeepsANewerClaimAndItsPod() {
        play(new BackUp(), new Apply("files"), SETTLE, new Restore(0), WATCH);
    }

    @Test
    void aRestoreIsNoScaleDown() {
        play(
                new Apply("queue"),
                WATCH,
                new BackUp(),
                new Edit(Manifests.workload("queue"), "/spec/replicas", "5"),
                WATCH,
                new Restore(0),
                WATCH);
    }

    @Test
    @Tag("long")
    void aRehearsalWritesNothingToTheMembers() {
        play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Apply("files"),
                WATCH,
                new Rehearse(0, 60));
    }

    @Test
    void anUnnoticedRollbackIsNoScaleDown() {
        ResourceKey queue = Manifests.workload("queue");
        play(
                new Apply("queue"),
                new Wait(25),
                new BackUp(),
                new Edit(queue, "/spec/replicas", "5"),
                new Wait(4),
                new Act.RollBackDisks(0),
                WATCH,
                new Edit(queue, "/spec/minReadySeconds", "1"));
    }

    @Tag("long")
    @Test
    void theNewestBackupWorksAfterAnOlderOne() {
        play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Wait(400),
                new BackUp(),
                new Restore(1),
                new Act.Resume(),
                new Wait(300),
                new Restore(0),
                new Act.Resume(),
                new Recover(RecoveryOperation.Type.Failover, "beta"));
    }

    @Test
    void aRestoreDoesNotUndoAFailover() {
        play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Recover(RecoveryOperation.Type.Failover, "beta"),
                SETTLE,
                new Restore(0),
                SETTLE);
    }

    @Tag("long")
    @Test
    void aResumeDoesNotReturnToAFencedPrimary() {
        play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Delete(new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "alpha")),
                new Delete(MemberCluster.key(new ClusterName("beta"))),
                new Recover(RecoveryOperation.Type.Failover, "gamma"),
                SETTLE,
                new Restore(0),
                WATCH,
                new Delete(MemberCluster.key(new ClusterName("gamma"))),
                new Act.Resume(),
                WATCH);
    }

    @Test
    void podsOutliveTheirPolicy() {
        play(new Apply("web"), SETTLE, new Delete(Manifests.policy("web")), WATCH);
    }

    @Test
    @Tag("long")
    void podsOutliveAMistypedSelector() {
        play(
                new Apply("web"),
                SETTLE,
                new Edit(
                        Manifests.policy("web"),
                        "/spec/resourceSelectors/0/kind",
                        "\"Deploymnet\""),
                WATCH);
    }

    @Test
    void unlabellingAllMembersStopsNothing() {
        play(new Apply("cache"), SETTLE, new UnlabelMembers(), WATCH);
    }

    @Tag("long")
    @Test
    void aFailoverWaitsForTheLeaseOfAnIsolatedPrimary() {
        play(
                new Apply("orders"),
                WATCH,
                new Act.Outage("alpha", VirtualMember.Fault.ISOLATED, 90),
                new Recover(RecoveryOperation.Type.Failover, "beta"));
    }

    @Tag("long")
    @Test
    void aDrainLeavesNoGap() {
        play(new Apply("web"), SETTLE, Act.drain("alpha"), WATCH);
    }

    @Tag("long")
    @Test
    void aDeletionReachesAMemberThatWasDown() {
        play(
                new Apply("web"),
                WATCH,
                new Act.Outage("alpha", VirtualMember.Fault.POWER_OFF, 120),
                new Delete(Manifests.workload("web")),
                new Act.ChangeLeader(5));
    }

    @Test
    void aMoveThatTurnsBackLeavesNoGap() {
        var federation = new VirtualFederation(1, directory);
        federation.play(
                new Apply("web"),
                SETTLE,
                new Edit(
                        Manifests.policy("web"),
                        "/spec/clusterAffinity",
                        "{\"exclude\": [\"beta\"]}"));
        while (federation.member("beta").get(Manifests.workload("web")).isPresent()) {
            federation.advance(FederationClock.STEP);
        }

        federation.play(new Apply("web"), WATCH);

        new Convergence(federation).check(List.of());
    }

    @Tag("long")
    @Test
    void aFinishedJobThatTheBackupLacksIsAStrayAtOnce() {
        play(
                new Apply("report"),
                WATCH,
                new BackUp(),
                new Act.Recreate(ResourceType.JOBS),
                WATCH,
                new Restore(0),
                new Act.Resume(),
                SETTLE,
                new Delete(Manifests.workload("report")));
    }

    @Test
    void aMemberThatIsAppliedAgainKeepsItsPods() {
        var federation = new VirtualFederation(1, directory);
        federation.play(new Apply("web"), new Apply("queue"), WATCH);
        VirtualMember alpha = federation.member("alpha");
        List<StoredObject> pods = alpha.list(ResourceType.PODS);

        federation.play(new Delete(MemberCluster.key(alpha.name)), new Apply("alpha"), WATCH);

        assertThat(alpha.list(ResourceType.PODS)).hasSize(2).isEqualTo(pods);
    }

    @Test
    void aDeletionWaitsForTheEndOfAMembersSuspension() {
        play(
                new Apply("web"),
                new Act.Edit(
                        ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "beta"),
                        "/spec/suspend",
                        "true"),
                new Delete(ResourceKey.of(ResourceType.NAMESPACES, "apps")),
                new Act.Wait(130));
    }

    private void play(Act... acts) {
        assertThat(Story.of(1, directory, List.of(acts)).violation()).isEmpty();
    }
}
