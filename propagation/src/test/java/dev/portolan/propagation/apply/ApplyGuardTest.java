package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Optional;

/**
 * Tests when an apply may overwrite an object that exists in a member. An object of another
 * federation (another control cluster), or of none, is adopted only with consent by annotation.
 * Namespaces are shared with the member's users, so Portolan may add values to them, but needs
 * consent to replace one.
 */
class ApplyGuardTest {
    private static final FederationUid OTHER_FEDERATION = new FederationUid("lost");

    @Test
    void forcesSharedObjectOnlyWithAdoptionAnnotation() {
        Document shop = json("{'metadata': {'name': 'shop'}}");
        Document adoptable = json("{'metadata': {'annotations': {'portolan.dev/adopt': 'true'}}}");
        ApplyGuard guard = guard(ResourceType.NAMESPACES, shop, true);
        assertThat(guard.mayForce(stamped(shop, FEDERATION, 1))).isFalse();
        assertThat(guard.mayForce(adoptable)).isTrue();
        assertThat(guard.mayForce(TemplateSanitizer.sanitize(adoptable))).isFalse();
        assertThat(guard(ResourceType.CONFIG_MAPS, configMap("a"), false).mayForce(configMap("a")))
                .isTrue();
    }

    @Test
    void revisionsFenceOnlyWithinAFederation() {
        ApplyGuard guard = guard(ResourceType.CONFIG_MAPS, configMap("a"), true);
        assertThat(guard.reasonToRefuse(stamped(configMap("a"), FEDERATION, 1812)))
                .contains("the member has revision 1812, which is newer than 35");
        assertThat(guard.reasonToRefuse(stamped(configMap("a"), OTHER_FEDERATION, 1812))).isEmpty();
    }

    @Test
    void adoptionNeedsTheAnnotationAndSparesUnmanagedObjects() {
        assertThat(
                        guard(ResourceType.CONFIG_MAPS, configMap("a"), false)
                                .reasonToRefuse(stamped(configMap("a"), OTHER_FEDERATION, 1)))
                .isPresent();
        assertThat(
                        guard(ResourceType.CONFIG_MAPS, configMap("a"), true)
                                .reasonToRefuse(configMap("a")))
                .isPresent();
    }

    @Test
    void adoptsAnObjectWithTheMembersLabelUnlessAnotherFederationHasIt() {
        ApplyGuard guard = guard(ResourceType.CONFIG_MAPS, configMap("a"), false);
        Document labelled = json("{'metadata': {'labels': {'tool/managed': 'true'}}}");
        assertThat(guard.reasonToRefuse(labelled)).isEmpty();
        assertThat(guard.reasonToRefuse(stamped(labelled, OTHER_FEDERATION, 1))).isPresent();
        assertThat(
                        guard.reasonToRefuse(
                                json("{'metadata': {'labels': {'tool/managed': 'false'}}}")))
                .isPresent();
    }

    @Test
    void addsLabelsToExistingNamespaceButRejectsConflicts() {
        ApplyGuard guard =
                guard(
                        ResourceType.NAMESPACES,
                        json("{'metadata': {'labels': {'enforce': 'privileged'}}}"),
                        false);
        assertThat(guard.reasonToRefuse(json("{'metadata': {'labels': {'team': 'a'}}}"))).isEmpty();
        assertThat(
                        guard.reasonToRefuse(
                                        json("{'metadata': {'labels': {'enforce': 'restricted'}}}"))
                                .orElseThrow())
                .contains("metadata.labels.enforce");
    }

    @Test
    void sparesAnObjectToWhichAnOperatorHasCopiedOurMetadata() {
        Document own =
                stamped(configMap("a"), FEDERATION, 1)
                        .edit(root ->
                                root.withArray("/metadata/managedFields")
                                        .addObject()
                                        .put("manager", "operator"));

        assertThat(
                        guard(ResourceType.CONFIG_MAPS, configMap("a"), true)
                                .reasonToRefuse(own)
                                .orElse(""))
                .contains("is not managed by this federation");
    }

    @Test
    void anApplyKeepsABudgetsShareTogetherWithItsAnnotation() {
        Document budget =
                json(
                        "{'apiVersion': 'policy/v1', 'kind': 'PodDisruptionBudget', 'metadata':"
                                + " {'name': 'web'}, 'spec': {'minAvailable': '50%'}}");
        Document live =
                budget.edit(root -> {
                    root.putObject("spec").put("maxUnavailable", 0);
                    root.withObject("/metadata/annotations")
                            .put("portolan.dev/whole-budget", "minAvailable=50%");
                });

        assertThat(
                        guard(ResourceType.DISRUPTION_BUDGETS, budget, false)
                                .retainMemberFields(budget, live)
                                .node())
                .isEqualTo(live.node());
    }

    /**
     * Returns the guard for an apply at revision 35.
     *
     * @param adoptionAllowed whether the MemberCluster has the adoption annotation
     */
    private static ApplyGuard guard(ResourceType type, Document body, boolean adoptionAllowed) {
        return new ApplyGuard(
                new CopyPlan.Apply(
                        stored(type, body, 35).key(),
                        stamped(body, FEDERATION, 35),
                        "new",
                        Optional.empty(),
                        false),
                new AdoptionScope(adoptionAllowed, "tool/managed=true"));
    }

    private static Document stamped(Document body, FederationUid federation, int revision) {
        return ManagedMetadata.stamp(body, federation)
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(ManagedMetadata.REVISION, Integer.toString(revision)));
    }
}
