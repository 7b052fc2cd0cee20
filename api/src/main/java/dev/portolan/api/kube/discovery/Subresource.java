package dev.portolan.api.kube.discovery;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;

/** A subresource as API discovery lists it, with the type of its objects. */
record Subresource(String name, String group, String version, String kind, List<String> verbs) {
    private static final List<String> READ_WRITE = List.of("get", "patch", "update");

    static List<Subresource> of(ServedKind kind, KindRegistry kinds) {
        List<Subresource> all = new ArrayList<>();
        if (kind.type().equals(ResourceType.PODS)
                && kinds.kinds().stream()
                        .anyMatch(other -> other.origin() == ServedKind.Origin.VIEW)) {
            all.add(new Subresource("ephemeralcontainers", "", "v1", "Pod", READ_WRITE));
            all.add(new Subresource("eviction", "policy", "v1", "Eviction", List.of("create")));
        }
        if (kind.scale().isPresent()) {
            all.add(new Subresource("scale", "autoscaling", "v1", "Scale", READ_WRITE));
        }
        if (kind.hasStatus()) {
            all.add(
                    new Subresource(
                            "status", kind.group(), kind.version(), kind.kind(), READ_WRITE));
        }
        return all;
    }
}
