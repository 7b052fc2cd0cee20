package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.service.TrafficSettings;

import java.util.Comparator;
import java.util.List;

/**
 * Builds and reads the selectorless Service that provides the virtual IPs of an imported service in
 * a member cluster. Pure.
 *
 * <p>The Service requests an address of every IP family that the member has, and the import uses
 * only the exported families. A member therefore never rejects it for its family, and a change of
 * the exported families never touches an immutable field.
 */
public final class DerivedService {
    /** Annotation: the IP families of the import, separated by commas. */
    private static final String IP_FAMILIES_ANNOTATION = "portolan.dev/ip-families";

    private DerivedService() {}

    /**
     * Builds the Service. It omits {@code trafficDistribution}, because kube-proxy reads only the
     * hints in the EndpointSlices.
     */
    static ObjectNode build(MergedExport imported) {
        TrafficSettings traffic = imported.resolution().traffic();
        ObjectNode object =
                ImportNames.newObject(
                        "v1",
                        "Service",
                        imported.service(),
                        ImportNames.serviceName(imported.service().name()));
        object.withObject("/metadata/annotations")
                .put(IP_FAMILIES_ANNOTATION, String.join(",", traffic.ipFamilies()));
        ImportSpec.addExportedMetadata(object, imported);
        ObjectNode spec =
                object.withObject("/spec")
                        .put("type", "ClusterIP")
                        .put("ipFamilyPolicy", "PreferDualStack")
                        .put("internalTrafficPolicy", traffic.internalTrafficPolicy());
        ImportSpec.setSessionAffinity(spec, imported.resolution().sessionAffinitySeconds());
        spec.set(
                "ports",
                Json.array(
                        imported.resolution().ports().stream()
                                .map(port -> ImportNames.namedPort(imported, port, port.port()))
                                .toList()));
        return object;
    }

    /**
     * Builds a Service that leads to the managed gateway. It lies beside the gateway's pods and
     * selects them, so it follows them without the control cluster.
     *
     * @param ports the entries of {@code spec.ports}
     */
    static ObjectNode toGateway(MergedExport imported, String destination, List<ObjectNode> ports) {
        ObjectNode object = ImportNames.asRouteObject(build(imported), destination);
        object.withObject("/metadata/annotations")
                .put(
                        IP_FAMILIES_ANNOTATION,
                        String.join(",", imported.resolution().traffic().ipFamilies()));
        object.withObject("/spec/selector").put("app.kubernetes.io/name", GatewayObjects.NAME);
        object.withObject("/spec")
                .put("internalTrafficPolicy", "Cluster")
                .putArray("ports")
                .addAll(ports);
        return object;
    }

    /** Returns the addresses of a derived Service that its import uses, the primary one first. */
    public static List<String> importIps(Document derived) {
        return importIps(
                derived,
                List.of(
                        derived.annotations()
                                .getOrDefault(IP_FAMILIES_ANNOTATION, "IPv4,IPv6")
                                .split(",")));
    }

    static List<String> importIps(Document derived, List<String> families) {
        return clusterIps(derived).stream()
                .filter(ip -> families.contains(TrafficSettings.familyOf(ip)))
                .sorted(
                        Comparator.comparingInt(
                                ip -> families.indexOf(TrafficSettings.familyOf(ip))))
                .toList();
    }

    /** Returns all cluster IPs that a member has allocated to a Service. */
    public static List<String> clusterIps(Document service) {
        List<String> ips = ObjectFields.strings(service.at("spec", "clusterIPs"));
        String primaryIp = service.text("spec", "clusterIP");
        return !ips.isEmpty() || primaryIp.isEmpty() ? ips : List.of(primaryIp);
    }
}
