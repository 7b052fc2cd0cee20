package dev.portolan.discovery.names;

import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.ZoneDelegation;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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

    private record Claims(Revision created, List<NameClaim> entries) {}

    private final Map<ResourceKey, ZoneDelegation> delegations = new HashMap<>();
    private final Map<ResourceKey, Claims> claims = new TreeMap<>();
    private final Map<ResourceKey, NameRefusal> unreadable = new HashMap<>();
    private GlobalNames built = GlobalNames.NONE;
    private boolean changed;

    /**
     * Adds or replaces an object of {@link #TYPES}. An unreadable object gets a refusal and has no
     * other effect.
     */
    public void put(StoredObject object) {
        ResourceKey key = object.key();
        try {
            if (key.type().equals(ResourceType.ZONE_DELEGATIONS)) {
                ZoneDelegation next = ZoneDelegation.read(object.content());
                changed |= !next.equals(delegations.put(key, next));
            } else {
                var next = new Claims(object.created(), NameClaim.read(key, object.content()));
                changed |= !next.equals(claims.put(key, next));
            }
            unreadable.remove(key);
        } catch (DocumentException e) {
            remove(key);
            unreadable.put(
                    key, new NameRefusal(e.field(), NameRefusal.Reason.Invalid, e.problem()));
        }
    }

    /** Removes an object; an unknown one is ignored. */
    public void remove(ResourceKey key) {
        delegations.remove(key);
        claims.remove(key);
        unreadable.remove(key);
        changed = true;
    }

    /** Returns the same instance until a spec changes. A rebuild visits every entry once. */
    public GlobalNames build() {
        if (changed) {
            var names = new GlobalNames(new DelegatedZones(delegations.values()));
            claims.values().stream()
                    .sorted(Comparator.comparing(Claims::created))
                    .forEach(object -> object.entries().forEach(names::add));
            unreadable.forEach(names::refuse);
            built = names;
            changed = false;
        }
        return built;
    }
}
