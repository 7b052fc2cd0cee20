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
 * Folds stored objects into a {@link ServiceCatalog}: ServiceExports say what every member exports,
 * MemberServices who has it, and what they export by themselves, MemberClusters who is ready, where
 * clients are and how far everything is. A change costs what it touches, however much there is. Not
 * safe for use by several threads; the catalogues that it makes are.
 */
public final class CatalogBuilder {
    /** The types that the catalogue is made of; other objects are ignored. */
    public static final List<ResourceType> TYPES =
            List.of(
                    ResourceType.SERVICE_EXPORTS,
                    ResourceType.MEMBER_SERVICES,
                    ResourceType.MEMBER_CLUSTERS,
                    ResourceType.GLOBAL_NAMES,
                    ResourceType.DNS_ENDPOINTS,
                    ResourceType.ZONE_DELEGATIONS);

    /** The end of RFC 3339. Later times can overflow the arithmetic of slow start. */
    private static final Instant LATEST_TIME = Instant.parse("9999-12-31T23:59:59Z");

    private record Reporter(ServiceName service, ClusterName cluster) {}

    private final ServiceFold services = new ServiceFold(ServiceTable.EMPTY);

    /** What reports are of whose names do not say it, as {@link MemberService#key} makes them. */
    private final Map<ResourceKey, Reporter> oddlyNamed = new HashMap<>();

    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private final GlobalNamesBuilder names = new GlobalNamesBuilder();

    /** All objects but exports and reports: few, and kept as they came. */
    private final Map<ResourceKey, StoredObject> others = new TreeMap<>();

    private List<StoredObject> othersNow = List.of();

    private boolean namesTouched;
    private Map<ClusterName, List<String>> networks = Map.of();
    private MemberView view = MemberView.NONE;
    private boolean membersTouched;

    private final SlowStart slowStart;

    /** When the last of all began that somebody has seen begin. */
    private Instant lastBegan = Instant.EPOCH;

    private Optional<Instant> nextStep = Optional.empty();

    /** What has changed since the last catalogue, which has everything up to {@link #built}. */
    private final Map<ResourceKey, Revision> changed = new HashMap<>();

    private Revision built = Revision.ZERO;

    /** Every member gets all the answers that it should from its first moment on. */
    public CatalogBuilder() {
        this(SlowStart.NONE);
    }

    public CatalogBuilder(SlowStart slowStart) {
        this.slowStart = slowStart;
    }

    /**
     * Takes in an object that was added or changed; one that is older than what is known is passed
     * over.
     *
     * @throws DocumentException when it does not have its type's shape; what was known of it before
     *     stays in force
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
     * Takes out an object; one that is not known is ignored.
     *
     * @param revision at which it was removed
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

    /** When the catalogue is to be built again though nothing changes; empty where never. */
    public Optional<Instant> nextStep() {
        return nextStep;
    }

    /** The catalogue of everything taken in so far, where nobody starts slowly. */
    public ServiceCatalog build(Revision revision) {
        return build(revision, Instant.MAX);
    }

    /**
     * The catalogue of everything taken in so far.
     *
     * @param revision up to which that is everything: what comes later and is older is not needed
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

    /** While somebody begins, shares are worked out anew at steps, and not at each change. */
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

    /** The first catalogue is made of a list, which has each object once. */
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

    /** Most changes of a member change nothing here: then what was worked out stays good. */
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
