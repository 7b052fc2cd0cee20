package dev.portolan.propagation.copies;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;
import dev.portolan.propagation.observe.ViewChange;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

class MemberCopiesTest {
    private static final ClusterName FRA = new ClusterName("fra");

    @AutoClose private final InMemoryStore store = new InMemoryStore();

    @ParameterizedTest
    @CsvSource({"shop, false", "portolan-system, true"})
    void aDeleteWaitsForPendingObjectsExceptAmongTheRoutesOfAllTenants(
            String namespace, boolean proceeds) {
        PropagationCostTest.create(store, ResourceType.MEMBER_CLUSTERS, aCluster("fra").document());
        var gone = new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of(namespace), "gone");
        var pending = new ResourceKey(ResourceType.SERVICES, gone.namespace(), "pending");
        MemberView before = TestMemberViews.ready(FRA).withDerivedObjects(Optional.empty());
        MemberView after =
                before.withManagedObjects(Map.of(gone, Document.empty(), pending, Document.empty()))
                        .withDerivedObjects(Map.of());
        var copies = new MemberCopies(() -> FederationSnapshot.read(store), before, _ -> {});
        copies.onViewChanged(new ViewChange(before, after, false, Set.of(), Set.of()));

        assertThat(copies.tryWrite(copies.begin(gone).orElseThrow(), true)).isEqualTo(proceeds);
    }
}
