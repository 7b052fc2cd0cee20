package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * One run of API discovery against a member cluster. Blocks.
 *
 * @param cached the result of the previous run
 */
record ApiDiscovery(
        ClusterName member, MemberApi api, ApiCatalog cached, MemoryAllowance allowance) {
    private static final String JSON = "application/json";

    /** The group versions that are read at once, so that a few which hang do not add up. */
    private static final int CONCURRENT_GROUPS = 16;

    ApiDiscovery(ClusterName member, MemberApi api, ApiCatalog cached) {
        this(member, api, cached, new MemoryAllowance(member, "the list of APIs"));
    }

    ApiCatalog run() {
        Document core = getDiscoveryDocument("api", ApiCatalog.AGGREGATED_ACCEPT_HEADER);
        Document groups = getDiscoveryDocument("apis", ApiCatalog.AGGREGATED_ACCEPT_HEADER);
        List<ApiCatalog.Resource> resources = new ArrayList<>();
        Set<String> unavailable = ConcurrentHashMap.newKeySet();
        if (ApiCatalog.isAggregated(core) && ApiCatalog.isAggregated(groups)) {
            resources.addAll(ApiCatalog.readAggregated(core));
            resources.addAll(ApiCatalog.readAggregated(groups));
            groups.items("items").stream()
                    .filter(group -> group.findValuesAsText("freshness").contains("Stale"))
                    .forEach(group -> unavailable.add(group.at("/metadata/name").asText()));
        } else {
            resources.addAll(ApiCatalog.read(getDiscoveryDocument("api/v1", JSON)));
            var cachedByVersion =
                    cached.resources().stream()
                            .collect(Collectors.groupingBy(ApiCatalog.Resource::apiVersion));
            groupVersions(getDiscoveryDocument("apis", JSON)).stream()
                    .gather(
                            Gatherers.mapConcurrent(
                                    CONCURRENT_GROUPS,
                                    version ->
                                            discoverGroupVersion(
                                                    version, cachedByVersion, unavailable)))
                    .forEach(resources::addAll);
        }
        return new ApiCatalog(resources, unavailable);
    }

    /**
     * Discovers one group version, and keeps its cached resources on failure. A broken aggregated
     * API, such as metrics-server, must not hide the other groups.
     */
    private List<ApiCatalog.Resource> discoverGroupVersion(
            String version,
            Map<String, List<ApiCatalog.Resource>> cachedByVersion,
            Set<String> unavailable) {
        try {
            return ApiCatalog.read(getDiscoveryDocument("apis/" + version, JSON));
        } catch (MemberException e) {
            getDiscoveryDocument("api", JSON); // throws if the whole server is failing
            unavailable.add(version.replaceFirst("/.*", ""));
            List<ApiCatalog.Resource> kept = cachedByVersion.getOrDefault(version, List.of());
            allowance.charge(
                    kept.stream()
                            .mapToLong(resource ->
                                    MemoryAllowance.entryBytes(
                                            resource.apiVersion() + resource.kind()))
                            .sum());
            return kept;
        }
    }

    /**
     * Returns every {@code group/version} of an {@code APIGroupList}, with each group's preferred
     * version first.
     */
    private static Set<String> groupVersions(Document list) {
        Set<String> versions = new LinkedHashSet<>();
        for (JsonNode group : list.items("groups")) {
            versions.add(group.path("preferredVersion").path("groupVersion").asText());
            group.path("versions")
                    .forEach(version -> versions.add(version.path("groupVersion").asText()));
        }
        versions.remove("");
        return versions;
    }

    private Document getDiscoveryDocument(String path, String accept) {
        Document document =
                api.bodyIfFound(api.get(path, accept), "discover " + path)
                        .orElseThrow(() ->
                                MemberException.refused(
                                        member, "discover " + path + ": not found (HTTP 404)"));
        allowance.charge(document.treeBytes());
        return document;
    }
}
