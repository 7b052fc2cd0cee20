package dev.portolan.propagation.copies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.FederationUid;
import dev.portolan.members.InventoryOptions;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.informer.WatchFailure;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberFacts;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Set;

class MemberInventoryPlanTest {
    @ParameterizedTest
    @CsvSource({
        "'', ClusterPropertiesUnavailable",
        "argocd, ClusterPropertiesUnavailable ClusterProfilesNotCopied",
        "../secrets, ClusterPropertiesUnavailable ClusterProfilesNotCopied"
    })
    void aMemberWithoutTheKindsGetsHintsAndNoWrites(String copyTarget, String reasons) {
        var facts =
                new MemberFacts(
                        Set.of(),
                        Map.of(
                                ResourceType.CLUSTER_PROPERTIES,
                                WatchFailure.refused("forbidden"),
                                ResourceType.CLUSTER_PROFILES,
                                WatchFailure.refused("not served")),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of());
        Document member =
                Document.parse(
                        """
                        {"metadata": {"name": "fra", "annotations": {"portolan.dev/cluster-profiles": "%s"}},
                         "spec": {"endpoint": "https://fra:6443"}}
                        """
                                .formatted(copyTarget));

        var plan =
                MemberInventoryPlan.of(
                        new MemberInventoryPlan.Input(
                                member,
                                ApiCatalog.EMPTY,
                                facts,
                                List.of(),
                                List.of(),
                                InventoryOptions.DEFAULTS,
                                new FederationUid("ours")));

        assertThat(plan.objects()).isEmpty();
        assertThat(plan.warnings())
                .extracting(MemberInventoryPlan.Warning::reason)
                .containsExactlyInAnyOrder(reasons.split(" "));
    }
}
