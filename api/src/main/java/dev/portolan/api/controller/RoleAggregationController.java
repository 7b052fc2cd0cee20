package dev.portolan.api.controller;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.Consumer;

/**
 * Writes the aggregated rules into each ClusterRole that has an {@code aggregationRule}, for
 * clients to read. Authorization does not wait for this: it follows the selectors itself.
 */
record RoleAggregationController(ResourceStore store, RuleResolver resolver)
        implements Reconciler<ResourceKey> {

    private static final Logger LOG = LoggerFactory.getLogger(RoleAggregationController.class);

    /** The key that stands for all ClusterRoles, since a change of one can affect any other. */
    private static final ResourceKey ALL_ROLES = ResourceKey.of(ResourceType.CLUSTER_ROLES, "*");

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.CLUSTER_ROLES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(ALL_ROLES);
    }

    /** Updates every aggregated role. A failure of one does not stop the others. */
    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        boolean complete = true;
        for (StoredObject role : store.listLocal(ResourceType.CLUSTER_ROLES, Namespace.NONE)) {
            try {
                if (role.content().has("aggregationRule")) {
                    aggregate(role);
                }
            } catch (DocumentException | StoreException e) {
                LOG.warn(
                        "event=role-not-aggregated name={} reason=\"{}\"",
                        role.key().name(),
                        e.getMessage());
                complete = false;
            }
        }
        return complete ? ReconcileResult.DONE : ReconcileResult.RETRY;
    }

    /** A conflict needs no retry, because the change that caused it starts another pass. */
    private void aggregate(StoredObject role) {
        JsonNode rules =
                Json.array(
                        resolver.rulesOf(role.key()).orElse(List.of()).stream()
                                .distinct()
                                .toList());
        JsonNode stored = role.content().at("rules");
        if (!rules.equals(stored) && !(rules.isEmpty() && stored.isEmpty())) {
            store.write(Write.edit(role, root -> root.set("rules", rules)));
        }
    }
}
