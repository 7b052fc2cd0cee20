package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.DefaultServiceAccount;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/**
 * Looks through every kind in a member's namespace for an object that its deletion would destroy.
 * Blocks.
 */
public record NamespaceInspector(MemberConnection connection, Namespace namespace) {
    /**
     * The ClusterRole that may list every kind. The control cluster does not hold it, so that no
     * propagated role can pass it on.
     */
    public static final String ROLE = "portolan:namespace-inspector";

    private static final String USER = "system:serviceaccount:portolan-system:namespace-inspector";
    private static final String METADATA_ONLY =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

    /** The ConfigMaps that a cluster puts into every namespace. */
    private static final Set<String> TRUST_BUNDLES =
            Set.of(
                    "kube-root-ca.crt",
                    "openshift-service-ca.crt",
                    "istio-ca-root-cert",
                    "istio-ca-crl");

    /** Exceeds the number of generated objects of any type, so that the first page decides. */
    private static final int PAGE_SIZE = 10;

    /** The most common occupants, which save the search through the other types. */
    private static final Set<ResourceType> LIKELY =
            Set.of(ResourceType.VOLUME_CLAIMS, ResourceType.DEPLOYMENTS, ResourceType.PODS);

    /**
     * An object that keeps a namespace.
     *
     * @param mayBeLeaving whether it is terminating, or follows another object
     */
    public record Occupant(ResourceKey key, boolean mayBeLeaving) {}

    /**
     * Returns an object other than events and those that every namespace has.
     *
     * @throws MemberException if a kind cannot be listed
     */
    public Optional<Occupant> findOccupant() {
        ApiCatalog catalog = connection.discover();
        Optional<Occupant> found =
                catalog.preferredVersions().values().stream()
                        .filter(resource ->
                                resource.namespaced()
                                        && !resource.type().equals(ResourceType.EVENTS)
                                        && holdsData(resource.type().group()))
                        .sorted(
                                Comparator.comparing((ApiCatalog.Resource resource) ->
                                                !LIKELY.contains(resource.type()))
                                        .thenComparing(ApiCatalog.Resource::type))
                        .map(this::firstOf)
                        .flatMap(Optional::stream)
                        .findFirst();
        for (String group : catalog.unavailableGroups()) {
            if (found.isEmpty() && holdsData(group)) {
                throw MemberException.refused(
                        connection.member(), "the API group " + group + " is unavailable");
            }
        }
        return found;
    }

    private static boolean holdsData(String group) {
        return !group.equals("events.k8s.io") && !group.endsWith("metrics.k8s.io");
    }

    private Optional<Occupant> firstOf(ApiCatalog.Resource resource) {
        MemberApi api = connection.api();
        ResourceType type = resource.type();
        String path = resource.path(namespace.name(), "") + "?limit=" + PAGE_SIZE;
        MemberApi.Response response = api.get(path, METADATA_ONLY);
        if (response.code() == 403) {
            response = api.getAs(USER, path, METADATA_ONLY);
        }
        if (response.code() == 404 || response.code() == 405) {
            return Optional.empty(); // The kind is not stored, as with Bindings.
        }
        for (JsonNode item : api.requireSuccess("list " + type, response).items("items")) {
            JsonNode metadata = item.path("metadata");
            var key = new ResourceKey(type, namespace, metadata.path("name").asText());
            if (!key.equals(DefaultServiceAccount.keyIn(namespace))
                    && !(type.equals(ResourceType.CONFIG_MAPS)
                            && TRUST_BUNDLES.contains(key.name()))) {
                return Optional.of(
                        new Occupant(
                                key,
                                metadata.has("deletionTimestamp")
                                        || metadata.has("ownerReferences")
                                        || resource.kind().equals("Endpoints")));
            }
        }
        return Optional.empty();
    }
}
