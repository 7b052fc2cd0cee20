package dev.portolan.propagation.copies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class WriteOrderTest {
    private static final ResourceKey SHOP = ResourceKey.of(ResourceType.NAMESPACES, "shop");
    private static final ResourceKey SETTINGS = key(ResourceType.CONFIG_MAPS, "shop");
    private static final ResourceKey WEB = key(ResourceType.DEPLOYMENTS, "shop");

    private final List<ResourceKey> woken = new ArrayList<>();
    private final WriteOrder order = new WriteOrder(woken::add);

    @Test
    void aWorkloadWaitsUntilItsConfigurationHasBeenTried() {
        change(WEB, SETTINGS);

        assertThat(order.tryWrite(WEB, false)).isFalse();
        assertThat(order.tryWrite(SETTINGS, false)).isTrue();
        assertThat(woken).isEmpty();
        order.onReconciled(SETTINGS, order.latestChange());

        assertThat(woken).containsExactly(WEB);
        assertThat(order.tryWrite(WEB, false)).isTrue();
    }

    @Test
    void configurationIsDeletedAfterItsWorkloadAndDoesNotBlockIt() {
        change(WEB, SETTINGS);

        assertThat(order.tryWrite(WEB, true)).isFalse();
        assertThat(order.tryWrite(SETTINGS, true)).isFalse();

        assertThat(woken).containsExactly(WEB);
        assertThat(order.tryWrite(WEB, true)).isTrue();
        order.onReconciled(WEB, order.latestChange());
        assertThat(woken).containsExactly(WEB, SETTINGS);
    }

    @Test
    void laterChangesOfABusyObjectHoldNothingUp() {
        change(WEB, SETTINGS);
        long seen = order.latestChange();
        change(SETTINGS);
        assertThat(order.tryWrite(WEB, false)).isFalse();

        order.onReconciled(SETTINGS, seen);

        assertThat(order.tryWrite(WEB, false)).isTrue();
    }

    @Test
    void onlyTheClusterScopeHoldsUpAnotherNamespace() {
        ResourceKey blog = key(ResourceType.DEPLOYMENTS, "blog");
        ResourceKey priority = ResourceKey.of(ResourceType.PRIORITY_CLASSES, "high");
        change(SHOP, SETTINGS, priority, blog);
        assertThat(order.tryWrite(blog, false)).isFalse();

        order.onReconciled(priority, order.latestChange());

        assertThat(woken).containsExactly(blog);
        assertThat(order.tryWrite(SETTINGS, false)).isFalse();
    }

    private void change(ResourceKey... keys) {
        order.onChanged(List.of(keys));
        woken.clear();
    }

    private static ResourceKey key(ResourceType type, String namespace) {
        return new ResourceKey(type, Namespace.of(namespace), "x");
    }
}
