package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.stored;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.informer.WatchFailure;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests when a write to a member is sent or repeated. A failed write backs off, and a successful
 * one overrides the lagging informer cache for up to 5 s. Times are in milliseconds.
 */
class ApplyStateMachineTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final ResourceKey SETTINGS =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "settings");

    private final ApplyStateMachine stateMachine =
            new ApplyStateMachine(FEDERATION, MembersOptions.DEFAULTS, CopyAdmission.NONE);
    private final Map<ResourceKey, Document> liveObjects = new HashMap<>();
    private MemberFacts facts =
            new MemberFacts(
                    Set.of(SETTINGS.type()),
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    Set.of(),
                    Set.of());
    private Document template = configMap("settings");
    private CopyState state = CopyState.EMPTY;

    @Test
    void backsOffExponentially() {
        assertThat(reconcile(0)).isPresent();
        failApply("quota exceeded", 0);

        assertThat(reconcile(400)).isEmpty();
        assertThat(stateMachine.delayAfter(SETTINGS, state, context(), START.plusMillis(400)))
                .contains(Duration.ofMillis(100));
        assertThat(reconcile(500)).isPresent();
        failApply("quota exceeded", 500);

        assertThat(reconcile(1_400)).isEmpty();
        assertThat(reconcile(1_500)).isPresent();
    }

    @Test
    void capsBackoffAtMaximum() {
        for (int i = 0; i < 40; i++) {
            reconcile(0);
            failApply("no", 0);
        }
        assertThat(reconcile(59_999)).isEmpty();
        assertThat(reconcile(60_000)).isPresent();
    }

    @Test
    void changedTemplateBypassesBackoff() {
        reconcile(0);
        failApply("no", 0);
        template = template.edit(root -> root.withObject("/data").put("colour", "green"));
        assertThat(reconcile(1)).isPresent();
    }

    @Test
    void clearsFailureWhenObjectIsUpToDate() {
        reconcile(0);
        failApply("no", 0);
        liveObjects.put(SETTINGS, manifest());
        reconcile(1);
        assertThat(state.failure()).isEmpty();
    }

    @Test
    void doesNotReapplyWhileWatchLags() {
        reconcile(0);
        feed(new ApplyStateMachine.Applied(creation(), manifest()), 0);
        assertThat(reconcile(100)).isEmpty();
        assertThat(reconcile(5_000)).as("after the maximum watch lag").isPresent();
    }

    @Test
    void aResponseFarLargerThanTheManifestIsNotKept() {
        reconcile(0);
        feed(
                new ApplyStateMachine.Applied(
                        creation(),
                        manifest().edit(root -> root.put("padding", "x".repeat(20_000)))),
                0);
        assertThat(state.recentWrite()).isEmpty();
    }

    @Test
    void serverNormalizationIsNotDrift() {
        reconcile(0);
        Document normalised =
                manifest().edit(root -> root.withObject("/data").put("colour", "BLUE"));
        feed(new ApplyStateMachine.Applied(creation(), normalised), 0);
        liveObjects.put(SETTINGS, normalised);
        assertThat(reconcile(100)).isEmpty();
    }

    @Test
    void repairsDriftOnceWhileWatchLags() {
        liveObjects.put(
                SETTINGS, manifest().edit(root -> root.withObject("/data").put("colour", "red")));
        CopyPlan.Apply repair = reconcile(0).orElseThrow();
        feed(new ApplyStateMachine.Applied(repair, manifest()), 0);
        assertThat(reconcile(100)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repairsBackOffWhileTheMemberUndoesThem(boolean deletes) {
        Document changed = manifest().edit(root -> root.withObject("/data").put("colour", "red"));
        List<Long> writes = new ArrayList<>();
        for (long millis = 0; millis < 300_000; millis += 100) {
            Optional<CopyPlan.Apply> apply = reconcile(millis);
            if (apply.isPresent()) {
                writes.add(millis);
                feed(new ApplyStateMachine.Applied(apply.get(), manifest()), millis);
                liveObjects.put(SETTINGS, manifest());
                assertThat(reconcile(millis)).isEmpty();
                liveObjects.compute(SETTINGS, (_, _) -> deletes ? null : changed);
            }
        }

        assertThat(writes).hasSizeBetween(12, 25).contains(1_000L);
        assertThat(state.problem().orElseThrow().message()).contains("repairs back off");
        liveObjects.put(SETTINGS, manifest());
        reconcile(400_000);
        assertThat(state.repairs()).isEmpty();
    }

    @Test
    void appliesNothingBeforeInformerCacheSyncs() {
        facts = MemberFacts.NONE;
        assertThat(reconcile(0)).isEmpty();
    }

    /** An object that cannot be watched could never be found and deleted again. */
    @Test
    void aForbiddenWatchBlocksItsType() {
        facts =
                new MemberFacts(
                        Set.of(),
                        Map.of(SETTINGS.type(), WatchFailure.refused("forbidden")),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        Set.of(),
                        Set.of());
        assertThat(
                        ApplyStateMachine.checkPrerequisites(
                                creation(), context(), _ -> Optional.empty()))
                .contains(
                        new ApplyStateMachine.Failed(
                                ManagedMetadata.contentDigest(manifest()), "fra: forbidden"));
    }

    @Test
    void failedNamespaceBlocksItsObjects() {
        assertThat(
                        ApplyStateMachine.checkPrerequisites(
                                creation(), context(), _ -> Optional.empty()))
                .isEmpty();
        assertThat(
                        ApplyStateMachine.checkPrerequisites(
                                creation(),
                                context(),
                                key ->
                                        Optional.of("no")
                                                .filter(_ ->
                                                        key.equals(
                                                                ResourceKey.of(
                                                                        ResourceType.NAMESPACES,
                                                                        "shop")))))
                .isPresent();
    }

    @Test
    void doesNotReapplyImportWhileCacheLacksItsStatus() {
        var key = new ResourceKey(ResourceType.SERVICE_IMPORTS, Namespace.of("shop"), "web");
        Document spec =
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata/labels")
                                        .put(ManagedMetadata.DERIVED, "import"));
        Document withStatus =
                spec.edit(
                        root -> root.withObject("/status").put("endpointSliceObjects", "Present"));
        feed(
                new ApplyStateMachine.Applied(
                        new CopyPlan.Apply(key, withStatus, "new", Optional.empty(), false),
                        withStatus),
                0);
        var staleContext =
                new ApplyContext(
                        aCluster("fra").build(),
                        DesiredState.EMPTY,
                        Map.of(key, withStatus),
                        Map.of(key, spec),
                        Map.of(),
                        facts,
                        AdoptionScope.NONE,
                        PropagationControls.NONE,
                        _ -> PodEvidence.NONE,
                        _ -> Map.of());

        assertThat(reconcile(key, staleContext, 100)).isEmpty();
        assertThat(reconcile(key, staleContext, 5_000)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void replacesOnlyTheCopyOfADeletedTemplateThatCannotBeUpdated(
            boolean isRecreated, boolean isInvalid, boolean replaces) {
        Document copy =
                isRecreated
                        ? new DesiredObject(stored(SETTINGS.type(), template, 1), 0, Map.of(FRA, 0))
                                .render(new StorageClassMap(Map.of()), "", 0, FEDERATION)
                        : manifest();
        var update = new CopyPlan.Apply(SETTINGS, manifest(), "changed", Optional.of(copy), false);

        var failure =
                new ApplyStateMachine.Failed(
                        "",
                        "no",
                        isInvalid ? CopyProblem.Reason.Invalid : CopyProblem.Reason.WriteFailed);
        assertThat(ApplyStateMachine.replacement(update, failure, context()))
                .as("without a recorded deletion")
                .isEmpty();
        assertThat(
                        ApplyStateMachine.replacement(
                                        update,
                                        failure,
                                        TestDesiredStates.afterDeletion(SETTINGS, copy, context()))
                                .isPresent())
                .isEqualTo(replaces);
    }

    private Document manifest() {
        return desiredObject().render(new StorageClassMap(Map.of()), "", 0, FEDERATION);
    }

    private DesiredObject desiredObject() {
        return new DesiredObject(stored(ResourceType.CONFIG_MAPS, template, 5), 0, Map.of(FRA, 0));
    }

    private Optional<CopyPlan.Apply> reconcile(long millis) {
        return reconcile(SETTINGS, context(), millis);
    }

    private Optional<CopyPlan.Apply> reconcile(ResourceKey key, ApplyContext context, long millis) {
        ApplyStateMachine.Step step =
                stateMachine.plan(key, state, context, Set.of(), START.plusMillis(millis));
        state = step.state();
        return step.plan().apply();
    }

    private ApplyContext context() {
        DesiredState desiredState = TestDesiredStates.of(List.of(desiredObject()));
        return new ApplyContext(
                aCluster("fra").build(),
                desiredState,
                Map.of(),
                liveObjects,
                Map.of(),
                facts,
                AdoptionScope.NONE,
                PropagationControls.NONE,
                _ -> PodEvidence.NONE,
                _ -> Map.of());
    }

    private void failApply(String message, long millis) {
        feed(
                new ApplyStateMachine.Failed(ManagedMetadata.contentDigest(manifest()), message),
                millis);
    }

    private CopyPlan.Apply creation() {
        return new CopyPlan.Apply(SETTINGS, manifest(), "new", Optional.empty(), false);
    }

    private void feed(ApplyStateMachine.Result result, long millis) {
        state = stateMachine.record(state, result, START.plusMillis(millis));
    }
}
