package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.statefulSet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.policy.FieldPointer;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.StatefulSetOrdinals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Tests the {@code whenScaled} that a member gets. The template asks for the ordinals 0 to 3. */
class WhenScaledRuleTest extends ApplyPlannerFixture {
    private static final ResourceKey DB = key(ResourceType.STATEFUL_SETS, "db");
    private static final String POLICY = "persistentVolumeClaimRetentionPolicy";

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    an update,                        0, 4,   0, 4, Delete
                    a larger share,                   2, 2,   0, 4, Delete
                    a scale-down of the template,     0, 6,   0, 4, Delete
                    a scale-down of the highest range, 2, 4,  2, 2, Delete
                    a switch to Divide,               0, 4,   0, 2, Retain
                    a switch that keeps the highest,  0, 4,   2, 2, Retain
                    a switch with a scale-down,       0, 6,   0, 2, Retain
                    a stop,                           0, 4,   0, 0, Retain
                    a renumbering,                    0, 4, 100, 4, Retain
                    the end of a renumbering,       100, 4,   0, 4, Retain
                    """)
    void onlyOrdinalsThatTheUserGivesUpLoseTheirClaims(
            String change, int liveStart, int liveCount, int start, int count, String expected) {
        assertThat(written(copy(start, count, "Delete"), copy(liveStart, liveCount, "Delete")))
                .as(change)
                .isEqualTo(expected);
    }

    @Test
    void anOverrideThatNoLongerAppliesIsNoScaleDown() {
        Document overridden =
                copy(0, 6, "Delete")
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(ManagedMetadata.OVERRIDES, "large"));

        assertThat(written(copy(0, 4, "Delete"), overridden)).isEqualTo("Retain");
    }

    @Test
    void ignoringThePolicyFieldDoesNotBringDeleteBack() {
        List<FieldPointer> ignored = List.of(FieldPointer.parse("/spec/" + POLICY));

        assertThat(written(copy(0, 2, "Delete"), copy(0, 4, "Delete"), ignored))
                .isEqualTo("Retain");
    }

    @Test
    void deleteReturnsOnlyAfterTheRemovedPodsHaveGone() {
        Document manifest = copy(2, 2, "Delete");
        Document live = copy(2, 2, "Retain");

        assertThat(whileUsing("data-db-1").applyTo(manifest, live)).isEqualTo(live);
        assertThat(whileUsing("data-db-4").applyTo(manifest, live)).isEqualTo(live);
        assertThat(
                        written(
                                manifest,
                                live.edit(root -> root.withObject("/status").put("replicas", 3))))
                .isEqualTo("Retain");
        assertThat(whileUsing("data-db-2").applyTo(manifest, live)).isEqualTo(manifest);
        assertThat(whileUsing("data-db-1-0").applyTo(manifest, live)).isEqualTo(manifest);
    }

    @Test
    void aNewCopyKeepsTheClaimsOfTheOrphansThatItWillRemove() {
        Document manifest = copy(0, 1, "Delete");

        assertThat(whileUsing("data-db-1").atCreation(manifest)).isEqualTo(copy(0, 1, "Retain"));
        assertThat(whileUsing("data-db-0").atCreation(manifest)).isEqualTo(manifest);
    }

    @Test
    void aRollbackAfterARestoreIsNoScaleDownEvenInSeveralSteps() {
        var rule =
                new WhenScaledRule(
                        2,
                        Set.of(),
                        ControlState.INITIAL.withStatus(
                                ControlState.INITIAL.status().withResumeTerm(9)));
        Document grown = inTerm(8, copy(0, 4, "Delete"));
        Document restored = copy(0, 2, "Delete");
        Document rewritten = inTerm(9, rule.applyTo(copy(0, 4, "Delete"), grown));

        assertThat(rule.applyTo(restored, grown)).isEqualTo(copy(0, 2, "Retain"));
        assertThat(rule.applyTo(restored, rewritten)).isEqualTo(copy(0, 2, "Retain"));
        assertThat(rule.applyTo(restored, inTerm(9, grown))).isEqualTo(restored);
    }

    private static Document inTerm(int term, Document copy) {
        return copy.edit(root ->
                root.withObject("/metadata/annotations")
                        .put(ManagedMetadata.TERM, Integer.toString(term)));
    }

    private static WhenScaledRule whileUsing(String claim) {
        return new WhenScaledRule(
                4, Set.of(key(ResourceType.VOLUME_CLAIMS, claim)), ControlState.INITIAL);
    }

    private String written(Document manifest, Document live) {
        return written(manifest, live, List.of());
    }

    /** The apply knows no copy, as in an adoption. */
    private String written(Document manifest, Document live, List<FieldPointer> ignored) {
        place(ResourceType.STATEFUL_SETS, copy(0, 4, "Delete"), 4, FRA);
        var apply = new CopyPlan.Apply(DB, manifest, "new", Optional.empty(), false);
        return new ApplyGuard(
                        apply.with(manifest, "new", ignored),
                        AdoptionScope.NONE,
                        WhenScaledRule.of(DB, context()),
                        ControlState.INITIAL)
                .retainMemberFields(manifest, live)
                .text("spec", POLICY, "whenScaled");
    }

    private static Document copy(int start, int replicas, String whenScaled) {
        return StatefulSetOrdinals.startingAt(statefulSet("db"), start)
                .edit(root -> {
                    root.withObject("/spec").put("replicas", replicas);
                    root.withObject("/spec/" + POLICY).put("whenScaled", whenScaled);
                });
    }
}
