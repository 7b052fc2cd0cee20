package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Json;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.workload.ServiceRef;

import java.nio.charset.StandardCharsets;

/** The names and labels of the objects that represent an imported service in a member cluster. */
public final class ImportNames {
    /** Label of derived Services and EndpointSlices: the imported service (KEP-1645). */
    public static final String SERVICE_NAME = "multicluster.kubernetes.io/service-name";

    /** Label of derived EndpointSlices: the cluster that exports (KEP-1645). */
    public static final String SOURCE_CLUSTER = "multicluster.kubernetes.io/source-cluster";

    private static final String PREFIX = "portolan-import-";
    private static final int MAX_SERVICE_NAME_LENGTH = 63;
    private static final int DIGEST_LENGTH = 16;

    private ImportNames() {}

    /**
     * Returns the name of the derived Service. It must be a DNS label, so a long name is truncated
     * and ends in a hash.
     */
    static String serviceName(String imported) {
        String name = PREFIX + imported;
        if (name.length() <= MAX_SERVICE_NAME_LENGTH) {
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
}
