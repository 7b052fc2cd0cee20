package dev.portolan.api.kube.watch;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import java.util.ArrayList;
import java.util.List;

/**
 * The objects of an applied CustomResourceDefinition. Their watch closes when the definition
 * changes or goes. A watch from before a change expires, so that the client lists them again under
 * the new schema.
 *
 * <p>One subscription covers both the objects and the definition. That keeps their order: a client
 * gets the deletion of every object before its watch ends.
 *
 * @param definitionRevision the revision of the definition with which the watch renders objects
 */
record AppliedCollection(
        ResourceStore store, ResourceType type, Namespace namespace, Revision definitionRevision)
        implements WatchSource {
    private static final ResourceType CRDS = ResourceType.CUSTOM_RESOURCE_DEFINITIONS;

    @Override
    public ResourceList list(ReadConsistency level) {
        return store.list(type, namespace, level);
    }

    @Override
    public ResourceStore.Subscription subscribe(Revision from, WatchListener listener) {
        ResourceKey definition = ResourceKey.of(CRDS, type.toString());
        boolean changedBeforeStart =
                store.getLocal(definition)
                        .filter(stored -> stored.revision().equals(definitionRevision))
                        .isEmpty();
        if (changedBeforeStart) {
            throw changed(StoreException.Reason.EXPIRED);
        }
        return store.watch(
                List.of(type, CRDS), Namespace.NONE, from, new Filter(definition, listener));
    }

    private StoreException changed(StoreException.Reason reason) {
        return new StoreException(
                reason,
                "the CustomResourceDefinition " + type + " has changed: list, and watch again");
    }

    private final class Filter implements WatchListener {
        private final ResourceKey definition;
        private final WatchListener listener;
        private boolean ended;

        Filter(ResourceKey definition, WatchListener listener) {
            this.definition = definition;
            this.listener = listener;
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            if (ended) {
                return;
            }
            List<WatchEvent> selected = new ArrayList<>();
            boolean isPast = false;
            for (int i = 0; i < events.size() && !ended; i++) {
                ResourceKey key = events.get(i).object().key();
                if (key.type().equals(type)
                        && (namespace.isNone() || namespace.equals(key.namespace()))) {
                    selected.add(events.get(i));
                }
                ended = key.equals(definition) && changesKind(events.get(i));
                isPast = !events.get(i).revision().isAfter(definitionRevision);
            }
            if (!selected.isEmpty()) {
                listener.onEvents(selected);
            }
            if (ended) {
                listener.onClosed(
                        changed(
                                isPast
                                        ? StoreException.Reason.EXPIRED
                                        : StoreException.Reason.CLOSED));
            }
        }

        private boolean changesKind(WatchEvent event) {
            Document next = event.object().content();
            return event.type() == WatchEvent.Type.DELETED
                    || event.previous()
                            .filter(old -> !old.content().at("spec").equals(next.at("spec")))
                            .isPresent();
        }

        @Override
        public void onClosed(StoreException reason) {
            if (!ended) {
                listener.onClosed(reason);
            }
        }
    }
}
