package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.resource.Json;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.TrafficSettings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Writes the ServiceImport fields that are common to the control cluster and the member clusters.
 */
public final class ImportSpec {
    private ImportSpec() {}

    /**
     * Sets the spec and {@code status.clusters}, and adds missing exported labels and annotations.
     * Other fields are unchanged.
     *
     * @param ips the import's virtual IPs in the target cluster; may be empty
     */
    public static void fill(ObjectNode root, MergedExport service, List<String> ips) {
        addExportedMetadata(root, service);
        ObjectNode spec =
                root.withObject("/spec")
                        .put("type", service.headless() ? "Headless" : "ClusterSetIP");
        spec.set("ports", Json.array(service.resolution().ports()));
        spec.remove(List.of("ips", "trafficDistribution"));
        spec.setAll(Json.tree(service.resolution().traffic()));
        if (!ips.isEmpty()) {
            spec.set("ips", Json.array(ips));
            spec.set(
                    "ipFamilies", Json.array(ips.stream().map(TrafficSettings::familyOf).toList()));
        }
        setSessionAffinity(spec, service.resolution().sessionAffinitySeconds());
        ArrayNode clusters = root.withObject("/status").putArray("clusters");
        service.clusters().forEach(cluster -> clusters.addObject().put("cluster", cluster.value()));
    }

    /** Adds the exported labels and annotations. */
    static void addExportedMetadata(ObjectNode root, MergedExport service) {
        ExportedMetadata metadata = service.resolution().metadata();
        addMissing(root, "/metadata/labels", metadata.labels());
        addMissing(root, "/metadata/annotations", metadata.annotations());
    }

    private static void addMissing(ObjectNode root, String path, Map<String, String> entries) {
        new TreeMap<>(entries)
                .forEach((key, value) ->
                        root.withObject(path).putIfAbsent(key, TextNode.valueOf(value)));
    }

    /** Sets the session affinity fields, which are the same in a Service and a ServiceImport. */
    static void setSessionAffinity(ObjectNode spec, Optional<Integer> seconds) {
        spec.put("sessionAffinity", seconds.isPresent() ? "ClientIP" : "None");
        spec.remove("sessionAffinityConfig");
        seconds.ifPresent(timeout ->
                spec.withObject("/sessionAffinityConfig/clientIP").put("timeoutSeconds", timeout));
    }
}
