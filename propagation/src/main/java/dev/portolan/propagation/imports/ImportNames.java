package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;

import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The names and labels of the objects that represent an imported service in a member cluster. */
public final class ImportNames {
    /** Label of derived Services and EndpointSlices: the imported service (KEP-1645). */
    public static final String SERVICE_NAME = "multicluster.kubernetes.io/service-name";

    /** Label of derived EndpointSlices: the cluster that exports (KEP-1645). */
    public static final String SOURCE_CLUSTER = "multicluster.kubernetes.io/source-cluster";

    /**
     * Replaces {@link #SERVICE_NAME} on a mesh's backends, so that DNS does not count them twice.
     */
    private static final String BACKEND_OF = "portolan.dev/backend-of";

    private static final String PREFIX = "portolan-import-";
    private static final int MAX_SERVICE_NAME_LENGTH = 63;
    private static final int DIGEST_LENGTH = 16;

    private ImportNames() {}

    /**
     * Returns the name of the derived Service. It must be a DNS label, so a long name is truncated
     * and ends in a hash. Only such names have the full length, so no other import can be named
     * like one.
     */
    static String serviceName(String imported) {
        String name = PREFIX + imported;
        if (name.length() < MAX_SERVICE_NAME_LENGTH) {
            return name;
        }
        String digest =
                Hashing.sha256()
                        .hashString(imported, StandardCharsets.UTF_8)
                        .toString()
                        .substring(0, DIGEST_LENGTH);
        return name.substring(0, MAX_SERVICE_NAME_LENGTH - DIGEST_LENGTH - 1) + "-" + digest;
    }

    /** Returns the name of the first EndpointSlice for one exporting cluster. */
    static String sliceName(String imported, ClusterName source) {
        return serviceName(imported) + "." + source;
    }

    /**
     * Returns a port of the import for the derived Service or its EndpointSlices, which kube-proxy
     * matches by name. If there are several ports, each needs a name.
     */
    static ServicePort namedPort(MergedExport service, ServicePort port, int number) {
        boolean needsName = port.name().isEmpty() && service.resolution().ports().size() > 1;
        return new ServicePort(
                needsName ? "p" + port.port() : port.name(),
                port.protocol(),
                number,
                port.appProtocol());
    }

    /** Returns a new object with the metadata that marks it as part of an import. */
    static ObjectNode newObject(String apiVersion, String kind, ServiceRef imported, String name) {
        ObjectNode object = Json.object(apiVersion, kind);
        ObjectNode metadata =
                object.withObject("/metadata")
                        .put("namespace", imported.namespace().name())
                        .put("name", name);
        metadata.withObject("/labels")
                .put(ManagedMetadata.DERIVED, "import")
                .put(SERVICE_NAME, imported.name());
        return object;
    }

    /** Returns the service to whose import an object belongs. */
    public static Optional<ServiceRef> importedBy(Document object) {
        if (!ManagedMetadata.isImport(object)) {
            return Optional.empty();
        }
        if (!object.namespace().equals(Namespace.SYSTEM)) {
            return object.optionalText("metadata", "labels", SERVICE_NAME)
                    .or(() -> object.optionalText("metadata", "labels", BACKEND_OF))
                    .map(name -> new ServiceRef(object.namespace(), name));
        }
        String[] parts =
                object.text("metadata", "annotations", ManagedMetadata.DESTINATION).split("/", -1);
        return parts.length < 2
                ? Optional.empty()
                : Optional.of(new ServiceRef(Namespace.of(parts[0]), parts[1]));
    }

    /** Returns the import whose virtual IPs a Service provides. */
    public static Optional<ServiceRef> addressedBy(Document service) {
        return importedBy(service)
                .filter(_ -> !service.has("metadata", "labels", BACKEND_OF))
                .filter(imported ->
                        imported.namespace().equals(service.namespace())
                                || service.name()
                                        .equals(
                                                routeKey(ResourceType.SERVICES, imported.toString())
                                                        .name()));
    }

    /**
     * Returns 128 bits of a hash, so that no tenant can choose a name that collides with another's.
     */
    static String routeId(String destination) {
        return Hashing.sha256()
                .hashString(destination, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 32);
    }

    /** Returns the key of a gateway's object for a service or a pod. */
    static ResourceKey routeKey(ResourceType type, String destination) {
        return new ResourceKey(type, Namespace.SYSTEM, "route-" + routeId(destination));
    }

    /**
     * Replaces an object's metadata by that of a gateway's object. A tenant's labels and
     * annotations must not reach {@code portolan-system}.
     */
    static ObjectNode asRouteObject(ObjectNode object, String destination) {
        ResourceKey key = routeKey(ResourceType.SERVICES, destination);
        ObjectNode metadata =
                object.putObject("metadata")
                        .put("namespace", key.namespace().name())
                        .put("name", key.name());
        metadata.putObject("labels").put(ManagedMetadata.DERIVED, "import");
        metadata.putObject("annotations").put(ManagedMetadata.DESTINATION, destination);
        return object;
    }

    /** Returns the name of a Service or slice with one part of an import's endpoints. */
    static String backendName(ServiceRef imported, String part) {
        return "portolan-backend-" + routeId(imported + "/" + part);
    }

    /** Replaces an object's metadata by that of a mesh's backend. */
    static ObjectNode asBackend(ObjectNode object, ServiceRef imported, String part) {
        object.putObject("metadata")
                .put("namespace", imported.namespace().name())
                .put("name", backendName(imported, part))
                .putObject("labels")
                .put(ManagedMetadata.DERIVED, "import")
                .put(BACKEND_OF, imported.name());
        return object;
    }
}
