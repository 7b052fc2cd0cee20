package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Action;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.ControlState.Cause;
import dev.portolan.model.cluster.ControlState.Change;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.TemplateWriter;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.VolumeGroupFixture;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.runtime.MembersRuntime;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;

/** Runs several control clusters of one federation against one member. */
@Tag("slow")
class ControlPauseIT {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final FederationUid FEDERATION = new FederationUid("f");

    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final ApiOnlyMember fra = lifecycle.add("member", new ApiOnlyMember("fra"));
    private final InMemoryStore production = lifecycle.add("store", new InMemoryStore());
    private final Set<MembersRuntime> running = new HashSet<>();
    private MembersRuntime leader;

    @BeforeEach
    void placeAConfigMap() {
        fra.put(
                ResourceType.NAMESPACES,
                json(
                        "{'apiVersion': 'v1', 'kind': 'Namespace', 'metadata': {'name':"
                                + " 'kube-system', 'uid': 'k'}}"));
        fra.join(production);
        edit(production, "old");
        ApiOnlyMember.put(
                production,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'apiVersion': 'portolan.dev/v1alpha1', 'kind': 'Placement', 'metadata': {'namespace': 'shop', 'name': 'web-configmap'},
                         'spec': {'workload': {'apiVersion': 'v1', 'kind': 'ConfigMap', 'name': 'web'}, 'clusters': [{'cluster': 'fra'}]}}
                        """));
        leader = start(production, 5_000_000);
        await(() -> value().equals("old") && lease().isPresent());
    }

    @AfterEach
    void close() {
        running.forEach(MembersRuntime::close);
        lifecycle.close();
    }

    @Test
    void aRolledBackStatePausesAndResumesOnlyAfterTheLiveLeaderHasGone() {
        InMemoryStore disk = copyOf(production);
        for (int i = 0; i < 50; i++) {
            edit(production, "edit " + i);
        }
        edit(production, "new");
        Revision edited = production.revision();
        await(() ->
                value().equals("new")
                        && !edited.isAfter(
                                lease().flatMap(ManagedMetadata::revision).orElseThrow()));

        MembersRuntime stale = start(disk, 2);
        var preview =
                new ControlState.Preview(
                        List.of(new Blocker(FRA, Blocker.Reason.OtherLeader, "")),
                        List.of(new Change(Action.RollBack, "configmaps shop/web", FRA)),
                        0);
        await(() -> ControlState.in(disk).blockers().equals(preview.blockers()));
        assertThat(ControlState.in(disk).status().preview().orElseThrow().changes()).isEmpty();
        request(disk, ControlState.in(disk).spec().withPreview(true));
        await(() -> ControlState.in(disk).status().preview().equals(Optional.of(preview)));
        assertThat(ControlState.in(disk).cause()).contains(Cause.Overtaken);
        assertRefusesWrites(stale);
        request(disk, ControlState.Spec.RUNNING);
        await(() -> ControlState.in(disk).spec().paused());
        assertThat(value()).isEqualTo("new");
        assertThat(ControlState.in(production).isPaused()).isFalse();

        stop(leader);
        await(() -> ControlState.in(disk).status().preview().orElseThrow().blockers().isEmpty());
        request(disk, ControlState.Spec.RUNNING);
        await(() -> value().equals("old"));
        assertThat(ControlState.in(disk).status().resumeTerm()).isGreaterThan(5_000_000);
    }

    @Test
    void anOverruledLeaderPauses() {
        InMemoryStore restored = copyOf(production);
        restored.write(
                ControlState.in(restored)
                        .asStale(Cause.Restored, 0)
                        .replacing(
                                restored.get(ControlState.KEY, ReadConsistency.LOCAL),
                                Instant.EPOCH));
        start(restored, 6_000_000);
        request(restored, ControlState.Spec.RUNNING.withOverrule(List.of(FRA)));

        await(() -> ControlState.in(production).isStale());
        assertThat(ControlState.in(restored).isPaused()).isFalse();
    }

    @Test
    void neitherAnElectionNorAForgedLeasePauses() {
        start(production, 5_000_001);
        await(() -> lease().orElseThrow().text("spec", "holderIdentity").startsWith("5000001@"));
        fra.put(
                ResourceType.LEASES,
                lease().orElseThrow()
                        .edit(root -> root.withObject("/spec").put("holderIdentity", "forged")));
        await(() -> lease().orElseThrow().text("spec", "holderIdentity").startsWith("5000001@"));

        assertThat(ControlState.in(production).isPaused()).isFalse();
    }

    @Test
    void aRequestedPauseHoldsEditsBack() {
        request(production, ControlState.Spec.RUNNING.withPaused(true));
        edit(production, "new");
        request(production, ControlState.in(production).spec().withPreview(true));
        await(() ->
                ControlState.in(production)
                        .status()
                        .preview()
                        .filter(preview ->
                                preview.changes()
                                        .contains(
                                                new Change(
                                                        Action.Update, "configmaps shop/web", FRA)))
                        .isPresent());
        assertRefusesWrites(leader);
        assertThat(value()).isEqualTo("old");

        request(production, ControlState.Spec.RUNNING);
        await(() -> value().equals("new"));
    }

    @Test
    void aStaleLeaderMayOnlyVoteAndLeavesTheTerm() {
        VolumeGroup.Spec spec =
                VolumeGroupFixture.spec(
                                GroupName.parse("shop/db/data"),
                                VolumeGroup.Role.Primary,
                                List.of("data"),
                                new Epoch(1))
                        .withIntervalSeconds(5);
        VolumeGroup.Spec live = VolumeGroup.read(apply(spec, 7)).spec();
        await(() -> {
            Optional<StoredObject> stored = production.get(ControlState.KEY, ReadConsistency.LOCAL);
            return production.write(
                            ControlState.of(stored)
                                    .asStale(Cause.Restored, 0)
                                    .replacing(stored, Instant.EPOCH))
                    instanceof WriteOutcome.Written;
        });

        Document voted = apply(live.withRenewed(3), 9);

        assertThat(VolumeGroup.read(voted).spec().renewed()).isEqualTo(3);
        assertThat(ManagedMetadata.term(voted)).contains(new Term(7));
        assertThatThrownBy(() -> apply(live.withEpoch(new Epoch(2)), 9))
                .hasMessageContaining("is paused");
    }

    private Document apply(VolumeGroup.Spec spec, long term) {
        Document group =
                json(
                        "{'apiVersion': 'internal.portolan.dev/v1alpha1', 'kind': 'VolumeGroup',"
                                + " 'metadata': {'namespace': 'shop', 'name': 'db-data'}}");
        return leader.port()
                .apply(FRA, group.edit(root -> root.set("spec", Json.tree(spec))), new Term(term));
    }

    @Test
    void aMissingLeaseAndAnUnconfirmedPrimaryBlockUntilOverruled() {
        stop(leader);
        fra.store().write(new Write.Delete(FEDERATION.leaderLease(), Optional.empty()));
        ApiOnlyMember.put(
                production,
                ResourceType.PROTECTED_APPLICATIONS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'db'}, 'status': {'primary': 'fra', 'epoch': 1},
                         'spec': {'policy': 'p', 'workload': {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'name': 'db'}}}
                        """));
        restore();

        List<Blocker> blockers =
                List.of(
                        new Blocker(FRA, Blocker.Reason.NoLease, ""),
                        new Blocker(FRA, Blocker.Reason.PrimaryUnconfirmed, "shop/db"));
        await(() ->
                ControlState.in(production)
                        .status()
                        .preview()
                        .orElseThrow()
                        .blockers()
                        .equals(blockers));
        request(production, ControlState.Spec.RUNNING.withOverrule(List.of(FRA)));
        await(() -> !ControlState.in(production).isPaused());
    }

    @Test
    void aTakeOverKeepsNamespaceLabelsAndNeedsTheNamesOfDoubtfulCopies() {
        stop(leader);
        putCopy(ResourceType.NAMESPACES, "v1", "Namespace", "", "shop");
        putCopy(ResourceType.CONFIG_MAPS, "v1", "ConfigMap", "shop", "web");
        putCopy(ResourceType.DEPLOYMENTS, "apps/v1", "Deployment", "shop", "divided");
        ApiOnlyMember.put(
                production,
                ResourceType.CONFIG_MAPS,
                putCopy(ResourceType.CONFIG_MAPS, "v1", "ConfigMap", "shop", "unplaced"));
        try (var lost = new ApiOnlyMember("lost")) {
            lost.join(production);
        }
        Map<String, Document> written = new ConcurrentHashMap<>();
        TemplateWriter writer =
                (key, template) -> {
                    written.put(key.name(), template);
                    return Optional.empty();
                };
        lifecycle.add(
                "take-over",
                ControllerRuntime.start(
                        new ControllerRuntime.Ports(
                                production,
                                Leadership.always(new Term(6_000_000)),
                                (_, _, _, _) -> {}),
                        List.of(restore().takeOver(writer))));

        Map<String, String> refusals = takeOver(ControlState.ALL);
        assertThat(refusals.get("configmaps shop/unplaced")).contains("where it is not placed");
        assertThat(refusals.get("configmaps shop/web")).contains("an earlier restore");
        assertThat(refusals.get("deployments.apps shop/divided")).contains("more replicas in lost");
        ApiOnlyMember.put(
                production,
                ResourceType.CONFIG_MAPS,
                json(
                        """
                        {'apiVersion': 'v1', 'kind': 'ConfigMap',
                         'metadata': {'namespace': 'shop', 'name': 'web', 'uid': 'w', 'managedFields': [{'manager': 'kubectl', 'time': '%s'}]}}
                        """
                                .formatted(Instant.now().truncatedTo(ChronoUnit.SECONDS))));
        assertThat(takeOver(ControlState.ALL).get("configmaps shop/web")).contains("was edited");
        assertThat(written).isEmpty();

        assertThat(takeOver(refusals.keySet().toArray(String[]::new))).isEmpty();
        assertThat(written).containsOnlyKeys("shop", "web", "divided", "unplaced");
        assertThat(written.get("shop").labels()).containsKey("tier");
    }

    private Document putCopy(
            ResourceType type, String apiVersion, String kind, String namespace, String name) {
        Document copy =
                json(
                        """
                        {'apiVersion': '%s', 'kind': '%s', 'metadata': {'namespace': '%s', 'name': '%s', 'labels': {'portolan.dev/federation': 'f', 'tier': 'a'},
                         'annotations': {'portolan.dev/content': 'c', 'portolan.dev/revision': '999999', 'portolan.dev/term': '7000000', 'portolan.dev/share': '%s'}}}
                        """
                                .formatted(
                                        apiVersion,
                                        kind,
                                        namespace,
                                        name,
                                        type.equals(ResourceType.DEPLOYMENTS) ? "2" : ""));
        fra.put(type, copy);
        return copy;
    }

    private MembersRuntime restore() {
        production.write(
                ControlState.in(production)
                        .asStale(Cause.Restored, production.revision().value())
                        .replacing(
                                production.get(ControlState.KEY, ReadConsistency.LOCAL),
                                Instant.EPOCH));
        MembersRuntime restored = start(production, 6_000_000);
        await(() -> ControlState.in(production).status().preview().isPresent());
        return restored;
    }

    private Map<String, String> takeOver(String... names) {
        request(production, new ControlState.Spec(true, List.of(), List.of(names), false));
        await(() -> ControlState.in(production).spec().takeOver().isEmpty());
        return ControlState.in(production).status().notTakenOver();
    }

    private void assertRefusesWrites(MembersRuntime runtime) {
        Document object =
                json(
                        "{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'namespace':"
                                + " 'other', 'name': 'any'}}");
        assertThatThrownBy(() -> runtime.port().apply(FRA, object, new Term(9_000_000)))
                .hasMessageContaining("the control cluster is paused");
        assertThat(fra.find(ResourceType.NAMESPACES, "", "other")).isEmpty();
    }

    private MembersRuntime start(InMemoryStore store, long term) {
        var runtime =
                MembersRuntime.start(
                        new ControllerRuntime.Ports(
                                store, Leadership.always(new Term(term)), (_, _, _, _) -> {}),
                        store,
                        MemberWriteObserver.NONE,
                        MembersRuntime.Extensions.NONE,
                        MembersOptions.DEMO,
                        FEDERATION,
                        InstantSource.system());
        running.add(runtime);
        return runtime;
    }

    private void stop(MembersRuntime runtime) {
        running.remove(runtime);
        runtime.close();
    }

    private InMemoryStore copyOf(InMemoryStore store) {
        InMemoryStore copy = lifecycle.add("copy", new InMemoryStore());
        FederationSnapshot.read(store)
                .objects()
                .forEach((key, object) -> copy.write(Write.create(key, object.content())));
        return copy;
    }

    private static void request(InMemoryStore store, ControlState.Spec spec) {
        await(() -> {
            Optional<StoredObject> stored = store.get(ControlState.KEY, ReadConsistency.LOCAL);
            return store.write(
                            ControlState.of(stored).withSpec(spec).replacing(stored, Instant.EPOCH))
                    instanceof WriteOutcome.Written;
        });
    }

    private static void edit(InMemoryStore store, String value) {
        ApiOnlyMember.put(
                store,
                ResourceType.CONFIG_MAPS,
                json(
                        """
                        {'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'namespace': 'shop', 'name': 'web', 'uid': 'w'}, 'data': {'value': '%s'}}
                        """
                                .formatted(value)));
    }

    private String value() {
        return fra.find(ResourceType.CONFIG_MAPS, "shop", "web")
                .map(copy -> copy.text("data", "value"))
                .orElse("");
    }

    private Optional<Document> lease() {
        return fra.find(
                ResourceType.LEASES, Namespace.SYSTEM.name(), FEDERATION.leaderLease().name());
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofSeconds(40)).until(condition);
    }

    private static Document json(String text) {
        return Document.parse(text.replace("'", "\""));
    }
}
