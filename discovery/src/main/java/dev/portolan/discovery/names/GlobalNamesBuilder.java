package dev.portolan.discovery.names;

import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.service.ZoneDelegation;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Folds stored objects into {@link GlobalNames}. The object that was created first wins a conflict,
 * so the result does not depend on the order of the calls. Not thread-safe.
 */
public final class GlobalNamesBuilder {
    /** The resource types that claim DNS names. */
    public static final List<ResourceType> CLAIM_TYPES =
            List.of(ResourceType.GLOBAL_NAMES, ResourceType.DNS_ENDPOINTS);

    /** All types that this builder reads. */
    public static final List<ResourceType> TYPES =
            List.of(
                    ResourceType.ZONE_DELEGATIONS,
                    ResourceType.GLOBAL_NAMES,
                    ResourceType.DNS_ENDPOINTS);

    private static final Comparator<Claims> OLDEST_FIRST =
            Comparator.comparing(Claims::created).thenComparing(Claims::key);

    private record Claims(
            ResourceKey key,
            Revision created,
            List<NameClaim> entries,
            Optional<NameRefusal> unreadable) {}

    private final Map<ResourceKey, ZoneDelegation> delegations = new HashMap<>();
    private final Map<Namespace, Map<ResourceKey, Claims>> claims = new HashMap<>();

    /**
     * The objects that claim each branch. Ownership is settled before the limits. Otherwise a claim
     * could wait unseen beyond its namespace's limit, and later take the name from a newer owner.
     */
    private final Map<String, SortedSet<Claims>> contenders = new HashMap<>();

    private final Set<String> changedBranches = new TreeSet<>();
    private final Set<Namespace> changedNamespaces = new TreeSet<>();
    private boolean zonesChanged;

    private DelegatedZones zones = new DelegatedZones(List.of());
    private PersistentMap<String, Namespace> owners = PersistentMap.empty();
    private PersistentMap<Namespace, NamespaceNames> names = PersistentMap.empty();
    private GlobalNames built = GlobalNames.NONE;

    /**
     * Adds or replaces an object of {@link #TYPES}. An unreadable object has no effect, except that
     * a GlobalName or DNSEndpoint gets a refusal.
     */
    public void put(StoredObject object) {
        ResourceKey key = object.key();
        try {
            if (key.type().equals(ResourceType.ZONE_DELEGATIONS)) {
                ZoneDelegation next = ZoneDelegation.read(object.content());
                zonesChanged |= !next.equals(delegations.put(key, next));
            } else {
                List<NameClaim> entries = NameClaim.read(key, object.content());
                replace(new Claims(key, object.created(), entries, Optional.empty()));
            }
        } catch (DocumentException e) {
            var refusal = new NameRefusal(e.field(), NameRefusal.Reason.Invalid, e.problem());
            remove(key);
            if (CLAIM_TYPES.contains(key.type())) {
                replace(new Claims(key, object.created(), List.of(), Optional.of(refusal)));
            }
        }
    }

    /** Follows a change in the store, unless it concerns another type. */
    public void observe(WatchEvent event) {
        if (!TYPES.contains(event.object().key().type())) {
            return;
        }
        if (event.type() == WatchEvent.Type.DELETED) {
            remove(event.object().key());
        } else {
            put(event.object());
        }
    }

    private void replace(Claims next) {
        Namespace namespace = next.key().namespace();
        if (!next.equals(claimsOf(namespace).get(next.key()))) {
            remove(next.key());
            claimsOf(namespace).put(next.key(), next);
            index(next, Set::add);
        }
    }

    /** Removes an object; an unknown one is ignored. */
    public void remove(ResourceKey key) {
        zonesChanged |= delegations.remove(key) != null;
        changedNamespaces.add(key.namespace());
        Optional.ofNullable(claimsOf(key.namespace()).remove(key))
                .ifPresent(before -> index(before, Set::remove));
    }

    private void index(Claims object, BiConsumer<Set<Claims>, Claims> change) {
        for (NameClaim claim : object.entries()) {
            if (NamespaceNames.checkAlone(claim, zones).isEmpty()) {
                String branch = zones.branchOf(claim.name());
                change.accept(contendersFor(branch), object);
                changedBranches.add(branch);
            }
        }
    }

    /**
     * Returns the same instance until a spec changes. It rebuilds the namespaces that have changed,
     * or that claim a branch with a new owner. A change of a ZoneDelegation rebuilds all.
     */
    public GlobalNames build() {
        if (zonesChanged) {
            zones = new DelegatedZones(delegations.values());
            owners = PersistentMap.empty();
            contenders.clear();
            claims.values().forEach(all -> all.values().forEach(one -> index(one, Set::add)));
            changedNamespaces.addAll(claims.keySet());
        }
        if (zonesChanged || !changedNamespaces.isEmpty()) {
            changedBranches.forEach(this::settleOwner);
            changedNamespaces.forEach(this::rebuild);
            changedBranches.clear();
            changedNamespaces.clear();
            zonesChanged = false;
            built = new GlobalNames(zones, owners, names);
        }
        return built;
    }

    private void settleOwner(String branch) {
        SortedSet<Claims> objects = contendersFor(branch);
        if (objects.isEmpty()) {
            contenders.remove(branch);
            owners = owners.without(branch);
        } else if (!objects.first().key().namespace().equals(owners.get(branch))) {
            owners = owners.with(branch, objects.first().key().namespace());
            objects.forEach(object -> changedNamespaces.add(object.key().namespace()));
        }
    }

    private void rebuild(Namespace namespace) {
        var next = new NamespaceNames();
        for (Claims object : claimsOf(namespace).values().stream().sorted(OLDEST_FIRST).toList()) {
            object.entries().forEach(claim -> next.add(claim, zones, owners));
            object.unreadable().ifPresent(refusal -> next.refuse(object.key(), refusal));
        }
        boolean isEmpty = claims.remove(namespace, Map.of());
        names = isEmpty ? names.without(namespace) : names.with(namespace, next);
    }

    private Map<ResourceKey, Claims> claimsOf(Namespace namespace) {
        return claims.computeIfAbsent(namespace, _ -> new HashMap<>());
    }

    private SortedSet<Claims> contendersFor(String branch) {
        return contenders.computeIfAbsent(branch, _ -> new TreeSet<>(OLDEST_FIRST));
    }
}
