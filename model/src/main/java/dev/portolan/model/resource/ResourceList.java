package dev.portolan.model.resource;

import java.util.List;

/**
 * The result of a list request: the objects as of {@code revision}, sorted by key. A watch can
 * continue from that revision.
 */
public record ResourceList(Revision revision, List<StoredObject> items) {
    public ResourceList {
        items = List.copyOf(items);
    }
}
