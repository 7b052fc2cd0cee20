package dev.portolan.cli.join;

import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The change to a member's CoreDNS that forwards {@code clusterset.local} to Portolan. {@code join}
 * applies it and {@code unjoin} reverts it.
 */
final class CoreDnsForwarding {
    private static final Namespace KUBE_SYSTEM = Namespace.of("kube-system");
    private static final ResourceKey MAIN_CONFIG_MAP =
            new ResourceKey(ResourceType.CONFIG_MAPS, KUBE_SYSTEM, "coredns");
    private static final ResourceKey CUSTOM_CONFIG_MAP =
            new ResourceKey(ResourceType.CONFIG_MAPS, KUBE_SYSTEM, "coredns-custom");
    private static final ResourceKey DEPLOYMENT =
            new ResourceKey(ResourceType.DEPLOYMENTS, KUBE_SYSTEM, "coredns");
    private static final String CUSTOM_FILE = "portolan.server";

    private final ClusterClient cluster;

    CoreDnsForwarding(ClusterClient cluster) {
        this.cluster = cluster;
    }

    /** Returns instructions for making the change manually. */
    static String instructions(List<String> resolvers) {
        return "Add this server block to the Corefile of the cluster DNS (usually `kubectl -n"
                + " kube-system edit configmap coredns`), in place of any other for"
                + " clusterset.local:\n"
                + CorefileEdit.block("", resolvers)
                + "For kube-dns, add this to stubDomains in the ConfigMap kube-system/kube-dns"
                + " instead: "
                + Json.tree(Map.of("clusterset.local", resolvers));
    }

    /**
     * Configures the forwarding. Returns empty on success, or the reason why the user must do it
     * manually.
     */
    Optional<String> forwardTo(List<String> resolvers) {
        try {
            Optional<Document> main =
                    cluster.get(MAIN_CONFIG_MAP).filter(found -> found.has("data", "Corefile"));
            if (main.isEmpty()) {
                return Optional.of(
                        "the cluster has no ConfigMap kube-system/coredns with a Corefile");
            }
            String corefile = main.get().text("data", "Corefile");
            if (Stream.concat(main.stream(), cluster.get(CUSTOM_CONFIG_MAP).stream())
                    .flatMap(found -> found.textMap("data").values().stream())
                    .anyMatch(CorefileEdit::servesZoneAlready)) {
                return Optional.of(
                        "its configuration already mentions clusterset.local; remove those lines"
                                + " unless they forward to the addresses below");
            }
            String block = CorefileEdit.block(corefile, resolvers);
            if (CorefileEdit.importsCustomServers(corefile)) {
                cluster.apply(
                        MemberManifests.object("v1", "ConfigMap", CUSTOM_CONFIG_MAP)
                                .edit(root -> root.withObject("/data").put(CUSTOM_FILE, block)));
            } else {
                write(main.get(), CorefileEdit.withBlock(corefile, block));
            }
            rollOut(
                    cluster.get(
                                    CorefileEdit.importsCustomServers(corefile)
                                            ? CUSTOM_CONFIG_MAP
                                            : MAIN_CONFIG_MAP)
                            .orElseThrow()
                            .text("metadata", "resourceVersion"));
            return Optional.empty();
        } catch (MemberException e) {
            if (e.reason() == MemberException.Reason.UNREACHABLE) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns true if CoreDNS has a block for {@code clusterset.local}, but does not name a
     * resolver.
     */
    boolean forwardsElsewhereThan(String resolver) {
        String all =
                Stream.of(MAIN_CONFIG_MAP, CUSTOM_CONFIG_MAP)
                        .flatMap(key -> cluster.get(key).stream())
                        .flatMap(found -> found.textMap("data").values().stream())
                        .collect(Collectors.joining());
        return all.contains("clusterset.local") && !all.contains(resolver);
    }

    /** Removes the forwarding server block, if present. */
    void restore() {
        if (cluster.get(CUSTOM_CONFIG_MAP)
                .filter(custom -> custom.has("data", CUSTOM_FILE))
                .isPresent()) {
            cluster.patch(
                    CUSTOM_CONFIG_MAP, patch -> patch.withObject("/data").putNull(CUSTOM_FILE));
        }
        cluster.get(MAIN_CONFIG_MAP)
                .ifPresent(main ->
                        write(main, CorefileEdit.withoutBlock(main.text("data", "Corefile"))));
        rollOut(null);
    }

    private void write(Document configMap, String corefile) {
        if (!corefile.equals(configMap.text("data", "Corefile"))) {
            cluster.patch(
                    MAIN_CONFIG_MAP,
                    patch -> {
                        patch.withObject("/metadata")
                                .put(
                                        "resourceVersion",
                                        configMap.text("metadata", "resourceVersion"));
                        patch.withObject("/data").put("Corefile", corefile);
                    });
        }
    }

    /**
     * Triggers a rolling restart of CoreDNS unless it already runs with this version of its
     * ConfigMap. Otherwise it would take up to two minutes to reload the mounted ConfigMap. A null
     * version removes the annotation that records it.
     */
    private void rollOut(@Nullable String version) {
        String annotation = "portolan.dev/corefile-version";
        cluster.get(DEPLOYMENT)
                .map(found -> found.textMap("spec", "template", "metadata", "annotations"))
                .filter(annotations -> !Objects.equals(annotations.get(annotation), version))
                .ifPresent(_ -> cluster.annotatePods(DEPLOYMENT, annotation, version));
    }
}
