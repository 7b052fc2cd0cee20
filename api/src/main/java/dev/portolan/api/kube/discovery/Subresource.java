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
        boolean isPod = kind.type().equals(ResourceType.PODS);
        boolean isProxied =
                (isPod || kind.type().equals(ResourceType.SERVICES))
                        && kinds.kinds().stream()
                                .anyMatch(other -> other.origin() == ServedKind.Origin.VIEW);
        if (isProxied && isPod) {
            all.add(new Subresource("ephemeralcontainers", "", "v1", "Pod", READ_WRITE));
            all.add(new Subresource("eviction", "policy", "v1", "Eviction", List.of("create")));
            all.add(new Subresource("resize", "", "v1", "Pod", READ_WRITE));
        }
        if (isProxied) {
            all.add(
                    new Subresource(
                            "proxy",
                            "",
                            "v1",
                            kind.kind() + "ProxyOptions",
                            List.of("create", "delete", "get", "patch", "update")));
        }
        if (kind.type().equals(ResourceType.NAMESPACES)) {
            all.add(new Subresource("finalize", "", "v1", "Namespace", List.of("update")));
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
