package dev.portolan.model.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Revision;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Merges the exports of one name into one service. The ports are the union of all exports; for
 * everything else, and for ports that clash, the oldest export wins. Every difference is reported
 * as a conflict (KEP-1645, <i>Constraints and Conflict Resolution</i>). Pure.
 */
public final class ExportConflicts {
    private ExportConflicts() {}

    /**
     * One member cluster's export of the service.
     *
     * @param since the creation time of the export
     * @param firstSeen the revision at which the federation first saw the service in that member;
     *     breaks ties between equally old exports
     */
    public record Export(Instant since, Revision firstSeen, MemberService.Spec spec) {
        /**
         * Returns a member's export of a service; empty if the service is not exported or has no
         * addresses. A ServiceExport in the control cluster applies to all members, and one in a
         * member applies only there.
         *
         * @param federationExportTime the creation time of the control cluster's ServiceExport, if
         *     there is one
         */
        public static Optional<Export> of(
                Optional<Instant> federationExportTime,
                Revision firstSeen,
                MemberService.Spec spec) {
            return spec.hasAddresses()
                    ? earliestExportTime(federationExportTime, spec.exportedAt())
                            .map(since -> new Export(since, firstSeen, spec))
                    : Optional.empty();
        }

        /**
         * Returns the earlier creation time of the control cluster's and the member's
         * ServiceExport; empty if neither exists.
         */
        public static Optional<Instant> earliestExportTime(
                Optional<Instant> federationExportTime, Optional<Instant> memberExportTime) {
            return Stream.concat(federationExportTime.stream(), memberExportTime.stream())
                    .min(Comparator.naturalOrder());
        }

        public ClusterName cluster() {
            return spec.cluster();
        }
    }

    /** The field in which an export differs from an older one. */
    public enum Field {
        TYPE("TypeConflict"),
        PORTS("PortConflict"),
        SESSION_AFFINITY("SessionAffinityConflict"),
        SESSION_AFFINITY_CONFIG("SessionAffinityConfigConflict"),
        INTERNAL_TRAFFIC_POLICY("InternalTrafficPolicyConflict"),
        TRAFFIC_DISTRIBUTION("TrafficDistributionConflict"),
        IP_FAMILIES("IPFamilyConflict"),
        LABELS("LabelsConflict"),
        ANNOTATIONS("AnnotationsConflict");

        private final String reason;

        Field(String reason) {
            this.reason = reason;
        }

        /**
         * Returns the reason of the Conflict condition, as the Multi-Cluster Services API defines
         * it.
         */
        public String reason() {
            return reason;
        }
    }

    /**
     * An export that differs from an older one.
     *
     * @param cluster the newer export's member
     * @param oldest the member whose export wins
     * @param message a description of the difference and of the value that is served
     */
    public record Conflict(ClusterName cluster, ClusterName oldest, Field field, String message) {}

    /**
     * The merged service, and the conflicts between its exports.
     *
     * @param sessionAffinitySeconds the timeout of ClientIP session affinity; empty without
     *     affinity
     * @param metadata the labels and annotations for the ServiceImports
     */
    public record Resolution(
            boolean headless,
            List<ServicePort> ports,
            Optional<Integer> sessionAffinitySeconds,
            ExportedMetadata metadata,
            TrafficSettings traffic,
            List<Conflict> conflicts) {
        public Resolution {
            ports = List.copyOf(ports);
            conflicts = List.copyOf(conflicts);
        }

        /**
         * Returns true if a member's export is ignored because its type differs from the oldest
         * export's.
         */
        public boolean excludes(ClusterName cluster) {
            return conflicts.stream()
                    .anyMatch(conflict ->
                            conflict.field() == Field.TYPE && conflict.cluster().equals(cluster));
        }

        /**
         * Returns the port of an exporter that takes the traffic for a port of the import. It has
         * the same number and protocol. Its name may differ, unless either name stands for another
         * port on the other side.
         *
         * @param exported all ports of the exporter's Service
         */
        public Optional<ServicePort> backingPort(ServicePort imported, List<ServicePort> exported) {
            return imported.findSameName(exported)
                    .or(() ->
                            exported.stream()
                                    .filter(imported::hasSameNumberAndProtocol)
                                    .filter(port -> port.findSameName(ports).isEmpty())
                                    .findFirst())
                    .filter(imported::hasSameNumberAndProtocol);
        }

        /** Returns true if an exporter has ports, but none of them backs a port of the import. */
        public boolean lostEveryPort(List<ServicePort> exported) {
            return !exported.isEmpty()
                    && ports.stream().allMatch(port -> backingPort(port, exported).isEmpty());
        }
    }

    /**
     * Merges the exports of one service.
     *
     * @throws IllegalArgumentException if the list is empty
     */
    public static Resolution resolve(List<Export> exports) {
        if (exports.isEmpty()) {
            throw new IllegalArgumentException("cannot resolve a service without exports");
        }
        List<Export> byAge =
                exports.stream()
                        .sorted(
                                Comparator.comparing(Export::since)
                                        .thenComparing(Export::firstSeen)
                                        .thenComparing(Export::cluster))
                        .toList();
        Export oldest = byAge.getFirst();
        boolean headless = oldest.spec().headless();
        List<Conflict> conflicts = new ArrayList<>();
        List<ServicePort> ports = new ArrayList<>();
        for (Export export : byAge) {
            if (export.spec().headless() == headless) {
                mergePorts(export, ports);
                conflicts.addAll(differences(export, oldest));
            } else {
                conflicts.add(typeConflict(export, oldest));
            }
        }
        return new Resolution(
                headless,
                ports,
                affinitySeconds(oldest.spec()),
                oldest.spec().exportedMetadata(),
                oldest.spec().traffic(),
                conflicts);
    }

    /**
     * Adds the ports whose name and number are both new. Kubernetes rejects a Service in which
     * either occurs twice.
     */
    private static void mergePorts(Export export, List<ServicePort> merged) {
        for (ServicePort port : export.spec().ports()) {
            if (port.findSameName(merged).isEmpty()
                    && merged.stream().noneMatch(port::hasSameNumberAndProtocol)) {
                merged.add(port);
            }
        }
    }

    /** A property on which exports must agree, with its label and value for messages. */
    private record Property(
            Field field, String label, Function<MemberService.Spec, Object> value) {}

    private static List<Conflict> differences(Export export, Export oldest) {
        boolean bothHaveAffinity =
                affinitySeconds(export.spec()).isPresent()
                        && affinitySeconds(oldest.spec()).isPresent();
        return Stream.of(
                        new Property(Field.PORTS, "the ports are", ExportConflicts::ports),
                        new Property(
                                bothHaveAffinity
                                        ? Field.SESSION_AFFINITY_CONFIG
                                        : Field.SESSION_AFFINITY,
                                "the session affinity is",
                                ExportConflicts::affinity),
                        new Property(
                                Field.INTERNAL_TRAFFIC_POLICY,
                                "the internal traffic policy is",
                                spec -> spec.traffic().internalTrafficPolicy()),
                        new Property(
                                Field.TRAFFIC_DISTRIBUTION,
                                "the traffic distribution is",
                                spec -> quoted(spec.traffic().trafficDistribution())),
                        new Property(
                                Field.IP_FAMILIES,
                                "the IP families are",
                                spec -> new TreeSet<>(spec.traffic().ipFamilies())),
                        new Property(
                                Field.LABELS,
                                "the exported labels are",
                                spec -> new TreeMap<>(spec.exportedMetadata().labels())),
                        new Property(
                                Field.ANNOTATIONS,
                                "the exported annotations are",
                                spec -> new TreeMap<>(spec.exportedMetadata().annotations())))
                .flatMap(property -> difference(property, export, oldest).stream())
                .toList();
    }

    private static Optional<Conflict> difference(Property property, Export export, Export oldest) {
        Object newer = property.value().apply(export.spec());
        Object older = property.value().apply(oldest.spec());
        if (newer.equals(older)) {
            return Optional.empty();
        }
        String outcome = property.field() == Field.PORTS ? "wins where they clash" : "is served";
        String message =
                "%s %s in %s but %s in the older export of %s, which %s"
                        .formatted(
                                property.label(),
                                display(newer),
                                export.cluster(),
                                display(older),
                                oldest.cluster(),
                                outcome);
        return Optional.of(
                new Conflict(export.cluster(), oldest.cluster(), property.field(), message));
    }

    private static String display(Object value) {
        return switch (value) {
            case Collection<?> items -> MessageText.list(items);
            case Map<?, ?> entries -> MessageText.list(entries.entrySet());
            default -> value.toString();
        };
    }

    private static Conflict typeConflict(Export export, Export oldest) {
        return new Conflict(
                export.cluster(),
                oldest.cluster(),
                Field.TYPE,
                "the service is "
                        + type(export)
                        + " in "
                        + export.cluster()
                        + " but "
                        + type(oldest)
                        + " in the older export of "
                        + oldest.cluster()
                        + ": the endpoints of "
                        + export.cluster()
                        + " are left out");
    }

    /**
     * Returns the session affinity timeout. Affinity needs a virtual IP, so it does not apply to a
     * headless service.
     */
    private static Optional<Integer> affinitySeconds(MemberService.Spec spec) {
        return spec.headless() ? Optional.empty() : spec.sessionAffinitySeconds();
    }

    private static String affinity(MemberService.Spec spec) {
        return affinitySeconds(spec)
                .map(timeout -> "ClientIP for " + timeout + " s")
                .orElse("None");
    }

    private static String type(Export export) {
        return export.spec().headless() ? "Headless" : "ClusterSetIP";
    }

    private static String quoted(String name) {
        return "\"" + name + "\"";
    }

    private static List<String> ports(MemberService.Spec spec) {
        return spec.ports().stream().map(ExportConflicts::formatPort).sorted().toList();
    }

    private static String formatPort(ServicePort port) {
        return "%s %d/%s %s"
                .formatted(port.name(), port.port(), port.protocol(), port.appProtocol())
                .strip();
    }
}
