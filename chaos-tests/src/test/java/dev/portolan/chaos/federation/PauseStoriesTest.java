package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.chaos.federation.Act.Apply;
import dev.portolan.chaos.federation.Act.BackUp;
import dev.portolan.chaos.federation.Act.Delete;
import dev.portolan.chaos.federation.Act.Edit;
import dev.portolan.chaos.federation.Act.Outage;
import dev.portolan.chaos.federation.Act.Recover;
import dev.portolan.chaos.federation.Act.Restore;
import dev.portolan.chaos.federation.Act.Resume;
import dev.portolan.chaos.federation.Act.Wait;
import dev.portolan.chaos.federation.VirtualMember.Fault;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.ControlState.Blocker.Reason;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Stories of a paused or stale control cluster. The protected application starts in alpha. */
final class PauseStoriesTest {
    private static final Act WATCH = new Wait(45);
    private static final ResourceKey SLICE =
            new ResourceKey(
                    ResourceType.ENDPOINT_SLICES, Manifests.APPS, "portolan-import-web.gamma");

    private VirtualFederation federation;
    private VirtualMember alpha;
    private VirtualMember beta;
    private VirtualMember gamma;

    @BeforeEach
    void start(@TempDir Path directory) {
        federation = new VirtualFederation(1, directory);
        alpha = federation.members.get(0);
        beta = federation.members.get(1);
        gamma = federation.members.get(2);
    }

    @Test
    void aRemovedReplicaMayHaveTakenOver() {
        federation.play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Outage("alpha", Fault.ISOLATED, 70),
                new Outage("beta", Fault.ISOLATED, 70),
                new Recover(RecoveryOperation.Type.Failover, "gamma"),
                new Wait(60));
        assertThat(protection().primary()).as(protection().reason()).contains(gamma.name);

        federation.play(
                new Outage("gamma", Fault.POWER_OFF, 600),
                new Restore(0),
                new Delete(MemberCluster.key(gamma.name)),
                new Wait(90));

        assertThat(control().blockers())
                .contains(
                        new Blocker(gamma.name, Reason.NotJoined, ""),
                        new Blocker(gamma.name, Reason.PrimaryUnconfirmed, "shop/orders"));
    }

    @Test
    void anUnknownBackupLocationOrMemberBlocksTheResume() {
        federation.play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Act.Join("delta", "aws", List.of(4)),
                new Wait(20),
                new Restore(0));
        alpha.update(
                volumeGroup(alpha),
                root ->
                        root.withObject("/spec/backup")
                                .put("credentials", "digest")
                                .putObject("rule")
                                .put("location", "offsite")
                                .put("interval", "1h"));

        federation.play(WATCH);

        assertThat(control().blockers())
                .extracting(Blocker::reason)
                .contains(Reason.NotJoined, Reason.UnknownLocation);
    }

    @Test
    @Tag("long")
    void newProtectionWaitsForAnOverruledMember() {
        federation.play(
                new BackUp(),
                new Outage("beta", Fault.CUT_FROM_CONTROL, 100),
                new Outage("gamma", Fault.CUT_FROM_CONTROL, 100),
                WATCH,
                new Apply("orders"),
                WATCH);
        assertThat(federation.agents.writers()).containsExactly(alpha.name);
        federation.play(new Outage("alpha", Fault.ISOLATED, 200), new Restore(0), WATCH);
        overrule(alpha);

        federation.play(new Apply("orders"), WATCH);
        assertThat(protection().reason()).contains("waiting for alpha");

        federation.play(new Wait(240));
        assertThat(federation.agents.writers()).containsExactly(alpha.name);
        assertThat(control().status().unheard()).isEmpty();
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({"Relocate, 0, Secondary", "Relocate, 1, Candidate", "Failover, 1, Candidate"})
    void aRestoreInTheMiddleOfAMoveNeedsNoOverruling(
            RecoveryOperation.Type type, int member, String role) {
        federation.play(new Apply("orders"), WATCH, new BackUp(), new Recover(type, "beta"));
        for (int step = 0;
                !volumeGroup(federation.members.get(member))
                        .content()
                        .text("spec", "role")
                        .equals(role);
                step++) {
            assertThat(step).isLessThan(1000);
            federation.advance(FederationClock.STEP);
        }

        federation.play(new Restore(0), new Resume());

        assertThat(control().isPaused()).isFalse();
        new Convergence(federation).check(List.of());
    }

    @Test
    void aForgedGrantMovesNothing() {
        federation.play(new Apply("orders"), WATCH, new BackUp(), new Restore(0));
        gamma.update(
                volumeGroup(gamma),
                root ->
                        root.withObject("/spec")
                                .put("epoch", 9)
                                .put("primary", "gamma")
                                .put("role", "Candidate"));
        federation.play(WATCH);
        assertThat(control().blockers())
                .contains(new Blocker(gamma.name, Reason.Unsigned, "shop/orders"));

        overrule(alpha, gamma);
        federation.play(new Wait(10));

        assertThat(protection().primary()).contains(alpha.name);
        assertThat(protection().reason()).contains("waiting for gamma");
    }

    @Test
    void aForgedLeaseNeitherLastsNorRaisesTheTerm() {
        federation.play(new BackUp(), new Restore(0));
        editLease(alpha, root -> root.withObject("/spec").put("leaseDurationSeconds", 1 << 30));
        editLease(
                beta,
                root ->
                        root.withObject("/metadata/annotations")
                                .put(ManagedMetadata.TERM, "9999999999"));
        federation.play(WATCH);
        assertThat(control().blockers()).extracting(Blocker::reason).containsOnly(Reason.NoLease);

        overrule(alpha, beta);

        assertThat(control().status().resumeTerm()).isLessThan(1L << 22);
    }

    @Test
    void aLeaseThatCannotBeRenewedProvesNothing() {
        admit(
                "validatingadmissionpolicies",
                "ValidatingAdmissionPolicy",
                """
                {"validations": [{"expression": "false"}], "matchConstraints": {"resourceRules":
                  [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["UPDATE"], "resources": ["leases"]}]}}
                """);
        admit(
                "validatingadmissionpolicybindings",
                "ValidatingAdmissionPolicyBinding",
                """
                {"policyName": "frozen", "validationActions": ["Deny"]}
                """);

        federation.play(new BackUp(), new Restore(0), WATCH);

        assertThat(control().blockers())
                .containsExactly(new Blocker(alpha.name, Reason.NoLease, ""));
    }

    @Test
    void aStaleControlClusterWithdrawsTheEndpointsOfALostMember() {
        exportAndBackUp();

        federation.play(new Restore(0), new Outage("gamma", Fault.POWER_OFF, 600), new Wait(60));

        assertThat(control().isStale()).isTrue();
        assertThat(alpha.get(SLICE).stream())
                .noneMatch(
                        found -> found.content().node().findValuesAsText("ready").contains("true"));
    }

    @Test
    void aRequestedPauseNeitherStopsNorFailsOverAProtectedWorkload() {
        federation.play(
                new Apply("orders"),
                WATCH,
                new Act.Pause(),
                new Edit(Manifests.workload("orders"), "/spec/replicas", "0"),
                new Wait(10));
        assertThat(LossChecks.runningPods(List.of(alpha), "orders")).isOne();

        federation.play(new Outage("alpha", Fault.POWER_OFF, 600), new Wait(100));
        assertThat(federation.agents.writers()).isEmpty();
        assertThat(protection().reason()).contains("is paused");

        federation.play(new Resume(), new Wait(60));
        assertThat(federation.agents.writers()).hasSize(1);
    }

    @Test
    void aStaleControlClusterDeliversNoEndpointsFromItsBackup() {
        exportAndBackUp();
        var backedUp = alpha.get(SLICE).orElseThrow().content().items("endpoints");
        federation.play(new Edit(Manifests.workload("web"), "/spec/replicas", "6"), WATCH);
        StoredObject current = alpha.get(SLICE).orElseThrow();
        assertThat(current.content().items("endpoints")).isNotEqualTo(backedUp);

        federation.play(
                new Outage("beta", Fault.CUT_FROM_CONTROL, 600),
                new Outage("gamma", Fault.CUT_FROM_CONTROL, 600),
                new Restore(0),
                new Wait(60));

        assertThat(alpha.get(SLICE)).contains(current);
    }

    @Test
    void theKeyIsASecretThatNobodyCanChange() {
        StoredObject key = federation.leader().state().get(FederationKey.SECRET).orElseThrow();

        federation.play(new Edit(key.key(), "/data/key", "\"AAAA\""), new Delete(key.key()));

        assertThat(federation.leader().state().get(key.key())).contains(key);
    }

    @Test
    void aSilentMemberInPullModeKeepsItsEndpoints() {
        exportAndBackUp();
        StoredObject current = alpha.get(SLICE).orElseThrow();
        ResourceKey member = MemberCluster.key(gamma.name);

        federation.play(
                new Outage("gamma", Fault.ISOLATED, 600),
                new Restore(0),
                new Edit(member, "/spec/mode", "\"Pull\""),
                new Wait(90));

        MemberCluster silent = MemberCluster.read(federation.operator.get(member).orElseThrow());
        assertThat(silent.spec().mode()).hasToString("Pull");
        assertThat(silent.lostSince()).isPresent();
        assertThat(alpha.get(SLICE)).contains(current);
    }

    @Test
    void aRestoredRemovalSparesTheEndpointsOfALaterExport() {
        exportAndBackUp();
        federation.play(
                new Outage("alpha", Fault.CUT_FROM_CONTROL, 15),
                new Delete(new ResourceKey(ResourceType.SERVICE_EXPORTS, Manifests.APPS, "web")),
                new Wait(10),
                new BackUp(),
                new Apply("web"),
                WATCH);
        StoredObject current = alpha.get(SLICE).orElseThrow();

        federation.play(new Restore(0), new Wait(60), new Act.Resume(), WATCH);

        assertThat(federation.leader().control().isPaused()).isFalse();
        assertThat(alpha.get(SLICE)).contains(current);
    }

    @Test
    void aRestoredDeletionSparesALaterProtection() {
        federation.play(
                new Apply("orders"),
                WATCH,
                new Outage("alpha", Fault.CUT_FROM_CONTROL, 5),
                new Delete(Manifests.PROTECTED),
                new BackUp());
        assertThat(federation.operator.get(Manifests.PROTECTED)).isPresent();
        federation.play(WATCH, new Apply("orders"), WATCH);
        String uid = volumeGroup(alpha).content().uid();

        federation.play(new Restore(0), WATCH, new Apply("orders"), new Act.Resume(), WATCH);

        assertThat(volumeGroup(alpha).content().uid()).isEqualTo(uid);
        assertThat(protection().phase()).as(protection().reason()).isEqualTo("Protected");
    }

    @Test
    void neitherAnEditNorARestoreAbandonsAGroup() {
        var addGroup =
                new Edit(
                        Manifests.PROTECTED,
                        "/spec/groups",
                        """
                        [{"name": "data"}, {"name": "logs"}]
                        """);
        federation.play(
                new Apply("orders"),
                WATCH,
                new BackUp(),
                new Edit(Manifests.PROTECTED, "/spec/groups/0/name", "\"daat\""));
        assertThat(
                        federation
                                .operator
                                .get(Manifests.PROTECTED)
                                .orElseThrow()
                                .at("spec", "groups")
                                .findValuesAsText("name"))
                .containsExactly("data");

        federation.play(addGroup, WATCH, new Restore(0), new Act.Resume());
        assertThat(federation.leader().control().isStale()).isTrue();

        federation.play(addGroup, new Act.Resume());
        assertThat(federation.leader().control().isPaused()).isFalse();
    }

    @Test
    void aSecondaryGetsItsSignatureBack() {
        federation.play(new Apply("orders"), WATCH);
        String signature = volumeGroup(gamma).content().text("spec", "signature");

        gamma.update(volumeGroup(gamma), root -> root.withObject("/spec").remove("signature"));
        federation.play(WATCH);

        assertThat(volumeGroup(gamma).content().text("spec", "signature"))
                .isNotEmpty()
                .isEqualTo(signature);
    }

    @Test
    @Tag("long")
    void anOverruledMemberCannotForgeAnEpoch() {
        federation.play(new BackUp(), new Apply("orders"), WATCH, new Restore(0));
        gamma.update(
                volumeGroup(gamma),
                root -> root.withObject("/spec").put("epoch", 9).put("primary", "gamma"));
        federation.play(WATCH);
        overrule(alpha, gamma);

        federation.play(new Apply("orders"), WATCH);

        assertThat(protection().epoch().value()).isLessThan(9);
        assertThat(protection().reason()).contains("waiting for gamma");
    }

    @Test
    void aPauseFailsNoRollout() {
        federation.play(
                new Apply("site"),
                WATCH,
                new Act.Pause(),
                Act.setImage("site", "busybox:2"),
                WATCH,
                new Resume(),
                new Wait(15));

        assertThat(
                        federation
                                .operator
                                .get(Manifests.ROLLOUT)
                                .orElseThrow()
                                .text("status", "currentWave"))
                .isEqualTo("production");
    }

    @Test
    void aVersionThatIsTakenOverRepeatsNoWave() {
        federation.play(
                new Apply("site"),
                WATCH,
                new BackUp(),
                Act.setImage("site", "busybox:2"),
                WATCH,
                new Act.ApproveWave(),
                WATCH);
        List<StoredObject> pods = gamma.list(ResourceType.PODS);

        federation.play(new Restore(0), new Act.TakeOver(), new Wait(5), new Resume(), WATCH);

        assertThat(control().isPaused()).isFalse();
        assertThat(gamma.list(ResourceType.PODS)).isEqualTo(pods);
    }

    @Test
    void anOutageAtTheTimeOfTheBackupEvictsNothing() {
        federation.play(
                new Apply("site"),
                WATCH,
                new Outage("gamma", Fault.ISOLATED, 90),
                new Wait(80),
                new BackUp(),
                new Wait(400));
        ResourceKey placement =
                new ResourceKey(ResourceType.PLACEMENTS, Manifests.APPS, "site-deployment");
        JsonNode before = federation.operator.get(placement).orElseThrow().at("spec", "clusters");

        federation.play(new Restore(0), new Wait(1));

        assertThat(federation.operator.get(placement).orElseThrow().at("spec", "clusters"))
                .isEqualTo(before);
    }

    @Test
    void aMemberThatHasNeverWorkedBlocksNoResume() {
        federation.play(new BackUp());
        Manifests.member("typo", 9).forEach(federation.operator::apply);
        federation.play(WATCH, new Restore(0), new Resume());

        assertThat(control().isPaused()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aTakeOverCountsNoReplicaTwice(boolean isRemoved) {
        federation.play(
                new Apply("web"),
                WATCH,
                new BackUp(),
                isRemoved
                        ? new Act.Delete(MemberCluster.key(beta.name))
                        : new Outage("beta", Fault.ISOLATED, 400),
                Act.setImage("web", "busybox:2"),
                new Wait(398));
        assertThat(LossChecks.runningPods(federation.members, "web")).isEqualTo(4);

        federation.play(new Restore(0), WATCH, new Act.TakeOver(), new Wait(5));

        assertThat(control().status().notTakenOver().get(Manifests.workload("web").toString()))
                .contains("beta that the last leader may have replaced");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aSupersededPrimaryWaitsForItsWitness(boolean isLost) {
        federation.play(
                new Apply("orders"),
                WATCH,
                new Act.Delete(MemberCluster.key(beta.name)),
                WATCH,
                new BackUp(),
                new Outage("alpha", Fault.CUT_FROM_CONTROL, 90),
                new Wait(1),
                new Recover(RecoveryOperation.Type.Failover, "gamma"),
                new Wait(80));
        assertThat(federation.agents.writers()).containsExactly(gamma.name);

        federation.play(new Restore(0), new Act.Delete(MemberCluster.key(gamma.name)), WATCH);
        overrule(alpha, gamma);
        federation.play(WATCH);
        assertThat(protection().reason()).contains("gamma may have taken over");

        if (isLost) {
            federation.agents.recordObsoleteVolume(gamma.name);
            federation.play(new Act.Delete(Manifests.PROTECTED), WATCH, new Apply("orders"));
        } else {
            federation.play(new Apply("gamma"));
        }
        federation.play(WATCH, WATCH);
        assertThat(federation.agents.writers())
                .as(protection().toString())
                .containsExactly(isLost ? alpha.name : gamma.name);
    }

    @Test
    void deletingTheMembersDoesNotHideTheirLeases() {
        federation.play(new BackUp(), new Restore(0), new Wait(5));
        federation.members.forEach(
                member -> federation.play(new Act.Delete(MemberCluster.key(member.name))));

        federation.play(new Resume());

        assertThat(control().isStale()).isTrue();
    }

    @Test
    @Tag("long")
    void aRestoreRepeatsNoDeletionOfData() {
        federation.play(
                new Apply("queue"),
                WATCH,
                new BackUp(),
                new Act.Delete(Manifests.workload("queue")),
                new BackUp(),
                WATCH,
                new Restore(1),
                new Resume(),
                WATCH);
        assertThat(LossChecks.runningPods(federation.members, "queue")).isEqualTo(2);

        federation.play(new Restore(0), new Resume(), WATCH);

        assertThat(control().isPaused()).isFalse();
        assertThat(LossChecks.runningPods(federation.members, "queue")).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void anUnnoticedRollbackFailsNothingOver() {
        federation.play(
                new Apply("orders"),
                WATCH,
                new Outage("beta", Fault.CUT_FROM_CONTROL, 120),
                new Wait(110),
                new BackUp(),
                new Outage("gamma", Fault.ISOLATED, 200),
                new Wait(120),
                new Recover(RecoveryOperation.Type.Failover, "beta"),
                new Wait(70));
        assertThat(federation.agents.writers()).containsExactly(beta.name);

        federation.play(
                new Outage("alpha", Fault.CUT_FROM_CONTROL, 200),
                new Outage("beta", Fault.CUT_FROM_CONTROL, 200),
                new Act.RollBackDisks(0),
                WATCH,
                new Recover(RecoveryOperation.Type.Failover, "gamma"),
                WATCH,
                WATCH);

        assertThat(protection().reason()).contains("neither it nor beta has answered");
    }

    @Test
    void thePreviewShowsTheEndOfADeletionThatBeginsWithAStop() {
        federation.play(
                new Apply("web"),
                WATCH,
                new BackUp(),
                new Apply("queue"),
                WATCH,
                new Restore(0),
                new Resume(),
                WATCH,
                new Act.Pause(),
                new Act.DeleteStrays("alpha", false));
        federation.operator.request("preview", true);
        federation.play(new Wait(5));

        String queue = Manifests.workload("queue").toString();
        assertThat(control().status().preview().orElseThrow().changes())
                .containsExactly(
                        new ControlState.Change(ControlState.Action.Delete, queue, alpha.name),
                        new ControlState.Change(ControlState.Action.LeaveAlone, queue, beta.name));
    }

    @Test
    @Tag("long")
    void aLoneMemberDoesNotProveThatItIsStillThePrimary() {
        federation.play(
                new Apply("orders"),
                WATCH,
                new Act.Delete(MemberCluster.key(beta.name)),
                new Act.Delete(MemberCluster.key(new ClusterName("gamma"))),
                WATCH,
                WATCH,
                new BackUp(),
                new Act.Delete(MemberCluster.key(alpha.name)),
                new Wait(5),
                new Apply("beta"),
                new Wait(90));
        assertThat(federation.agents.writers()).containsExactly(beta.name);

        federation.play(new Restore(0), WATCH, new Resume(), WATCH);

        assertThat(control().blockers()).extracting(Blocker::reason).contains(Reason.NoWitness);
        assertThat(federation.agents.writers()).doesNotContain(alpha.name);
    }

    @Test
    void thePreviewShowsThatADrainKeepsTheClaims() {
        federation.play(
                new Apply("queue"),
                new Act.Edit(
                        Manifests.policy("queue"), "/spec/volumeAffinity", "\"StartWithoutData\""),
                WATCH,
                new Act.Pause(),
                Act.drain("alpha"),
                WATCH);
        federation.operator.request("preview", true);
        federation.play(new Wait(5));

        assertThat(control().status().preview().orElseThrow().changes())
                .contains(
                        new ControlState.Change(
                                ControlState.Action.Stop,
                                Manifests.workload("queue").toString(),
                                alpha.name));
    }

    private void exportAndBackUp() {
        for (VirtualMember member : federation.members) {
            federation.play(
                    new Edit(MemberCluster.key(member.name), "/spec/podNetwork", "\"flat\""));
        }
        federation.play(new Apply("web"), WATCH, new BackUp());
        assertThat(alpha.get(SLICE)).isPresent();
    }

    private void overrule(VirtualMember... members) {
        federation.operator.request(
                "overrule", List.of(members).stream().map(member -> member.name).toList());
        federation.play(new Resume());
        assertThat(control().blockers()).isEmpty();
    }

    private void admit(String resource, String kind, String spec) {
        String version = "admissionregistration.k8s.io/v1";
        Document object =
                Document.parse("{\"spec\": " + spec + "}")
                        .edit(root ->
                                root.put("apiVersion", version)
                                        .put("kind", kind)
                                        .putObject("metadata")
                                        .put("name", "frozen"));
        URI path = URI.create("/apis/" + version + "/" + resource);
        assertThat(alpha.api.send("POST", path, "", "application/json", object.toJson()).code())
                .isEqualTo(201);
    }

    private static void editLease(VirtualMember member, Consumer<ObjectNode> edit) {
        member.list(ResourceType.LEASES).stream()
                .filter(lease -> lease.key().name().startsWith("portolan-leader"))
                .forEach(lease -> member.update(lease, edit));
    }

    private static StoredObject volumeGroup(VirtualMember member) {
        return member.list(ResourceType.VOLUME_GROUPS).getFirst();
    }

    private ControlState control() {
        return federation.leader().control();
    }

    private ProtectedApplication.Status protection() {
        return ProtectedApplication.read(federation.operator.get(Manifests.PROTECTED).orElseThrow())
                .status();
    }
}
