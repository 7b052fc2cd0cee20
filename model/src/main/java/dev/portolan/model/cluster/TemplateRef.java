package dev.portolan.model.cluster;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

/**
 * A reference to one template, as opposed to an earlier or later one of the same name.
 *
 * @param resource the {@link ResourceType}, such as {@code deployments.apps}
 * @param uid empty for a Namespace and an import, whose copies outlast a new UID, and for a copy
 *     that was made without a template
 */
public record TemplateRef(String resource, String namespace, String name, String uid) {
    public static TemplateRef of(ResourceKey key, String uid) {
        boolean goesByName =
                key.type().equals(ResourceType.NAMESPACES)
                        || key.type().equals(ResourceType.SERVICE_IMPORTS);
        return new TemplateRef(
                key.type().toString(), key.namespace().name(), key.name(), goesByName ? "" : uid);
    }

    public static TemplateRef of(StoredObject template) {
        return of(template.key(), template.content().uid());
    }

    public ResourceKey key() {
        return new ResourceKey(ResourceType.parse(resource), Namespace.of(namespace), name);
    }
}
