package dev.portolan.propagation.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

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
}
