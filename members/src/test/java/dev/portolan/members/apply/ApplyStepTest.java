package dev.portolan.members.apply;

import static dev.portolan.members.Objects.FEDERATION;
import static dev.portolan.members.Objects.config;
import static dev.portolan.members.Objects.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.Marks;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class ApplyStepTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final ResourceKey SETTINGS =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "settings");

    private final ApplyStep step =
            new ApplyStep(new ApplyPlanner(FEDERATION), MembersOptions.DEFAULTS);
    private final Map<ResourceKey, Document> present = new HashMap<>();
    private MemberFacts facts =
            new MemberFacts(Set.of(SETTINGS.type()), Map.of(), Map.of(), Map.of(), Map.of());
    private Document template = config("settings");
    private ApplyStep.State state = ApplyStep.State.EMPTY;

    @Test
    void triesAgainLaterAndLaterAndReportsOnce() {
        assertThat(look(0)).hasSize(1);
        assertThat(fail("quota exceeded", 0)).hasSize(1);
        assertThat(look(400)).isEmpty();
        assertThat(look(500)).hasSize(1);
        assertThat(fail("quota exceeded", 500)).as("the same message is not reported again").isEmpty();
        assertThat(look(1_400)).isEmpty();
        assertThat(look(1_500)).hasSize(1);
        assertThat(fail("another error", 1_500)).hasSize(1);
    }

    @Test
    void waitsNoLongerThanTheCeiling() {
        for (int i = 0; i < 40; i++) {
            look(0);
            fail("no", 0);
        }
        assertThat(look(59_999)).isEmpty();
        assertThat(look(60_000)).hasSize(1);
    }

    @Test
    void aChangedTemplateIsTriedAtOnce() {
        look(0);
        fail("no", 0);
        template = template.edit(root -> root.withObject("/data").put("colour", "green"));
        assertThat(look(1)).hasSize(1);
    }

    @Test
    void aFailureIsForgottenOnceNothingDiffers() {
        look(0);
        fail("no", 0);
        present.put(SETTINGS, body());
        look(1);
        assertThat(state.failures()).isEmpty();
    }

    @Test
    void doesNotSendAgainWhileTheWatchIsBehind() {
        look(0);
        take(new ApplyStep.Applied(creation(), body()), 0);
        assertThat(look(100)).isEmpty();
        assertThat(look(5_000)).as("after the maximum watch lag").hasSize(1);
    }

    @Test
    void whatTheMemberMakesOfItIsNoDrift() {
        look(0);
        Document normalised = body().edit(root -> root.withObject("/data").put("colour", "BLUE"));
        take(new ApplyStep.Applied(creation(), normalised), 0);
        present.put(SETTINGS, normalised);
        assertThat(look(100)).isEmpty();
    }

    @Test
    void repairsDriftOnceWhileTheWatchIsBehind() {
        present.put(SETTINGS, body().edit(root -> root.withObject("/data").put("colour", "red")));
        var repair = (ApplyStep.CarryOut) look(0).getFirst();
        take(new ApplyStep.Applied(repair.applies().getFirst(), body()), 0);
        assertThat(look(100)).isEmpty();
    }

    @Test
    void nothingIsSentBeforeItsTypeIsListed() {
        facts = MemberFacts.NONE;
        assertThat(look(0)).isEmpty();
    }

    @Test
    void aForbiddenWatchBlocksItsType() {
        facts =
                new MemberFacts(
                        Set.of(),
                        Map.of(SETTINGS.type(), "forbidden"),
                        Map.of(),
                        Map.of(),
                        Map.of());
        assertThat(ApplyStep.blocked(state, creation(), world()))
                .contains(new ApplyStep.Failed(SETTINGS, Marks.content(body()), "fra: forbidden"));
    }

    @Test
    void aRefusedNamespaceBlocksItsObjects() {
        assertThat(ApplyStep.blocked(state, creation(), world())).isEmpty();
        take(new ApplyStep.Failed(ResourceKey.of(ResourceType.NAMESPACES, "shop"), "", "no"), 0);
        assertThat(ApplyStep.blocked(state, creation(), world())).isPresent();
    }

    @Test
    void anImportIsNotSentAgainWhileTheWatchLacksItsStatus() {
        var key = new ResourceKey(ResourceType.SERVICE_IMPORTS, Namespace.of("shop"), "web");
        Document spec =
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata/labels").put(Marks.DERIVED, "import"));
        Document whole =
                spec.edit(
                        root -> root.withObject("/status").put("endpointSliceObjects", "Present"));
        take(
                new ApplyStep.Applied(
                        new ApplyPlan.Apply(key, whole, "new", Optional.empty(), false), whole),
                0);
        var behind =
                new World(
                        FRA,
                        Map.of(),
                        new Intents(Map.of(), _ -> false),
                        Map.of(key, whole),
                        Map.of(key, spec),
                        Map.of(),
                        facts,
                        false);

        assertThat(take(new ApplyStep.Look(behind), 100)).isEmpty();
        assertThat(take(new ApplyStep.Look(behind), 5_000)).hasSize(1);
    }

    @Test
    void aBacklogLeavesRoomForOtherNamespacesAndEndsInLaterPasses() {
        Map<ResourceKey, Intent> intents = new HashMap<>(Map.of(SETTINGS, intent()));
        for (int i = 0; i < ApplyStep.MAX_WRITES_PER_NAMESPACE + 2; i++) {
            Document busy =
                    config("c" + i)
                            .edit(root -> root.withObject("/metadata").put("namespace", "busy"));
            var intent = new Intent(stored(ResourceType.CONFIG_MAPS, busy, 5), 0, Map.of(FRA, 0));
            intents.put(intent.key(), intent);
        }
        var obsolete = new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("busy"), "old");
        present.put(obsolete, body());
        var look =
                new ApplyStep.Look(
                        new World(
                                FRA,
                                Map.of(),
                                new Intents(intents, _ -> true),
                                Map.of(),
                                present,
                                Map.of(),
                                facts,
                                false));

        var first = (ApplyStep.CarryOut) take(look, 0).getFirst();
        assertThat(first.applies())
                .extracting(ApplyPlan.Apply::key)
                .hasSize(ApplyStep.MAX_WRITES_PER_NAMESPACE + 1)
                .contains(SETTINGS);
        assertThat(first.deletes()).isEmpty();
        assertThat(first.hasBacklog()).isTrue();

        first.applies().forEach(apply -> take(new ApplyStep.Applied(apply, apply.body()), 0));
        var second = (ApplyStep.CarryOut) take(look, 1).getFirst();
        assertThat(second.applies()).hasSize(2);
        assertThat(second.deletes()).containsExactly(obsolete);
        assertThat(second.hasBacklog()).isFalse();
    }

    private Document body() {
        return intent().body(new StorageClassMap(Map.of()), 0, FEDERATION);
    }

    private Intent intent() {
        return new Intent(stored(ResourceType.CONFIG_MAPS, template, 5), 0, Map.of(FRA, 0));
    }

    private List<ApplyStep.Effect> look(long millis) {
        return take(new ApplyStep.Look(world()), millis);
    }

    private World world() {
        Intents intents = new Intents(Map.of(SETTINGS, intent()), _ -> true);
        return new World(FRA, Map.of(), intents, Map.of(), present, Map.of(), facts, false);
    }

    private List<ApplyStep.Effect> fail(String message, long millis) {
        return take(new ApplyStep.Failed(SETTINGS, Marks.content(body()), message), millis);
    }

    private ApplyPlan.Apply creation() {
        return new ApplyPlan.Apply(SETTINGS, body(), "new", Optional.empty(), false);
    }

    private List<ApplyStep.Effect> take(ApplyStep.Result result, long millis) {
        return take(new ApplyStep.Results(List.of(result)), millis);
    }

    private List<ApplyStep.Effect> take(ApplyStep.Input input, long millis) {
        ApplyStep.Next next = step.step(state, input, START.plusMillis(millis));
        state = next.state();
        return next.effects();
    }
}
