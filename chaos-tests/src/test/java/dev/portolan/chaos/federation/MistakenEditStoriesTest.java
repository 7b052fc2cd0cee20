package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/** Tests what runs between an operator's mistake and its repair. */
final class MistakenEditStoriesTest {
    private static final Act WATCH = new Act.Wait(45);
    private static final ResourceKey ALPHA = MemberCluster.key(new ClusterName("alpha"));
    private static final Act OVERRIDE =
            new Act.Create(
                    Document.parse(
                            """
                            {"apiVersion": "portolan.dev/v1alpha1", "kind": "OverridePolicy", "metadata": {"name": "web", "namespace": "apps"},
                             "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}],
                              "overrides": [{"name": "live", "clusters": {"labelSelector": {"matchLabels": {"tier": "production"}}},
                                "env": [{"name": "MODE", "value": "live"}]}]}}
                            """));

    private VirtualFederation federation;

    @BeforeEach
    void start(@TempDir Path directory) {
        federation = new VirtualFederation(1, directory);
    }

    @Test
    void aProtectedWorkloadFailsOverWithoutItsPolicy() {
        play(
                new Act.Apply("orders"),
                WATCH,
                new Act.Delete(Manifests.policy("orders")),
                new Act.ChangeLeader(5),
                new Act.Outage("alpha", VirtualMember.Fault.POWER_OFF, 300),
                new Act.Wait(120));
        assertThat(podsOutsideAlpha("orders")).isOne();
    }

    @Test
    @Tag("long")
    void itsPodFollowsTheVolumesIfThePrimaryIsUnjoined() {
        play(new Act.Apply("orders"), WATCH, new Act.Delete(Manifests.policy("orders")), WATCH);
        assertThat(podsOutsideAlpha("orders")).isZero();
        play(new Act.Delete(ALPHA), new Act.Wait(180));
        assertThat(podsOutsideAlpha("orders")).isOne();
    }

    @Test
    void aDeselectedWorkloadIsDrainedWithItsOverrides() {
        play(
                new Act.Apply("web"),
                OVERRIDE,
                WATCH,
                new Act.Delete(Manifests.policy("web")),
                Act.drain("alpha"),
                WATCH);
        assertThat(podsOutsideAlpha("web")).isEqualTo(3);
        assertThat(overriddenCopies()).isEqualTo(2);
    }

    @Test
    void overridesWaitForTheNextEditOfTheLabels() {
        play(
                new Act.Apply("web"),
                OVERRIDE,
                WATCH,
                new Act.Edit(ALPHA, "/metadata/labels/tier", "null"),
                new Act.Wait(7));
        assertThat(overriddenCopies()).isEqualTo(3);
        play(new Act.Wait(5));
        assertThat(overriddenCopies()).isEqualTo(2);
    }

    @Test
    void nobodyEditsADecisionOrTheRecordOfALease() {
        var placement =
                new ResourceKey(
                        ResourceType.PLACEMENTS,
                        Manifests.PROTECTED.namespace(),
                        "orders-statefulset");
        ResourceKey lease = VolumeGroup.leaseKey(GroupName.parse("shop/orders/data"));
        play(new Act.Apply("orders"), WATCH);

        federation.operator.patchSpec(placement, "replicas", 7);
        federation.operator.patchSpec(lease, "holderIdentity", "Nobody");

        assertThat(Manifests.replicasOf(federation.operator.get(placement).orElseThrow())).isOne();
        assertThat(federation.operator.get(lease).orElseThrow().text("spec", "holderIdentity"))
                .isEqualTo("alpha");
    }

    private long overriddenCopies() {
        return federation.members.stream()
                .flatMap(member -> member.get(Manifests.workload("web")).stream())
                .filter(copy -> copy.content().at("spec").findValue("env") != null)
                .count();
    }

    private long podsOutsideAlpha(String application) {
        return LossChecks.runningPods(federation.members.subList(1, 3), application);
    }

    private void play(Act... acts) {
        List.of(acts).forEach(federation::play);
    }
}
