package dev.portolan.control.placement;

import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.workload.Workload;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The scheduling loop's copy of the store, like an informer cache in Kubernetes. Member clusters, placements, policies and other scheduling inputs are also kept in parsed form. An object that fails to parse is left out of those indexes, and its error appears in {@link #faults()}.
 * 
 * <p>Not thread-safe. Returned maps and sets are live and must not be modified.
 */
final class Mirror {
    private static final Duration RPO_OF_A_MISSING_POLICY = Duration.ofMinutes(5);

    private final TreeMap<ResourceKey, StoredObject> objects = new TreeMap<>();
    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private final Map<ResourceKey, Placement> placements = new TreeMap<>();
    private final Set<ResourceKey> unplaced = new TreeSet<>();
    private final Map<ResourceKey, Placement> pending = new TreeMap<>();
    private final Map<ResourceKey, PlacementPolicy> policies = new TreeMap<>();
    private final TreeMap<ResourceKey, PlacementQuota> quotas = new TreeMap<>();
    private final Map<ResourceKey, ProtectedApplication> applications = new TreeMap<>();
    private final Map<ResourceKey, MemberService> services = new TreeMap<>();
    private final Map<ResourceKey, String> faults = new HashMap<>();
    private final Economy economy = new Economy();
    private final AdoptableWorkloads adoptable = new AdoptableWorkloads();
    private final PlacePermissionCache permissions =
            new PlacePermissionCache(
                    new RuleResolver(
                            this::list,
                            key -> get(key).map(StoredObject::content),
                            this::noteUnreadableBinding));
    private final Set<ResourceKey> setAside = new HashSet<>();

    /**
 * The errors of invalid policies, keyed by the name that Placements use in {@code spec.policy}.
 */
    private final Map<String, String> policyFaults = new HashMap<>();

    private final Changes changes;
    private @Nullable PolicyMatcher matcher;
    private Revision revision = Revision.ZERO;

    Mirror(Changes changes) {
        this.changes = changes;
    }

    void clear(Revision at) {
        changes.everything();
        objects.clear();
        members.clear();
        adoptable.clear();
        placements.clear();
        unplaced.clear();
        pending.clear();
        policies.clear();
        permissions.clear();
        quotas.clear();
        applications.clear();
        services.clear();
        faults.clear();
        setAside.clear();
        policyFaults.clear();
        matcher = null;
        revision = at;
    }

    /**
 * Applies a watch event. Returns false if the cache is already at or beyond its revision.
 */
    boolean take(WatchEvent event) {
        if (!event.revision().isAfter(revision)) {
            return false;
        }
        revision = event.revision();
        if (event.type() == WatchEvent.Type.DELETED) {
            ruleOf(event.object().key()).ifPresent(gone -> changes.everything());
            remove(event.object().key());
        } else {
            put(event.object());
        }
        return true;
    }

    void put(StoredObject object) {
        Optional<Record> before = ruleOf(object.key());
        replace(object);
        if (!before.equals(ruleOf(object.key()))) {
            changes.everything();
        }
    }

    /**
 * Returns the object if it is a quota or a policy with workload affinity. A change of either forces the {@code SchedulingView} to rebuild its indexes.
 */
    private Optional<Record> ruleOf(ResourceKey key) {
        return Optional.ofNullable(policies.get(key))
                .filter(policy -> Neighbourhood.terms(policy).findAny().isPresent())
                .map(Record.class::cast)
                .or(() -> Optional.ofNullable(quotas.get(key)));
    }

    private void replace(StoredObject object) {
        ResourceKey key = object.key();
        remove(key);
        objects.put(key, object);
        ResourceType type = key.type();
        if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            read(object, MemberCluster::read)
                    .ifPresent(member -> {
                        members.put(member.name(), member);
                        adoptable.put(member, object.content());
                    });
        } else if (type.equals(ResourceType.PLACEMENTS)) {
            read(object, Mirror::readPlacement).ifPresent(placement -> put(key, placement));
        } else if (isPolicy(type)) {
            permissions.putPolicy(object);

            read(object, PlacementPolicy::read)
                    .ifPresentOrElse(
                            policy -> policies.put(key, policy),
                            () ->
                                    policyFaults.put(
                                            PlacementPolicy.display(key.namespace(), key.name()),
                                            faults.getOrDefault(key, "")));
        } else if (type.equals(ResourceType.PLACEMENT_QUOTAS)) {
            read(object, PlacementQuota::read).ifPresent(quota -> quotas.put(key, quota));
        } else if (type.equals(ResourceType.PROTECTED_APPLICATIONS)) {
            read(object, ProtectedApplication::read)
                    .ifPresent(application -> applications.put(key, application));
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            read(object, MemberService::read).ifPresent(service -> services.put(key, service));
        }
    }

    /**
 * Parses a placement, and throws if its total reservation overflows. The overflow would otherwise fail every decision.
 */
    private static Placement readPlacement(Document document) {
        Placement placement = Placement.read(document);
        var _ =
                placement
                        .spec()
                        .request()
                        .times(
                                placement.spec().clusters().stream()
                                        .mapToLong(ClusterReplicas::replicas)
                                        .sum());
        return placement;
    }

    private void put(ResourceKey key, Placement whole) {
        if (whole.status().conditions().stream()
                .anyMatch(condition -> SetAsideEvents.REASON.equals(condition.reason()))) {
            setAside.add(key);
        }
        Placement placement = economy.inBrief(whole);
        placements.put(key, placement);
        if (placement.status().unplaced() > 0) {
            unplaced.add(key);
        }
        if (placement.status().clusters().stream()
                .anyMatch(seen -> seen.pending() > 0 || seen.refusal().isPresent())) {
            pending.put(key, placement);
        }
    }

    private void remove(ResourceKey key) {
        changes.stored(key);
        objects.remove(key);
        faults.remove(key);
        setAside.remove(key);
        if (isPolicy(key.type())) {
            policyFaults.remove(PlacementPolicy.display(key.namespace(), key.name()));
            matcher = null;
        }
        placements.remove(key);
        unplaced.remove(key);
        pending.remove(key);
        policies.remove(key);
        permissions.removePolicy(key);
        quotas.remove(key);
        applications.remove(key);
        services.remove(key);
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            adoptable.remove(key.name());
            members.keySet().removeIf(name -> name.value().equals(key.name()));
        }
    }

    private <T> Optional<T> read(StoredObject object, Function<Document, T> reader) {
        try {
            return Optional.of(reader.apply(object.content()));
        } catch (RuntimeException e) {
            faults.put(object.key(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    static boolean isPolicy(ResourceType type) {
        return type.equals(ResourceType.PLACEMENT_POLICIES)
                || type.equals(ResourceType.CLUSTER_PLACEMENT_POLICIES);
    }

    /**
 * Returns the store revision that the cache reflects.
 */
    Revision revision() {
        return revision;
    }

    Optional<StoredObject> get(ResourceKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    Collection<StoredObject> all() {
        return objects.values();
    }

    /**
 * Returns the objects of a type in a namespace, sorted by name.
 */
    List<Document> list(ResourceType type, Namespace namespace) {
        List<Document> found = new ArrayList<>();
        for (StoredObject object : objects.tailMap(new ResourceKey(type, namespace, "")).values()) {
            if (!object.key().type().equals(type) || !object.key().namespace().equals(namespace)) {
                break;
            }
            found.add(object.content());
        }
        return found;
    }

    Map<ClusterName, MemberCluster> members() {
        return members;
    }

    /**
 * Returns all placements, in the reduced form of {@link Economy#inBrief(Placement)}.
 */
    Map<ResourceKey, Placement> placements() {
        return placements;
    }

    /**
 * Returns the keys of the placements that have unplaced replicas.
 */
    Set<ResourceKey> unplaced() {
        return unplaced;
    }

    /**
 * Returns the placements whose pods a member keeps pending or refuses to create.
 */
    Collection<Placement> pending() {
        return pending.values();
    }

    Optional<Placement> placement(ResourceKey key) {
        return Optional.ofNullable(placements.get(key));
    }

    Map<ResourceKey, PlacementPolicy> policies() {
        return policies;
    }

    PolicyMatcher matcher() {
        if (matcher == null) {
            matcher = new PolicyMatcher(policies.values());
        }
        return matcher;
    }

    /**
 * Returns true if the stored Placement has a condition with the reason {@code SetAside}: the loop could not schedule it.
 */
    boolean isSetAside(ResourceKey placement) {
        return setAside.contains(placement);
    }

    /**
 * Returns the parse error of a Placement or of its policy, if there is one.
 */
    Optional<String> faultOf(ResourceKey placement) {
        if (faults.containsKey(placement)) {
            return Optional.of(placement + " is invalid: " + faults.get(placement));
        }
        return placement(placement)
                .map(found -> found.spec().policy())
                .filter(policyFaults::containsKey)
                .map(policy -> policy + " is invalid: " + policyFaults.get(policy));
    }

    Map<ResourceKey, PlacementQuota> quotas() {
        return quotas;
    }

    List<PlacementQuota> quotasOf(Namespace namespace) {
        return quotas.values().stream()
                .filter(quota -> quota.namespace().equals(namespace))
                .toList();
    }

    Collection<MemberService> services() {
        return services.values();
    }

    Optional<ProtectedApplication> application(ResourceKey key) {
        return Optional.ofNullable(applications.get(key));
    }

    PlacePermissionCache permissions() {
        return permissions;
    }

    private void noteUnreadableBinding(Document binding, DocumentException problem) {
        ResourceType type =
                binding.namespace().isNone()
                        ? ResourceType.CLUSTER_ROLE_BINDINGS
                        : ResourceType.ROLE_BINDINGS;
        faults.put(
                new ResourceKey(type, binding.namespace(), binding.name()),
                String.valueOf(problem.getMessage()));
    }

    AdoptableWorkloads adoptable() {
        return adoptable;
    }

    /**
     * Returns the placement that a decision on a workload starts from, adoptable copies included.
     */
    Optional<Placement> startingPoint(Workload workload) {
        ResourceKey key = Placement.key(workload.ref());
        Optional<Placement> decided = placement(key);
        return adoptable.startingPoint(workload, decided.flatMap(_ -> get(key))).or(() -> decided);
    }

    VolumePlaces volumes() {
        return new VolumePlaces(applications.values(), this::rpo);
    }

    private Duration rpo(String policy) {
        return get(ResourceKey.of(ResourceType.REPLICATION_POLICIES, policy))
                .flatMap(object -> read(object, ReplicationPolicy::read))
                .map(found -> found.spec().rpoDuration())
                .orElse(RPO_OF_A_MISSING_POLICY);
    }

    /**
 * Returns the error message of each object that failed to parse.
 */
    Map<ResourceKey, String> faults() {
        return faults;
    }

    WorkloadReader reader() {
        return new WorkloadReader(
                namespace -> list(ResourceType.SERVICES, namespace),
                key -> get(key).map(StoredObject::content),
                () -> list(ResourceType.PRIORITY_CLASSES, Namespace.NONE));
    }
}
