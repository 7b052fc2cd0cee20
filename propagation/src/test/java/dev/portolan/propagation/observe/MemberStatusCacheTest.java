package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

class MemberStatusCacheTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");

    private final MemberStatusCache statusCache = new MemberStatusCache();

    @BeforeEach
    void runInBothMembers() {
        statusCache.update(FRA, _ -> TestMemberViews.running(FRA, WEB, 1));
        statusCache.update(LON, _ -> TestMemberViews.running(LON, WEB, 2));
    }

    @Test
    void notifiesListenersOfChangedReplicaCounts() {
        List<Set<ResourceKey>> changes = new ArrayList<>();
        var _ = statusCache.subscribe(change -> changes.add(change.replicaCounts()));
        changes.clear();

        statusCache.update(FRA, _ -> TestMemberViews.running(FRA, WEB, 1));
        statusCache.update(FRA, view -> TestMemberViews.withProblem(view, WEB, "refused"));
        statusCache.update(FRA, _ -> TestMemberViews.running(FRA, WEB, 3));

        assertThat(changes).containsExactly(Set.of(), Set.of(WEB));
    }

    @Test
    void dropsReplicaCountsOfUnreadyOrRemovedMembers() {
        assertThat(statusCache.replicaCounts().get(WEB)).containsOnlyKeys(FRA, LON);
        statusCache.setUnusable(FRA, MemberConnectionRegistry.Reason.CredentialsInvalid, "expired");
        assertThat(statusCache.replicaCounts().get(WEB)).containsOnlyKeys(LON);
        statusCache.remove(LON);
        assertThat(statusCache.replicaCounts()).isEmpty();
    }

    @Test
    void findsTheHoldersOfAnObjectWhetherOrNotTheyAreReady() {
        statusCache.setUnusable(FRA, MemberConnectionRegistry.Reason.CredentialsInvalid, "expired");
        statusCache.put(MemberView.unknown(LON));

        assertThat(statusCache.viewsOf(WEB, Set.of())).containsOnlyKeys(FRA);
        assertThat(statusCache.viewsOf(WEB, Set.of(LON, new ClusterName("gone"))))
                .containsOnlyKeys(FRA, LON);

        statusCache.remove(FRA);
        assertThat(statusCache.holdersOf(WEB)).isEmpty();
    }

    @Test
    void anAutoscalerSeesNeitherAForgedCopyNorItsPods() {
        MemberView given = TestMemberViews.withObject(FRA, WEB, deployment("web", 1));
        var pods =
                Map.of(
                        WEB,
                        List.of(
                                TestCaches.group(
                                        json("{'metadata': {'namespace': 'shop', 'name': 'a'}}"))));
        var forged = new CachedWorkloads(given.withWorkloads(Map.of()), pods, /* reader= */ null);

        assertThat(new CachedWorkloads(given, pods, /* reader= */ null).hasCopy(WEB)).isTrue();
        assertThat(forged.hasCopy(WEB)).isFalse();
        assertThat(forged.readPods(WEB)).isCompletedWithValue(List.of());
    }

    @Test
    void anUpdateThatChangesNothingDoesNotWaitForOthers() {
        Runnable unchanged =
                () ->
                        statusCache.updateIfPresent(
                                LON,
                                view -> view.withOutcome(WEB, Optional.empty(), Optional.empty()));

        statusCache.update(
                FRA,
                view -> {
                    assertThat(CompletableFuture.runAsync(unchanged))
                            .succeedsWithin(Duration.ofSeconds(10));
                    return view;
                });
    }
}
