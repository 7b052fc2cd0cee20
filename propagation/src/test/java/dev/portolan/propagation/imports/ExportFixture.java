package dev.portolan.propagation.imports;

import com.google.common.collect.Maps;

import dev.portolan.members.MemberTestManifests;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.service.TrafficSettings;
import dev.portolan.model.workload.ServiceRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A test fixture of member clusters that run the service {@code shop/web}, which has a
 * federation-wide export.
 */
final class ExportFixture {
    static final ServiceRef WEB = new ServiceRef(Namespace.of("shop"), "web");
    static final ServicePort HTTP = new ServicePort("http", "TCP", 80);

    private final List<MergedExport.ReportedService> services = new ArrayList<>();
    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private ExportedMetadata metadata = ExportedMetadata.NONE;
    private TrafficSettings traffic = TrafficSettings.DEFAULT;
    private boolean hasGateways = true;
    private boolean hasHostnames = true;
    private AllowedCallers callers = AllowedCallers.ALL;

    /**
     * Adds a member, which is Ready unless {@code status} sets conditions.
     *
     * @param spec additional spec fields, such as {@code 'podNetwork': 'blue'}
     */
    ExportFixture member(String name, String spec, String status) {
        String ready =
                "'conditions': [{'type': 'Ready', 'status': 'True', 'reason': '', 'message': '',"
                        + " 'lastTransitionTime': '2026-01-01T00:00:00Z'}]";
        MemberCluster member =
                MemberCluster.read(
                        MemberTestManifests.json(
                                "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://x:1' %s}, 'status': {%s}}"
                                        .formatted(
                                                name,
                                                spec.isEmpty() ? "" : ", " + spec,
                                                status.contains("conditions")
                                                        ? status
                                                        : ready
                                                                + (status.isEmpty()
                                                                        ? ""
                                                                        : ", " + status))));
        members.put(member.name(), member);
        return this;
    }

    ExportFixture member(String name) {
        return member(name, "", "");
    }

    /** Adds an exporter with the given number of ready pods, which listen on port 8080. */
    ExportFixture addExporter(String cluster, int pods) {
        return addExporter(cluster, pods, false, Optional.empty(), HTTP);
    }

    /** Sets the exported label and annotation values of the exporters that are added next. */
    ExportFixture withExportedMetadata(String label, String annotation) {
        metadata =
                new ExportedMetadata(
                        Map.of("example.org/tier", label), Map.of("example.org/note", annotation));
        return this;
    }

    ExportFixture addExporter(
            String cluster,
            int pods,
            boolean headless,
            Optional<Integer> affinity,
            ServicePort... ports) {
        List<ServiceEndpoint> endpoints =
                IntStream.range(0, pods)
                        .mapToObj(i ->
                                new ServiceEndpoint(
                                        "10." + cluster.length() + "." + i / 250 + "." + i % 250,
                                        headless && hasHostnames
                                                ? Optional.of("web-" + i)
                                                : Optional.empty(),
                                        true,
                                        "node-" + i,
                                        "zone-a",
                                        List.of()))
                        .toList();
        var spec =
                new MemberService.Spec(
                        "web",
                        new ClusterName(cluster),
                        headless,
                        List.of(ports),
                        headless ? List.of() : List.of("10.40.0.1"),
                        List.of(),
                        hasGateways ? List.of("192.0.2." + cluster.length()) : List.of(),
                        endpoints,
                        "",
                        Map.of(),
                        List.of(ports).stream()
                                .map(port ->
                                        new ServicePort(
                                                port.name(), port.protocol(), port.port() + 8000))
                                .toList(),
                        affinity,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        metadata,
                        traffic,
                        false,
                        callers,
                        List.of(),
                        /* placed= */ false);
        services.add(
                new MergedExport.ReportedService(
                        new Revision(services.size() + 1),
                        new MemberService(WEB.namespace(), spec)));
        return this;
    }

    /** Sets the routing fields of the exporters that are added next. */
    ExportFixture withTrafficSettings(String policy, String distribution, String... families) {
        traffic = new TrafficSettings(List.of(families), policy, distribution);
        return this;
    }

    /** Restricts the exporters that are added next. */
    ExportFixture withCallers(AllowedCallers allowed) {
        callers = allowed;
        return this;
    }

    /** Omits the gateway of the exporters that are added next. */
    ExportFixture withoutGateways() {
        hasGateways = false;
        return this;
    }

    /** Omits the host names of the pods that are added next. */
    ExportFixture withoutHostnames() {
        hasHostnames = false;
        return this;
    }

    /** Returns the same exports, moved to another namespace. */
    List<MergedExport> mergedExportsIn(Namespace namespace) {
        return MergedExport.of(
                Map.of(new ServiceRef(namespace, WEB.name()), Instant.EPOCH),
                services.stream()
                        .map(report ->
                                new MergedExport.ReportedService(
                                        Revision.ZERO,
                                        new MemberService(namespace, report.service().spec())))
                        .toList());
    }

    List<MergedExport> mergedExports() {
        return MergedExport.of(Map.of(WEB, Instant.EPOCH), services);
    }

    Map<ClusterName, MemberCluster> members() {
        return members;
    }

    MemberCluster member(ClusterName name) {
        return members.get(name);
    }

    /** Plans some services as changed. */
    Map<ResourceKey, Document> plan(
            ImportPlanner planner,
            ImportPlanner.Importer importer,
            List<MergedExport> exports,
            Instant now) {
        var exported = PersistentMap.copyOf(Maps.uniqueIndex(exports, MergedExport::service));
        return planner.plan(
                new ImportPlanner.Input(importer, exported, members, now), exported.keySet());
    }
}
