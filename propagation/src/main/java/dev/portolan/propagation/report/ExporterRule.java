package dev.portolan.propagation.report;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.RouteReference;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a member may serve a name. If the control cluster has the template of a Service
 * or route, only the members count in which it has placed that, and those that its ServiceExport
 * names. Pure.
 */
public enum ExporterRule {
    /** The member has, or has had, a copy. A copy serves until it is gone. */
    PLACED,
    ADMITTED,
    REFUSED;

    /** The annotation of a ServiceExport in the control cluster that names further members. */
    public static final String EXPORTERS = "portolan.dev/exporters";

    /**
     * @param stored the member's stored report
     */
    static ExporterRule decide(
            FederationSnapshot snapshot,
            ServiceRef service,
            ClusterName member,
            Optional<StoredObject> stored) {
        ResourceKey template =
                RouteReference.reportedBy(
                                MemberService.key(service.namespace(), service.name(), member))
                        .orElseGet(() -> service.key(ResourceType.SERVICES));
        Set<ClusterName> targets = snapshot.intents().membersOf(template);
        Optional<StoredObject> managed = snapshot.objects().find(template);
        boolean isManaged = managed.isPresent();
        Optional<MemberService.Spec> report =
                stored.flatMap(MemberServiceDiff::read).map(MemberService::spec);
        // A report that is older than the template tells of an earlier one.
        boolean wasPlaced =
                report.filter(MemberService.Spec::placed).isPresent()
                        && managed.filter(found ->
                                        stored.orElseThrow().revision().isAfter(found.created()))
                                .isPresent();
        // A restored state does not know where the lost one has placed the service.
        if (targets.contains(member)
                || wasPlaced
                || (isManaged && snapshot.intents().control().isStale())) {
            return PLACED;
        }
        Optional<String> named =
                snapshot.objects()
                        .find(service.key(ResourceType.SERVICE_EXPORTS))
                        .flatMap(export ->
                                export.content()
                                        .optionalText("metadata", "annotations", EXPORTERS));
        if (named.isPresent()) {
            return Splitter.on(',')
                            .trimResults()
                            .splitToStream(named.get())
                            .anyMatch(member.value()::equals)
                    ? ADMITTED
                    : REFUSED;
        }
        // During an adoption, the template is stored before its Placement.
        boolean awaitsPlacement =
                targets.isEmpty() && report.filter(MemberService.Spec::hasAddresses).isPresent();
        return awaitsPlacement || !isManaged ? ADMITTED : REFUSED;
    }

    /** Decides with the report that the snapshot has. */
    public static ExporterRule decide(
            FederationSnapshot snapshot, ServiceRef service, ClusterName member) {
        Optional<StoredObject> stored =
                snapshot.objects()
                        .find(MemberService.key(service.namespace(), service.name(), member));
        return decide(snapshot, service, member, stored);
    }

    /** Returns the services whose template, placement or export has changed. */
    public static Set<ServiceRef> affectedBy(FederationChange change) {
        Set<ServiceRef> services = new HashSet<>();
        for (ResourceKey key : Sets.union(change.objects(), change.desired())) {
            if (key.type().equals(ResourceType.SERVICES)
                    || key.type().equals(ResourceType.SERVICE_EXPORTS)) {
                services.add(new ServiceRef(key.namespace(), key.name()));
            } else if (change.after().services().routes().contains(key)) {
                services.add(RouteReference.reportedAs(key));
            }
        }
        return services;
    }

    /** Returns the part of a member's report that counts. */
    Optional<MemberService> apply(MemberService report) {
        MemberService.Spec spec = report.spec();
        Optional<MemberService.Spec> counted =
                switch (this) {
                    case PLACED -> Optional.of(spec.withPlaced(spec.hasAddresses()));
                    case ADMITTED -> Optional.of(spec);
                    case REFUSED ->
                            Optional.of(
                                            MemberService.Spec.empty(spec.service(), spec.cluster())
                                                    .withImportIps(spec.importIps()))
                                    .filter(_ -> !spec.importIps().isEmpty());
                };
        return counted.map(found -> new MemberService(report.namespace(), found));
    }
}
