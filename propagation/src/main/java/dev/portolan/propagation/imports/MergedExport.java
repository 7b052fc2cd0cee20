package dev.portolan.propagation.imports;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ExportConflicts;
import dev.portolan.model.service.ExportConflicts.Export;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An exported service, merged from all member clusters that export it.
 *
 * @param since the creation time of the oldest export
 * @param resolution the merged properties and their conflicts
 * @param exporters the report of each exporting member, sorted by member name; includes unreachable
 *     members, but not those excluded by a type conflict
 */
public record MergedExport(
        ServiceRef service,
        Instant since,
        ExportConflicts.Resolution resolution,
        List<MemberService.Spec> exporters) {
    public MergedExport {
        exporters = List.copyOf(exporters);
    }

    /**
     * One member's report of a service.
     *
     * @param createdRevision the revision at which it was first reported
     */
    public record ReportedService(Revision createdRevision, MemberService service) {}

    /**
     * Merges the members' reports into one entry per exported service.
     *
     * @param federationExports the creation time of each federation-wide ServiceExport
     */
    public static List<MergedExport> of(
            Map<ServiceRef, Instant> federationExports, List<ReportedService> services) {
        Map<ServiceRef, List<Export>> exports = new TreeMap<>();
        for (ReportedService reported : services) {
            MemberService service = reported.service();
            ServiceRef ref = new ServiceRef(service.namespace(), service.spec().service());
            Export.of(
                            Optional.ofNullable(federationExports.get(ref)),
                            reported.createdRevision(),
                            service.spec())
                    .ifPresent(export ->
                            exports.computeIfAbsent(ref, _ -> new ArrayList<>()).add(export));
        }
        List<MergedExport> mergedExports = new ArrayList<>();
        exports.forEach((ref, serviceExports) -> mergedExports.add(of(ref, serviceExports)));
        return mergedExports;
    }

    private static MergedExport of(ServiceRef service, List<Export> exports) {
        ExportConflicts.Resolution resolution = ExportConflicts.resolve(exports);
        List<MemberService.Spec> exporters =
                exports.stream()
                        .filter(export -> !resolution.excludes(export.cluster()))
                        .sorted(Comparator.comparing(Export::cluster))
                        .map(Export::spec)
                        .toList();
        Instant exportedSince =
                Collections.min(exports, Comparator.comparing(Export::since)).since();
        return new MergedExport(service, exportedSince, resolution, exporters);
    }

    /**
     * Applies a federation-wide export's list at once, because the members' reports show it only
     * later.
     */
    public MergedExport restrictedTo(AllowedCallers callers) {
        return new MergedExport(
                service,
                since,
                resolution,
                exporters.stream()
                        .map(exporter ->
                                exporter.withAllowedCallers(
                                        exporter.allowedCallers().intersect(callers)))
                        .toList());
    }

    public boolean headless() {
        return resolution.headless();
    }

    public List<ClusterName> clusters() {
        return exporters.stream().map(MemberService.Spec::cluster).toList();
    }
}
