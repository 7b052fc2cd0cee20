package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.propagation.apply.ApplyPlan;
import dev.portolan.propagation.apply.CopyPlan;
import dev.portolan.propagation.apply.DesiredStateOracle;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ModelMember;
import dev.portolan.propagation.report.MemberStatusReporter;
import dev.portolan.propagation.report.ServiceReporter;
import dev.portolan.propagation.report.StatusCheck;
import dev.portolan.propagation.report.TemplateStatusReporter;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Plays random histories through the keyed controllers. Each write must be one that the full
 * planner wants, and after each step no full pass may find anything left to do.
 */
@Tag("seeded")
@Tag("slow")
class PropagationOracleTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final int STEPS = 40;

    @Test
    void keyedControllersAgreeWithFullPasses() {
        for (long seed : Seeds.of(40, Duration.ofSeconds(60))) {
            try (var store = new InMemoryStore()) {
                play(store, seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static void play(InMemoryStore store, long seed) {
        var random = new Random(seed * 7919);
        boolean stages = seed % 3 == 0;
        Map<ClusterName, ModelMember> members =
                Maps.toMap(
                        RandomEdits.MEMBERS.stream().map(ClusterName::new).toList(),
                        ModelMember::new);
        var oracle = new DesiredStateOracle(store);

        var federation = new ModelFederation(store, members, START);
        federation.watchesLag = seed % 4 == 0;
        var edits = new RandomEdits(store, random, stages);
        edits.populate();
        for (int step = 0; step < STEPS; step++) {
            var labels = labelsOfMembers(store);
            edits.edit();
            disturb(edits.pick(List.copyOf(members.values())), random, edits);
            federation.advance(Duration.ZERO);
            if (!labels.equals(labelsOfMembers(store))) {
                federation.advance(PlacementHold.EDIT_DELAY);
            }
            FederationSnapshot snapshot = federation.snapshot();
            assertThat(snapshot.intents().byKey())
                    .containsExactlyInAnyOrderEntriesOf(
                            FederationSnapshot.read(store).intents().byKey());
            if (!stages) {
                oracle.check(snapshot);
            }
            checkCopies(federation, members.keySet(), /* timersHaveRun= */ false);
            if (step % 4 == 3) {
                federation.advance(MembersOptions.DEFAULTS.resyncInterval());
                checkCopies(federation, members.keySet(), /* timersHaveRun= */ true);
            }
            checkStatus(federation);
            if (random.nextInt(STEPS) == 0) {
                federation = new ModelFederation(store, members, federation.now());
                federation.watchesLag = seed % 4 == 0;
            }
        }
        federation.advance(Duration.ofMinutes(12));
        assertThat(federation.controllersWithMisses()).isEmpty();
    }

    private static List<Map<String, String>> labelsOfMembers(InMemoryStore store) {
        return store
                .list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE, ReadConsistency.LOCAL)
                .items()
                .stream()
                .map(member -> member.content().labels())
                .toList();
    }

    private static void disturb(ModelMember member, Random random, RandomEdits edits) {
        ResourceKey key = edits.pick(member.keys());
        switch (random.nextInt(16)) {
            case 0, 1, 2, 3, 4 -> member.runControllers();
            case 5 -> member.toggleReady();
            case 6 ->
                    member.delete(
                            key.type().equals(ResourceType.NODES)
                                    ? ResourceKey.of(key.type(), "n1")
                                    : key);
            case 7, 8 ->
                    member.edit(
                            key, root -> root.withObject("/metadata/labels").put("app", "drifted"));
            case 9 ->
                    member.put(
                            ResourceType.ENDPOINT_SLICES,
                            json(
                                    "{'metadata': {'namespace': 'shop', 'name': 's', 'labels': {'kubernetes.io/service-name': '%s'}}, 'endpoints': [{'addresses': ['10.0.0.%d']}]}"
                                            .formatted(
                                                    edits.pick(List.of("web", "other")),
                                                    random.nextInt(3))));
            default -> {}
        }
    }

    /** A change of an owner reaches the marks of its former dependencies only by a timer. */
    private static void checkCopies(
            ModelFederation federation, Set<ClusterName> members, boolean timersHaveRun) {
        for (ClusterName member : members) {
            MemberView view = federation.leader.views().view(member);
            if (view.isReady()) {
                ApplyPlan left = ApplyPlan.ofOracle(federation.contextOf(member));
                assertThat(left.applies())
                        .as("applies left in %s", member)
                        .noneMatch(apply -> timersHaveRun || apply.verb() == CopyPlan.Verb.APPLY);
                assertThat(left.deletes()).as("deletes left in %s", member).isEmpty();
                if (timersHaveRun) {
                    assertThat(Maps.transformValues(view.problems(), CopyProblem::message))
                            .as("problems in %s", member)
                            .isEqualTo(left.waiting());
                }
            }
        }
    }

    private static void checkStatus(ModelFederation federation) {
        LeaderContext leader = federation.leader;
        assertThat(leader.reportedViews().all()).isEqualTo(leader.views().all());
        Revision revision = leader.store().revision();
        var templates = new TemplateStatusReporter(leader, StatusCheck.NONE);
        var services = new ServiceReporter(leader);
        for (ResourceKey key : federation.snapshot().objects().keySet()) {
            assertThat(templates.reconcile(key).writes()).as("status of %s", key).isEmpty();
        }
        for (ClusterName member : leader.views().all().keySet()) {
            assertThat(
                            services.reconcile(
                                            MemberService.key(Namespace.of("shop"), "web", member))
                                    .writes())
                    .isEmpty();
            var _ = new MemberStatusReporter(leader).reconcile(member);
        }
        assertThat(leader.store().revision())
                .as("the status of the members is current")
                .isEqualTo(revision);
    }
}
