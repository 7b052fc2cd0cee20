package dev.portolan.discovery;

import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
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
 * An incremental builder of {@link ServiceCatalog}s from stored objects. A ServiceExport exports a service from all members. A MemberService reports one member's instance of a service, including a local export. MemberClusters provide readiness, client networks and latencies.
 * 
 * <p>The cost of a service change does not grow with the size of the catalog. Not thread-safe; the catalogs are immutable.
 */
public final class CatalogBuilder {
    /**
 * The resource types that the builder reads. It ignores all others.
 */
    public static final List<ResourceType> TYPES =
            List.of(
                    ResourceType.SERVICE_EXPORTS,
                    ResourceType.MEMBER_SERVICES,
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.GLOBAL_NAMES,
                    ResourceType.DNS_ENDPOINTS,
                    ResourceType.ZONE_DELEGATIONS);

    /**
 * The latest time that RFC 3339 can express. Later times can overflow the slow-start arithmetic.
 */
    private static final Instant LATEST_TIME = Instant.parse("9999-12-31T23:59:59Z");

    private record Reporter(ServiceName service, ClusterName cluster) {}

    private final ServiceFold services = new ServiceFold(ServiceTable.EMPTY);

    /**
 * The service and cluster of each report whose name does not follow {@link MemberService#key}. Needed on removal, when only the key is known.
 */
    private final Map<ResourceKey, Reporter> oddlyNamed = new HashMap<>();

    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private final GlobalNamesBuilder names = new GlobalNamesBuilder();

    /**
 * All objects except ServiceExports and MemberServices, retained for serialization. There are few of them.
 */
    private final Map<ResourceKey, StoredObject> others = new TreeMap<>();

    private List<StoredObject> othersNow = List.of();

    private boolean namesTouched;
    private Map<ClusterName, List<String>> networks = Map.of();
    private MemberView view = MemberView.NONE;
    private boolean membersTouched;

    private final SlowStart slowStart;

    /**
 * The latest time at which any member or service started serving.
 */
    private Instant lastBegan = Instant.EPOCH;

    private Optional<Instant> nextStep = Optional.empty();

    /**
 * The revision of each object that has changed since {@link #built}.
 */
    private final Map<ResourceKey, Revision> changed = new HashMap<>();

    private Revision built = Revision.ZERO;

    /**
 * Creates a builder with slow start disabled.
 */
    public CatalogBuilder() {
        this(SlowStart.NONE);
    }

    public CatalogBuilder(SlowStart slowStart) {
        this.slowStart = slowStart;
    }

    /**
 * Adds or replaces an object. Ignores it if a newer revision has been applied.
 * @throws DocumentException if the object is malformed; its previous version stays in effect
 */
    public void put(StoredObject object) {
        ResourceKey key = object.key();
        if (isOld(key, object.revision())) {
            return;
        }
        ResourceType type = key.type();
        if (type.equals(ResourceType.SERVICE_EXPORTS)) {
            Instant since = object.content().createdAt().orElse(Instant.EPOCH);
            services.export(nameOf(key), since, object.revision());
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            putReport(object);
        } else if (GlobalNamesBuilder.TYPES.contains(type)) {
            names.put(object);
            others.put(key, object);
            namesTouched = true;
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            MemberCluster member = MemberCluster.read(object.content());
            member.servingSince().ifPresent(this::began);
            members.put(member.name(), member);
            others.put(key, object);
            membersTouched = true;
        }
    }

    /**
 * Removes an object. Ignores an unknown key.
 * @param revision the revision of the deletion
 */
    public void remove(ResourceKey key, Revision revision) {
        if (isOld(key, revision)) {
            return;
        }
        others.remove(key);
        ResourceType type = key.type();
        if (type.equals(ResourceType.SERVICE_EXPORTS)) {
            services.removeExport(nameOf(key), revision);
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            removeReport(key, revision);
        } else if (GlobalNamesBuilder.TYPES.contains(type)) {
            names.remove(key);
            namesTouched = true;
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            members.remove(new ClusterName(key.name()));
            membersTouched = true;
        }
    }

    private void began(Instant at) {
        if (at.isAfter(LATEST_TIME)) {
            throw new DocumentException("", "the time " + at + " is after the year 9999");
        }
        lastBegan = at.isAfter(lastBegan) ? at : lastBegan;
    }

    /**
 * Returns the time of the next slow-start step, when the caller must rebuild even without changes. Empty if no member is in slow start.
 */
    public Optional<Instant> nextStep() {
        return nextStep;
    }

    /**
 * Builds a catalog in which no member is in slow start.
 */
    public ServiceCatalog build(Revision revision) {
        return build(revision, Instant.MAX);
    }

    /**
 * Builds a catalog from all objects applied so far.
 * @param revision the revision up to which the input is complete; changes at or below it are ignored from now on
 */
    public ServiceCatalog build(Revision revision, Instant now) {
        if (namesTouched || membersTouched) {
            othersNow = List.copyOf(others.values());
        }
        namesTouched = false;
        if (membersTouched) {
            view = members();
            membersTouched = false;
        }
        view = view.at(step(now));
        built = revision;
        changed.clear();
        return new ServiceCatalog(revision, services.build(), view, names.build(), othersNow);
    }

    /**
 * Returns the time for which slow-start shares are computed. The time advances once per step, so that other rebuilds leave the shares unchanged.
 */
    private Instant step(Instant now) {
        Instant end = lastBegan.plus(slowStart.length());
        if (slowStart.length().isZero() || !now.isBefore(end)) {
            nextStep = Optional.empty();
            return Instant.MAX;
        }
        if (nextStep.isPresent() && now.isBefore(nextStep.get())) {
            return view.at();
        }
        // A start time in the future must not postpone the steps of other members.
        nextStep = Optional.of(slowStart.nextStep(lastBegan.isAfter(now) ? now : lastBegan, now));
        return now;
    }

    /**
 * Returns true if the change is already superseded; otherwise records its revision. The initial list has each object once and needs no check.
 */
    private boolean isOld(ResourceKey key, Revision revision) {
        if (built.equals(Revision.ZERO)) {
            return false;
        }
        Revision known = changed.getOrDefault(key, built);
        if (known.isAfter(revision) || known.equals(revision)) {
            return true;
        }
        changed.put(key, revision);
        return false;
    }

    private void putReport(StoredObject object) {
        MemberService service = MemberService.read(object.content());
        service.spec().servingSince().ifPresent(this::began);
        ServiceName name = new ServiceName(service.namespace(), service.spec().service());
        ClusterName cluster = service.spec().cluster();
        ResourceKey key = object.key();
        if (!key.equals(MemberService.key(name.namespace(), name.name(), cluster))) {
            removeReport(key, object.revision());
            oddlyNamed.put(key, new Reporter(name, cluster));
        } else if (oddlyNamed.containsKey(key)) {
            removeReport(key, object.revision());
        }
        services.report(name, Report.of(object.created(), service.spec()), object.revision());
    }

    private void removeReport(ResourceKey key, Revision revision) {
        Reporter odd = oddlyNamed.remove(key);
        int dot = key.name().lastIndexOf('.');
        if (odd != null) {
            services.removeReport(odd.service(), odd.cluster().value(), revision);
        } else if (dot > 0 && dot < key.name().length() - 1) {
            services.removeReport(
                    new ServiceName(key.namespace(), key.name().substring(0, dot)),
                    key.name().substring(dot + 1),
                    revision);
        }
    }

    /**
 * Returns the previous instance if nothing relevant changed, which is the usual case and keeps cached answers valid.
 */
    private MemberView members() {
        Map<ClusterName, Availability> availability = new HashMap<>();
        Map<ClusterName, List<String>> now = new HashMap<>();
        members.forEach((name, member) -> {
            availability.put(name, Availability.of(member));
            now.put(name, member.spec().networks());
        });
        ClientNetworks known = now.equals(networks) ? view.networks() : ClientNetworks.of(now);
        networks = now;
        var next =
                new MemberView(
                        availability, known, Paths.of(members.values()), slowStart, view.at());
        return next.equals(view) ? view : next;
    }

    private static ServiceName nameOf(ResourceKey key) {
        return new ServiceName(key.namespace(), key.name());
    }
}
