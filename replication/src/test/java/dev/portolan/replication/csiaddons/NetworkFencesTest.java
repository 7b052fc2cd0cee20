package dev.portolan.replication.csiaddons;

import static dev.portolan.replication.csiaddons.StorageKind.NetworkFence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.GroupName;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

class NetworkFencesTest {
    private static final ClusterName FRA = new ClusterName("fra");

    private final FakeStorageApi api = new FakeStorageApi();
    private final NetworkFences cart = new NetworkFences(api, GroupName.parse("shop/cart/data"));
    private final NetworkFences db = new NetworkFences(api, GroupName.parse("shop/db/data"));

    @BeforeEach
    void fenceForTheCart() {
        assertThat(holds(cart, "10.0.0.1/32")).isFalse();
        succeed();
        assertThat(holds(cart, "10.0.0.1/32")).isTrue();
    }

    @Test
    void theLastGroupLiftsTheFence() {
        assertThat(holds(db, "10.0.0.1/32")).isTrue();

        cart.release(FRA);
        assertThat(fence().text("spec", "fenceState")).isEqualTo("Fenced");
        db.release(FRA);
        assertThat(fence().text("spec", "fenceState")).isEqualTo("Unfenced");
    }

    @Test
    void aMemberThatReplacesTheFencedOneLiftsNothing() {
        cart.release(new ClusterName("lon"));

        assertThat(fence().text("spec", "fenceState")).isEqualTo("Fenced");
    }

    @Test
    void theSuccessOfUnfencingDoesNotCountForTheNextFence() {
        cart.release(FRA);
        succeed();

        assertThat(holds(db, "10.0.0.1/32")).isFalse();
    }

    @Test
    void aFurtherAddressNeedsAnotherSuccess() {
        assertThat(holds(db, "10.0.0.2/32")).isFalse();
        assertThat(fence().items("spec", "cidrs")).hasSize(2);
    }

    private static boolean holds(NetworkFences fences, String cidr) {
        return fences.hold(FRA, List.of(cidr), "ceph").isEmpty();
    }

    private void succeed() {
        api.saveStatus(
                NetworkFence,
                fence().edit(root -> root.putObject("status").put("result", "Succeeded")));
    }

    private Document fence() {
        return api.require(NetworkFence, "portolan-fra-ceph");
    }

    @Test
    void unknownAddressesMustComeFromAPerson() {
        var fences = new NetworkFences(api, GroupName.parse("shop/db/data"));
        var member = new ClusterName("lon");
        String fence =
                "'spec': {'fenceState': '%s', 'cidrs': ['192.0.2.1/32']}, 'status': {'result':"
                        + " 'Succeeded'}";
        api.put(StorageKind.NetworkFence, "portolan-lon-rbd", fence.formatted("Unfenced"));
        assertThat(fences.hold(member, List.of(), "rbd").orElseThrow())
                .contains("never sent its addresses", "portolan-lon-rbd");

        api.put(StorageKind.NetworkFence, "portolan-lon-rbd", fence.formatted("Fenced"));

        assertThat(fences.hold(member, List.of(), "rbd")).isEmpty();
    }
}
