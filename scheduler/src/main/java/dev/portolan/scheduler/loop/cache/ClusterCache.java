package dev.portolan.scheduler.loop.cache;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.FormerPolicy;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.quantity.ResourceVector;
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
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.policy.PlacePermissionCache;
import dev.portolan.scheduler.loop.policy.PolicyMatcher;
import dev.portolan.scheduler.loop.policy.WorkloadAffinityIndex;
import dev.portolan.scheduler.loop.volume.ProtectedVolumeLocator;
import dev.portolan.scheduler.loop.workload.WorkloadReader;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The scheduling loop's copy of the store, like an informer cache in Kubernetes. Member clusters,
 * placements, policies and other scheduling inputs are also kept in parsed form. An object that
 * fails to parse is left out of those indexes, and its error appears in {@link #parseErrors()}.
 *
 * <p>Not thread-safe. Returned maps and sets are live and must not be modified.
 */
public final class ClusterCache {
    private static final Duration DEFAULT_RPO = Duration.ofMinutes(5);

    private final TreeMap<ResourceKey, StoredObject> objects = new TreeMap<>();
    private final Map<ClusterName, MemberCluster> members = new TreeMap<>();
    private final Map<ResourceKey, Placement> placements = new TreeMap<>();
    private final Set<ResourceKey> unplaced = new TreeSet<>();
    private final Map<ResourceKey, PlacementPolicy> policies = new TreeMap<>();
    private final TreeMap<ResourceKey, PlacementQuota> quotas = new TreeMap<>();
    private final TreeMap<ResourceKey, ProtectedApplication> applications = new TreeMap<>();
    private final Map<ResourceKey, MemberService> services = new TreeMap<>();
    private final Map<ResourceKey, String> parseErrors = new HashMap<>();
    private final ModelInterner interner = new ModelInterner();
    private final AdoptableWorkloads adoptable = new AdoptableWorkloads();
    private final PlacePermissionCache permissions =
            new PlacePermissionCache(
                    new RuleResolver(
                            this::list,
                            key -> get(key).map(StoredObject::content),
                            this::recordInvalidBinding));
    private final Set<ResourceKey> skipped = new HashSet<>();

    private final Map<ResourceKey, Integer> policyDigests = new HashMap<>();
    private final SetMultimap<PolicyUse, ResourceKey> policyUses = HashMultimap.create();

    /** The number of changes to the members' labels and locations. */
    private long memberEdits;

    private final ChangeTracker changes;
    private PolicyMatcher matcher = new PolicyMatcher();
    private Revision revision = Revision.ZERO;

    private record PolicyUse(Optional<ResourceKey> policy, boolean hasPods) {
        static PolicyUse of(Placement placement) {
            return new PolicyUse(placement.policyKey(), placement.spec().request().pods() > 0);
        }
    }

    /** A version of what users edit to choose a workload's members. Only equality has a meaning. */
    public record EditVersion(int policy, long members) {}

    public ClusterCache(ChangeTracker changes) {
        this.changes = changes;
    }

    public void clear(Revision listRevision) {
        changes.invalidateAll();
        objects.clear();
        members.clear();
        adoptable.clear();
        placements.clear();
        unplaced.clear();
        policies.clear();
        policyDigests.clear();
        policyUses.clear();
        permissions.clear();
        quotas.clear();
        applications.clear();
        services.clear();
        parseErrors.clear();
        skipped.clear();

        matcher = new PolicyMatcher();
        revision = listRevision;
    }

    /** Applies a watch event. Returns false if the cache is already at or beyond its revision. */
    public boolean apply(WatchEvent event) {
        if (!event.revision().isAfter(revision)) {
            return false;
        }
        revision = event.revision();
        if (event.object().key().type().equals(ResourceType.MEMBER_CLUSTERS)
                && get(event.object().key())
                        .filter(before ->
                                !selectableFields(before).equals(selectableFields(event.object())))
                        .isPresent()) {
            memberEdits++;
        }
        if (event.type() == WatchEvent.Type.DELETED) {
            ResourceKey key = event.object().key();
            indexedRule(key).ifPresent(_ -> changes.invalidateNamespace(key.namespace()));
            remove(key);
        } else {
            put(event.object());
        }
        return true;
    }

    private static List<JsonNode> selectableFields(StoredObject member) {
        Document content = member.content();
        return List.of(
                content.at("metadata", "labels"),
                content.at("spec", "provider"),
                content.at("spec", "region"),
                content.at("spec", "zones"));
    }

    public void put(StoredObject object) {
        Optional<Record> before = indexedRule(object.key());
        replace(object);
        if (!before.equals(indexedRule(object.key()))) {
            changes.invalidateNamespace(object.key().namespace());
        }
    }

    /**
     * Returns the object if it is a quota or a policy with workload affinity. A change of either
     * forces the {@code SchedulingView} to reindex its namespace.
     */
    private Optional<Record> indexedRule(ResourceKey key) {
        return Optional.ofNullable(policies.get(key))
                .filter(policy -> WorkloadAffinityIndex.terms(policy).findAny().isPresent())
                .map(Record.class::cast)
                .or(() -> Optional.ofNullable(quotas.get(key)));
    }

    private void replace(StoredObject object) {
        ResourceKey key = object.key();
        remove(key);
        objects.put(key, object);
        ResourceType type = key.type();
        if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            parse(object, MemberCluster::read)
                    .ifPresent(member -> {
                        members.put(member.name(), member);
                        adoptable.put(member, object.content());
                    });
        } else if (type.equals(ResourceType.PLACEMENTS)) {
            parse(object, ClusterCache::readPlacement)
                    .ifPresent(placement -> indexPlacement(key, placement));
        } else if (PlacementPolicy.isTypeOrFormer(type)) {
            permissions.putPolicy(object);
            policyDigests.put(key, Objects.hash(key, object.content().at("spec").toString()));

            parse(object, PlacementPolicy::read)
                    .ifPresent(policy -> {
                        policies.put(key, policy);
                        matcher.add(policy);
                    });
        } else if (type.equals(ResourceType.PLACEMENT_QUOTAS)) {
            parse(object, PlacementQuota::read).ifPresent(quota -> quotas.put(key, quota));
        } else if (type.equals(ResourceType.PROTECTED_APPLICATIONS)) {
            parse(object, ProtectedApplication::read)
                    .ifPresent(application -> applications.put(key, application));
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            parse(object, MemberService::read).ifPresent(service -> services.put(key, service));
        }
    }

    /**
     * Parses a placement, and throws if its total reservation overflows. The overflow would
     * otherwise fail every decision.
     */
    private static Placement readPlacement(Document document) {
        Placement placement = Placement.read(document);
        var _ =
                placement.spec().clusters().stream()
                        .map(placement.spec()::reservedBy)
                        .reduce(ResourceVector::plus);
        return placement;
    }

    private void indexPlacement(ResourceKey key, Placement full) {
        if (full.status().conditions().stream()
                .anyMatch(condition -> SkippedObjectReporter.REASON.equals(condition.reason()))) {
            skipped.add(key);
        }
        Placement placement = interner.compact(full);
        placements.put(key, placement);
        policyUses.put(PolicyUse.of(placement), key);
        if (placement.status().unplaced() > 0) {
            unplaced.add(key);
        }
    }

    private void remove(ResourceKey key) {
        changes.onObjectChanged(key);
        objects.remove(key);
        parseErrors.remove(key);
        skipped.remove(key);
        if (PlacementPolicy.isTypeOrFormer(key.type())) {

            Optional.ofNullable(policies.remove(key)).ifPresent(matcher::remove);
            policyDigests.remove(key);
        }
        Optional.ofNullable(placements.remove(key))
                .map(PolicyUse::of)
                .ifPresent(use -> policyUses.remove(use, key));
        unplaced.remove(key);
        permissions.removePolicy(key);
        quotas.remove(key);
        applications.remove(key);
        services.remove(key);
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            adoptable.remove(key.name());
            members.keySet().removeIf(name -> name.value().equals(key.name()));
        }
    }

    private <T> Optional<T> parse(StoredObject object, Function<Document, T> reader) {
        try {
            return Optional.of(reader.apply(object.content()));
        } catch (RuntimeException e) {
            parseErrors.put(object.key(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** Returns the store revision that the cache reflects. */
    public Revision revision() {
        return revision;
    }

    public Optional<StoredObject> get(ResourceKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    public Stream<StoredObject> ofType(ResourceType type) {
        return objects.tailMap(ResourceKey.of(type, "")).values().stream()
                .takeWhile(object -> object.key().type().equals(type));
    }

    /** Returns the objects of a type in a namespace, sorted by name. */
    public List<Document> list(ResourceType type, Namespace namespace) {
        return slice(objects, type, namespace).map(StoredObject::content).toList();
    }

    public List<ResourceKey> keys(ResourceType type, Namespace namespace) {
        return slice(objects, type, namespace).map(StoredObject::key).toList();
    }

    private static <T> Stream<T> slice(
            SortedMap<ResourceKey, T> index, ResourceType type, Namespace namespace) {
        Stream.Builder<T> found = Stream.builder();
        for (var entry : index.tailMap(new ResourceKey(type, namespace, "")).entrySet()) {
            if (!entry.getKey().type().equals(type)
                    || !entry.getKey().namespace().equals(namespace)) {
                break;
            }
            found.add(entry.getValue());
        }
        return found.build();
    }

    public Map<ClusterName, MemberCluster> members() {
        return members;
    }

    /** Returns all placements, in the reduced form of {@link ModelInterner#compact(Placement)}. */
    public Map<ResourceKey, Placement> placements() {
        return placements;
    }

    /** Returns the keys of the placements that have unplaced replicas. */
    public Set<ResourceKey> unplaced() {
        return unplaced;
    }

    public Optional<Placement> placement(ResourceKey key) {
        return Optional.ofNullable(placements.get(key));
    }

    public Map<ResourceKey, PlacementPolicy> policies() {
        return policies;
    }

    public EditVersion editVersion(PlacementPolicy policy) {
        return new EditVersion(policyDigests.getOrDefault(policy.key(), 0), memberEdits);
    }

    /** Returns true if a policy has placed several workloads, or else several other objects. */
    public boolean placesSeveral(PlacementPolicy policy) {
        int workloads = 0;
        int others = 0;
        for (ResourceKey version :
                Stream.concat(
                                Stream.of(policy.key()),
                                formerVersionsOf(policy.key()).map(StoredObject::key))
                        .toList()) {
            workloads += policyUses.get(new PolicyUse(Optional.of(version), true)).size();
            others += policyUses.get(new PolicyUse(Optional.of(version), false)).size();
        }
        return (workloads > 0 ? workloads : others) > 1;
    }

    /** Returns the keys of the Placements that name a policy. */
    public Set<ResourceKey> placedBy(ResourceKey policy) {

        return Sets.union(
                policyUses.get(new PolicyUse(Optional.of(policy), true)),
                policyUses.get(new PolicyUse(Optional.of(policy), false)));
    }

    /**
     * Returns the policy that selects a template, or else the {@link FormerPolicy} of its
     * Placement.
     */
    public Optional<PlacementPolicy> policyFor(Document template) {
        return matcher.match(template)
                .or(() ->
                        placement(Placement.key(WorkloadRef.of(template)))
                                .filter(Placement::lostItsPolicy)
                                .flatMap(this::policyOf));
    }

    /** Returns the policy that made a placement, without evaluating a selector. */
    public Optional<PlacementPolicy> policyOf(Placement placement) {
        return placement.policyKey().map(policies::get);
    }

    /** Returns the {@link FormerPolicy} copies of a policy. */
    public Stream<StoredObject> formerVersionsOf(ResourceKey policy) {
        Function<String, ResourceKey> bound =
                suffix ->
                        new ResourceKey(
                                FormerPolicy.TYPE, policy.namespace(), policy.name() + suffix);
        return objects.subMap(bound.apply("#"), bound.apply("#~")).values().stream();
    }

    /** Returns the override rules that select a template. */
    public Overrides overridesOf(Document template) {
        return overridePolicies(template.namespace()).rulesFor(template);
    }

    public OverridePolicies overridePolicies(Namespace namespace) {
        return OverridePolicies.in(namespace, this::list);
    }

    public PolicyMatcher matcher() {

        return matcher;
    }

    /**
     * Returns true if the stored Placement has a condition with the reason {@code SetAside}: the
     * loop could not schedule it.
     */
    public boolean isSkipped(ResourceKey placement) {
        return skipped.contains(placement);
    }

    /**
     * Returns the parse error of a Placement, its policy or one of its members, if there is one.
     */
    public Optional<String> parseErrorOf(ResourceKey placement) {
        if (parseErrors.containsKey(placement)) {
            return Optional.of(placement + " is invalid: " + parseErrors.get(placement));
        }
        Placement found = placements.get(placement);
        if (found == null || parseErrors.isEmpty()) {
            return Optional.empty();
        }
        return found.policyKey()
                .map(parseErrors::get)
                .map(error -> found.spec().policy() + " is invalid: " + error)
                .or(() -> memberParseError(found));
    }

    private Optional<String> memberParseError(Placement placement) {
        return placement.members().stream()
                .map(MemberCluster::key)
                .filter(parseErrors::containsKey)
                .findFirst()
                .map(member -> member + " is invalid: " + parseErrors.get(member));
    }

    public Map<ResourceKey, PlacementQuota> quotas() {
        return quotas;
    }

    public List<PlacementQuota> quotasOf(Namespace namespace) {
        return slice(quotas, ResourceType.PLACEMENT_QUOTAS, namespace).toList();
    }

    public Collection<MemberService> services() {
        return services.values();
    }

    public Optional<ProtectedApplication> application(ResourceKey key) {
        return Optional.ofNullable(applications.get(key));
    }

    public PlacePermissionCache permissions() {
        return permissions;
    }

    private void recordInvalidBinding(Document binding, DocumentException problem) {
        ResourceType type =
                binding.namespace().isNone()
                        ? ResourceType.CLUSTER_ROLE_BINDINGS
                        : ResourceType.ROLE_BINDINGS;
        parseErrors.put(
                new ResourceKey(type, binding.namespace(), binding.name()),
                String.valueOf(problem.getMessage()));
    }

    public AdoptableWorkloads adoptable() {
        return adoptable;
    }

    /**
     * Returns the placement that a decision on a workload starts from, adoptable copies included.
     *
     * @param admission returns the part of the adoptable copies that may be reserved
     */
    public Optional<Placement> startingPoint(
            Workload workload, UnaryOperator<List<ClusterReplicas>> admission) {
        ResourceKey key = Placement.key(workload.ref());
        Optional<Placement> existing = placement(key);
        return adoptable
                .startingPoint(workload, existing.flatMap(_ -> get(key)), admission)
                .or(() -> existing);
    }

    public ProtectedVolumeLocator protectedVolumes() {
        return new ProtectedVolumeLocator(
                namespace -> slice(applications, ResourceType.PROTECTED_APPLICATIONS, namespace),
                this::rpo);
    }

    private Duration rpo(String policy) {
        return get(ResourceKey.of(ResourceType.REPLICATION_POLICIES, policy))
                .flatMap(object -> parse(object, ReplicationPolicy::read))
                .map(found -> found.spec().rpoDuration())
                .orElse(DEFAULT_RPO);
    }

    /** Returns the error message of each object that failed to parse. */
    public Map<ResourceKey, String> parseErrors() {
        return parseErrors;
    }

    public WorkloadReader workloadReader() {
        return new WorkloadReader(
                namespace -> list(ResourceType.SERVICES, namespace),
                key -> get(key).map(StoredObject::content),
                () -> list(ResourceType.PRIORITY_CLASSES, Namespace.NONE),
                object -> CustomKindLookup.find(this, object));
    }
}
