package dev.portolan.discovery.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.service.ExportConflicts;
import dev.portolan.model.service.ServicePort;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A multi-cluster service, merged from all member clusters that export it.
 *
 * @param answerGateways whether clients inside members also get gateway addresses ({@code
 *     portolan.dev/answer: gateways})
 * @param ports the union of the exporters' ports; the oldest export wins a conflict
 * @param exporters sorted by cluster name, without exporters of a conflicting type
 * @param importIps the ServiceImport's IPs in each importing member
 * @param conflicts the properties on which the exports disagree
 */
@RecordBuilder
public record ImportedService(
        ServiceName name,
        ImportType type,
        boolean answerGateways,
        List<ServicePort> ports,
        List<ServiceExporter> exporters,
        Map<ClusterName, List<String>> importIps,
        List<ExportConflicts.Conflict> conflicts)
        implements ImportedServiceBuilder.With {
    public ImportedService {
        ports = List.copyOf(ports);
        exporters = List.copyOf(exporters);
        importIps = ImmutableCopy.of(importIps);
        conflicts = List.copyOf(conflicts);
    }

    /** Returns a copy with only the exporters in the given members. */
    public ImportedService restrictedTo(Set<ClusterName> members) {
        return withExporters(
                exporters.stream()
                        .filter(exporter -> members.contains(exporter.cluster()))
                        .toList());
    }

    public ImportedService mapExporters(UnaryOperator<ServiceExporter> mapper) {
        return withExporters(exporters.stream().map(mapper).toList());
    }

    /** Returns the ServiceImport's IPs in a member, or an empty list if none is allocated yet. */
    public List<String> importIps(ClusterName member) {
        return importIps.getOrDefault(member, List.of());
    }
}
