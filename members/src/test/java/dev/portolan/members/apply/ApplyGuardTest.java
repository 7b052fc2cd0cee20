package dev.portolan.members.apply;

import static dev.portolan.members.Objects.FEDERATION;
import static dev.portolan.members.Objects.config;
import static dev.portolan.members.Objects.json;
import static dev.portolan.members.Objects.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class ApplyGuardTest {
    private static final FederationUid LOST = new FederationUid("lost");

    @Test
    void aSharedObjectIsForcedOnlyWithTheMembersConsent() {
        Document shop = json("{'metadata': {'name': 'shop'}}");
        Document consenting = json("{'metadata': {'annotations': {'portolan.dev/adopt': 'true'}}}");
        ApplyGuard guard = guard(ResourceType.NAMESPACES, shop, true);
        assertThat(guard.mayForce(stamped(shop, FEDERATION, 1))).isFalse();
        assertThat(guard.mayForce(consenting)).isTrue();
        assertThat(guard.mayForce(TemplateBody.of(consenting))).isFalse();
        assertThat(guard(ResourceType.CONFIG_MAPS, config("a"), false).mayForce(config("a")))
                .isTrue();
    }

    @Test
    void revisionsFenceOnlyWithinAFederation() {
        ApplyGuard guard = guard(ResourceType.CONFIG_MAPS, config("a"), true);
        assertThat(guard.refusal(stamped(config("a"), FEDERATION, 1812)))
                .contains("the member has revision 1812, which is newer than 35");
        assertThat(guard.refusal(stamped(config("a"), LOST, 1812))).isEmpty();
    }

    @Test
    void adoptionNeedsTheAnnotationAndSparesUnmanagedObjects() {
        assertThat(
                        guard(ResourceType.CONFIG_MAPS, config("a"), false)
                                .refusal(stamped(config("a"), LOST, 1)))
                .isPresent();
        assertThat(guard(ResourceType.CONFIG_MAPS, config("a"), true).refusal(config("a")))
                .isPresent();
    }

    @Test
    void aMembersNamespaceGainsLabelsButKeepsItsOwnValues() {
        ApplyGuard guard =
                guard(
                        ResourceType.NAMESPACES,
                        json("{'metadata': {'labels': {'enforce': 'privileged'}}}"),
                        false);
        assertThat(guard.refusal(json("{'metadata': {'labels': {'team': 'a'}}}"))).isEmpty();
        assertThat(
                        guard.refusal(json("{'metadata': {'labels': {'enforce': 'restricted'}}}"))
                                .orElseThrow())
                .contains("metadata.labels.enforce");
    }

    private static ApplyGuard guard(ResourceType type, Document body, boolean adopting) {
        return new ApplyGuard(
                new ApplyPlan.Apply(
                        stored(type, body, 35).key(),
                        stamped(body, FEDERATION, 35),
                        "new",
                        Optional.empty(),
                        false),
                adopting);
    }

    private static Document stamped(Document body, FederationUid federation, int revision) {
        return Marks.stamp(body, federation)
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(Marks.REVISION, Integer.toString(revision)));
    }
}
