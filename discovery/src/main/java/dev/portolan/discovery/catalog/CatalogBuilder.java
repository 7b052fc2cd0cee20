package dev.portolan.discovery.catalog;

import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.MemberService;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An incremental builder of {@link ServiceCatalog}s from stored objects. A ServiceExport exports a
 * service from all members. A MemberService reports one member's instance of a service, including a
 * local export. MemberClusters provide readiness, client networks and latencies.
 *
 * <p>The cost of a service change does not grow with the size of the catalog. Not thread-safe; the
 * catalogs are immutable.
 */
public final class CatalogBuilder {
    /** The resource types that the builder reads. It ignores all others. */
    public static final List<ResourceType> TYPES =
            List.of(
                    ResourceType.SERVICE_EXPORTS,
                    ResourceType.MEMBER_SERVICES,
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.GLOBAL_NAMES,
                    ResourceType.DNS_ENDPOINTS,
                    ResourceType.ZONE_DELEGATIONS);

    /**
     * The latest time that RFC 3339 can express. Later times can overflow the slow-start
     * arithmetic.
     */
    private static final Instant MAX_TIME = Instant.parse("9999-12-31T23:59:59Z");

    private record ReportSource(ServiceName service, ClusterName cluster) {}

    private final ServiceTableBuilder services = new ServiceTableBuilder();

    /**
     * The service and cluster of each report whose name does not follow {@link MemberService#key}.
     * Needed on removal, when only the key is known.
     */
    private final Map<ResourceKey, ReportSource> nonCanonicalReports = new HashMap<>();

    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private final GlobalNamesBuilder globalNames = new GlobalNamesBuilder();

    /** All objects except ServiceExports and MemberServices, retained for serialization. */
    private PersistentSortedMap<ResourceKey, StoredObject> nonServiceObjects =
            PersistentSortedMap.empty();

    private Map<ClusterName, List<String>> networks = Map.of();
    private MemberRoutingView view = MemberRoutingView.NONE;
    private boolean membersChanged;

    private final SlowStart slowStart;

    /** The latest time at which any member or service started serving. */
    private Instant latestServingStart = Instant.EPOCH;

    private Optional<Instant> nextRebuildAt = Optional.empty();

    /** The revision of each object that has changed since {@link #builtRevision}. */
    private final Map<ResourceKey, Revision> pendingRevisions = new HashMap<>();

    private Revision builtRevision = Revision.ZERO;

    /**
     * Creates a builder without slow start, the ramp that gives a member a growing share of the DNS
     * answers after it starts serving.
     */
    public CatalogBuilder() {
        this(SlowStart.NONE);
    }

    public CatalogBuilder(SlowStart slowStart) {
        this.slowStart = slowStart;
    }

    /**
     * Adds or replaces an object. Ignores it if a newer revision has been applied.
     *
     * @throws DocumentException if the object is malformed; its previous version stays in effect
     */
    public void put(StoredObject object) {
        ResourceKey key = object.key();
        if (isStaleElseRecord(key, object.revision())) {
            return;
        }
        ResourceType type = key.type();
        if (type.equals(ResourceType.SERVICE_EXPORTS)) {
            Instant since = object.content().createdAt().orElse(Instant.EPOCH);
            services.putExport(nameOf(key), since, object.revision());
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            putReport(object);
        } else if (GlobalNamesBuilder.TYPES.contains(type)) {
            globalNames.put(object);
            nonServiceObjects = nonServiceObjects.put(key, object);
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            MemberCluster member = MemberCluster.read(object.content());
            member.servingSince().ifPresent(this::recordServingStart);
            members.put(member.name(), member);
            nonServiceObjects = nonServiceObjects.put(key, object);
            membersChanged = true;
        }
    }

    /**
     * Removes an object. Ignores an unknown key.
     *
     * @param revision the revision of the deletion
     */
    public void remove(ResourceKey key, Revision revision) {
        if (isStaleElseRecord(key, revision)) {
            return;
        }
        nonServiceObjects = nonServiceObjects.remove(key);
        ResourceType type = key.type();
        if (type.equals(ResourceType.SERVICE_EXPORTS)) {
            services.removeExport(nameOf(key), revision);
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            removeReport(key, revision);
        } else if (GlobalNamesBuilder.TYPES.contains(type)) {
            globalNames.remove(key);
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            members.remove(new ClusterName(key.name()));
            membersChanged = true;
        }
    }

    private void recordServingStart(Instant start) {
        if (start.isAfter(MAX_TIME)) {
            throw new DocumentException("", "the time " + start + " is after the year 9999");
        }
        latestServingStart = start.isAfter(latestServingStart) ? start : latestServingStart;
    }

    /**
     * Returns the time of the next slow-start step, when the caller must rebuild even without
     * changes. Empty if no member is in slow start.
     */
    public Optional<Instant> nextRebuildAt() {
        return nextRebuildAt;
    }

    /** Builds a catalog in which no member is in slow start. */
    public ServiceCatalog build(Revision revision) {
        return build(revision, Instant.MAX);
    }

    /**
     * Builds a catalog from all objects applied so far.
     *
     * @param revision the revision up to which the input is complete; changes at or below it are
     *     ignored from now on
     */
    public ServiceCatalog build(Revision revision, Instant now) {
        if (membersChanged) {
            view = buildMemberView();
            membersChanged = false;
        }
        view = view.withTime(advanceSlowStart(now));
        builtRevision = revision;
        pendingRevisions.clear();
        return new ServiceCatalog(
                revision, services.build(), view, globalNames.build(), nonServiceObjects);
    }

    /**
     * Returns the time for which slow-start shares are computed. The time advances once per step,
     * so that other rebuilds leave the shares unchanged.
     */
    private Instant advanceSlowStart(Instant now) {
        Instant end = latestServingStart.plus(slowStart.duration());
        if (slowStart.duration().isZero() || !now.isBefore(end)) {
            nextRebuildAt = Optional.empty();
            return Instant.MAX;
        }
        if (nextRebuildAt.isPresent() && now.isBefore(nextRebuildAt.get())) {
            return view.evaluatedAt();
        }
        // A start time in the future must not postpone the steps of other members.
        nextRebuildAt =
                Optional.of(
                        slowStart.nextStep(
                                latestServingStart.isAfter(now) ? now : latestServingStart, now));
        return now;
    }

    /**
     * Returns true if the change is already superseded; otherwise records its revision. The initial
     * list has each object once and needs no check.
     */
    private boolean isStaleElseRecord(ResourceKey key, Revision revision) {
        if (builtRevision.equals(Revision.ZERO)) {
            return false;
        }
        Revision latest = pendingRevisions.getOrDefault(key, builtRevision);
        if (latest.isAfter(revision) || latest.equals(revision)) {
            return true;
        }
        pendingRevisions.put(key, revision);
        return false;
    }

    private void putReport(StoredObject object) {
        MemberService service = MemberService.read(object.content());
        service.spec().servingSince().ifPresent(this::recordServingStart);
        ServiceName name = new ServiceName(service.namespace(), service.spec().service());
        ClusterName cluster = service.spec().cluster();
        ResourceKey key = object.key();
        if (!key.equals(MemberService.key(name.namespace(), name.name(), cluster))) {
            removeReport(key, object.revision());
            nonCanonicalReports.put(key, new ReportSource(name, cluster));
        } else if (nonCanonicalReports.containsKey(key)) {
            removeReport(key, object.revision());
        }
        services.putReport(
                name, MemberServiceReport.of(object.created(), service.spec()), object.revision());
    }

    private void removeReport(ResourceKey key, Revision revision) {
        ReportSource source = nonCanonicalReports.remove(key);
        int dot = key.name().lastIndexOf('.');
        if (source != null) {
            services.removeReport(source.service(), source.cluster().value(), revision);
        } else if (dot > 0 && dot < key.name().length() - 1) {
            services.removeReport(
                    new ServiceName(key.namespace(), key.name().substring(0, dot)),
                    key.name().substring(dot + 1),
                    revision);
        }
    }

    /**
     * Returns the previous instance if nothing relevant changed, which is the usual case and keeps
     * cached answers valid.
     */
    private MemberRoutingView buildMemberView() {
        Map<ClusterName, MemberAvailability> availability = new HashMap<>();
        Map<ClusterName, List<String>> currentNetworks = new HashMap<>();
        members.forEach((name, member) -> {
            availability.put(name, MemberAvailability.of(member));
            currentNetworks.put(name, member.spec().networks());
        });
        ClientNetworks clientNetworks =
                currentNetworks.equals(networks)
                        ? view.networks()
                        : ClientNetworks.of(currentNetworks);
        networks = currentNetworks;
        var next =
                new MemberRoutingView(
                        availability,
                        clientNetworks,
                        NetworkPaths.of(members.values()),
                        slowStart,
                        view.evaluatedAt());
        return next.equals(view) ? view : next;
    }

    private static ServiceName nameOf(ResourceKey key) {
        return new ServiceName(key.namespace(), key.name());
    }
}
