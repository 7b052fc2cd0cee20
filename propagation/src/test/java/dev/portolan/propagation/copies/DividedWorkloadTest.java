package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.observe.ModelMember;
import dev.portolan.propagation.rollout.BlockingPodRemover;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Tests the races in which a divided workload could lose a pod or repeat a run. */
final class DividedWorkloadTest {
    private static final ClusterName AMS = new ClusterName("ams");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ResourceKey BACKUP = key(ResourceType.CRON_JOBS, "backup");
    private static final ResourceKey DB = key(ResourceType.STATEFUL_SETS, "db");
    private static final String UNSCHEDULABLE =
            "'spec': {}, 'status': {'phase': 'Pending', 'conditions': [{'type': 'PodScheduled',"
                    + " 'reason': 'Unschedulable'}]}";
    private static final String READY =
            "'spec': {'nodeName': 'n0'}, 'status': {'conditions': [{'type': 'Ready', 'status':"
                    + " 'True'}]}";

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final ModelMember ams = new ModelMember(AMS);
    private final ModelMember fra = new ModelMember(FRA);
    private final ModelMember lon = new ModelMember(LON);
    private ModelFederation federation;

    DividedWorkloadTest() {
        for (ClusterName member : List.of(AMS, FRA, LON)) {
            put(
                    ResourceType.MEMBER_CLUSTERS,
                    "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://a'}}"
                            .formatted(member));
        }
        put(
                ResourceType.PLACEMENT_POLICIES,
                "{'metadata': {'namespace': 'shop', 'name': 'all'}, 'spec': {'resourceSelectors':"
                        + " [{'apiVersion': 'apps/v1', 'kind': 'StatefulSet'}, {'apiVersion':"
                        + " 'batch/v1', 'kind': 'CronJob'}], 'replicas': {'mode': 'Divide'}}}");
        elect(Instant.EPOCH);
    }

    @Test
    void aStuckRunIsDueInTheNextMember() {
        suspendWithAStuckRun();

        resumeWatches();

        assertThat(fra.keys()).doesNotContain(BACKUP);
        assertThat(lastRunInLon()).isEqualTo("1970-01-01T00:00:59Z");
    }

    @Test
    void aNewLeaderLeavesADueRunThatHasGotANode() {
        suspendWithAStuckRun();
        putPod(fra, "backup-1-a", "batch/v1", "Job", "backup-1", "", READY);

        elect(federation.now(), FRA);
        resumeWatches();

        assertThat(federation.writes).noneMatch(write -> write.contains("DELETE"));
        assertThat(lon.keys()).doesNotContain(BACKUP);
        assertThat(isRunDue()).isFalse();
    }

    @Test
    void aNewLeaderStartsNoDueRunBeforeItHasListedTheOldCopy() {
        suspendWithAStuckRun();

        elect(federation.now(), FRA);
        federation.advance(Duration.ofSeconds(5));

        assertThat(lon.find(BACKUP).filter(copy -> copy.has("status"))).isEmpty();
        resumeWatches();
        assertThat(lastRunInLon()).isEqualTo("1970-01-01T00:00:59Z");
    }

    @Test
    void aRunStaysIfItsJobIsNotListed() {
        suspendWithAStuckRun();
        fra.delete(key(ResourceType.JOBS, "backup-1"));

        resumeWatches();

        assertThat(fra.keys()).contains(BACKUP);
    }

    @Test
    void noRunIsStuckInATruncatedNamespace() {
        suspendWithAStuckRun();
        var view = federation.leader.views().view(FRA);

        assertThat(List.of(view, view.withTruncatedNamespaces(Set.of(BACKUP.namespace()))))
                .map(seen -> seen.evidenceOf(BACKUP).isRunStuck())
                .containsExactly(true, false);
    }

    @Test
    void aRunIsNotDueIfItsMemberIsLostBeforeItIsDeleted() {
        suspendWithAStuckRun();
        fra.toggleReady();

        resumeWatches();

        assertThat(isRunDue()).isFalse();
        assertThat(lastRunInLon()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"r2, true, fra", "r1, true, ''", "r2, false, ''"})
    void aSurplusPodGoesOnlyIfNoOtherMemberMayLackOne(
            String revisionInLon, boolean isReadyInLon, String deleters) {
        leaveASurplusPodInFra(revisionInLon, isReadyInLon);

        assertThat(membersThatDeleteAPod()).isEqualTo(deleters);
    }

    @Test
    void aForgedCopyKeepsNoSurplusPod() {
        leaveASurplusPodInFra("r2", true);
        ams.put(DB.type(), lon.find(DB).orElseThrow());
        putStatus(ams, DB, "{'replicas': 1, 'updatedReplicas': 0}");

        assertThat(membersThatDeleteAPod()).isEqualTo("fra");
        assertThat(ams.keys()).contains(DB);
    }

    @Test
    void thePodsOfAForgedCopyHaveNoAddresses() {
        placeDb();
        ams.put(DB.type(), lon.find(DB).orElseThrow());
        for (ModelMember member : List.of(ams, lon)) {
            putPod(
                    member,
                    "db-1",
                    "apps/v1",
                    "StatefulSet",
                    "db",
                    "r2",
                    "'status': {'podIPs': [{'ip': '10.0.0.1'}]}");
        }

        federation.advance(Duration.ZERO);

        assertThat(federation.leader.views().view(LON).pods()).containsOnlyKeys(DB);
        assertThat(federation.leader.views().view(AMS).pods()).isEmpty();
    }

    private void placeDb() {
        put(
                DB.type(),
                "{'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'metadata': {'namespace': 'shop',"
                    + " 'name': 'db', 'uid': 'a'}, 'spec': {'replicas': 2, 'podManagementPolicy':"
                    + " 'OrderedReady'}}");
        place("apps/v1", "StatefulSet", "db", FRA, LON);
    }

    private void leaveASurplusPodInFra(String revisionInLon, boolean isReadyInLon) {
        placeDb();
        putPod(fra, "db-0", "apps/v1", "StatefulSet", "db", "r2", UNSCHEDULABLE);
        putPod(fra, "db-1", "apps/v1", "StatefulSet", "db", "r2", READY);
        putPod(
                lon,
                "db-1",
                "apps/v1",
                "StatefulSet",
                "db",
                revisionInLon,
                isReadyInLon ? READY : "'spec': {'nodeName': 'n0'}");
        String status =
                "{'observedGeneration': 1, 'updateRevision': 'r2', 'replicas': %d,"
                    + " 'updatedReplicas': %d, 'readyReplicas': %3$d, 'availableReplicas': %3$d}";
        putStatus(fra, DB, status.formatted(2, 2, 1));
        putStatus(
                lon,
                DB,
                status.formatted(1, revisionInLon.equals("r2") ? 1 : 0, isReadyInLon ? 1 : 0));
    }

    private String membersThatDeleteAPod() {
        List<String> called = new ArrayList<>();
        var remover =
                new BlockingPodRemover(
                        federation.leader,
                        new Term(1),
                        member -> {
                            called.add(member.value());
                            throw MemberException.unreachable(member, "the test ends here");
                        },
                        MemberWriteObserver.NONE);

        for (int attempt = 0; attempt < 2; attempt++) {
            federation.advance(Duration.ofSeconds(10));
            var _ = remover.reconcile(new CopyKey(FRA, DB));
        }
        return String.join(",", called);
    }

    /** Ends before the leader has seen the suspension, after which it would delete the copy. */
    private void suspendWithAStuckRun() {
        put(
                BACKUP.type(),
                "{'apiVersion': 'batch/v1', 'kind': 'CronJob', 'metadata': {'namespace': 'shop',"
                        + " 'name': 'backup', 'uid': 'a'}, 'spec': {'concurrencyPolicy': 'Forbid',"
                        + " 'jobTemplate': {'spec': {'template': {'spec': {}}}}}}");
        place("batch/v1", "CronJob", "backup", FRA);
        fra.put(
                ResourceType.JOBS,
                json(
                        "{'metadata': {'namespace': 'shop', 'name': 'backup-1', 'ownerReferences':"
                            + " [{'apiVersion': 'batch/v1', 'kind': 'CronJob', 'name': 'backup',"
                            + " 'controller': true}]}}"));
        putPod(fra, "backup-1-a", "batch/v1", "Job", "backup-1", "", UNSCHEDULABLE);
        putStatus(
                fra,
                BACKUP,
                "{'lastScheduleTime': '1970-01-01T00:01:00Z', 'active': [{'name': 'backup-1'}]}");
        federation.advance(Duration.ZERO);
        federation.advance(Duration.ofMinutes(1));

        federation.stalledWatches.add(FRA);
        place("batch/v1", "CronJob", "backup", LON);
        assertThat(isRunDue()).isTrue();
        assertThat(fra.find(BACKUP).orElseThrow().at("spec", "suspend").asBoolean()).isTrue();
    }

    private void resumeWatches() {
        federation.stalledWatches.clear();
        federation.advance(Duration.ZERO);
        federation.advance(Duration.ofMinutes(1));
    }

    private boolean isRunDue() {
        return store.getLocal(BACKUP)
                .orElseThrow()
                .content()
                .annotations()
                .containsKey("portolan.dev/due-run");
    }

    private String lastRunInLon() {
        return lon.find(BACKUP).orElseThrow().text("status", "lastScheduleTime");
    }

    private void elect(Instant now, ClusterName... slow) {
        federation = new ModelFederation(store, Map.of(AMS, ams, FRA, fra, LON, lon), now);
        federation.watchesLag = true;
        federation.stalledWatches.addAll(List.of(slow));
        federation.advance(Duration.ZERO);
    }

    /** Gives some members one replica each, and keeps the Placement's status. */
    private void place(String apiVersion, String kind, String name, ClusterName... members) {
        ResourceKey key = key(ResourceType.PLACEMENTS, name + "-" + kind.toLowerCase(Locale.ROOT));
        var stored = store.get(key, ReadConsistency.LOCAL);
        Document placement =
                json("{'metadata': {'namespace': 'shop', 'name': '%s'}, 'spec': {'workload': {'apiVersion': '%s', 'kind': '%s', 'name': '%s'}, 'policy': 'PlacementPolicy shop/all', 'request': {'pods': '1'}, 'replicas': %d, 'clusters': %s}}"
                                .formatted(
                                        key.name(),
                                        apiVersion,
                                        kind,
                                        name,
                                        members.length,
                                        Stream.of(members)
                                                .map("{'cluster': '%s', 'replicas': 1}"::formatted)
                                                .toList()))
                        .edit(root ->
                                stored.ifPresent(
                                        old -> root.set("status", old.content().at("status"))));
        var _ = store.write(Write.createOrUpdate(key, placement, stored));
        federation.advance(Duration.ZERO);
    }

    private static void putPod(
            ModelMember member,
            String name,
            String apiVersion,
            String kind,
            String owner,
            String revision,
            String fields) {
        member.putReduced(
                ResourceType.PODS,
                json(
                        "{'metadata': {'namespace': 'shop', 'name': '%s', 'labels': {'controller-revision-hash': '%s'}, 'ownerReferences': [{'apiVersion': '%s', 'kind': '%s', 'name': '%s', 'controller': true}]}, %s}"
                                .formatted(name, revision, apiVersion, kind, owner, fields)));
    }

    private static void putStatus(ModelMember member, ResourceKey key, String status) {
        var _ = member.edit(key, root -> root.set("status", json(status).node())).orElseThrow();
    }

    private void put(ResourceType type, String object) {
        PropagationCostTest.create(store, type, json(object));
    }

    private static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, Namespace.of("shop"), name);
    }
}
