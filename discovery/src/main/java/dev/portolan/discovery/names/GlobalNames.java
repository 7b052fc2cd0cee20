package dev.portolan.discovery.names;

import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.DnsEndpoint;
import dev.portolan.model.service.GlobalName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The DNS names that tenants publish outside {@code clusterset.local}. Each GlobalName (a hostname
 * for an exported service) and each entry of a DNSEndpoint (static records) is a <i>claim</i> to a
 * name. The first namespace with a claim in a <i>branch</i>, a subtree directly below the zone
 * apex, owns that branch.
 *
 * <p>Hostnames are in lower case and without the last dot. Immutable.
 */
public final class GlobalNames {
    public static final GlobalNames NONE =
            new GlobalNames(new DelegatedZones(List.of()), Map.of(), Map.of());

    /** The maximum number of refusals reported for one object. */
    public static final int MAX_REFUSALS = 10;

    private static final NamespaceNames NO_NAMES = new NamespaceNames();

    private final DelegatedZones zones;
    private final Map<String, Namespace> branchOwners;
    private final Map<Namespace, NamespaceNames> byNamespace;

    /** The existing names that were queried. A hit saves the search for the zone and its owner. */
    private final Map<String, List<NameClaim>> queried = new ConcurrentHashMap<>();

    GlobalNames(
            DelegatedZones zones,
            Map<String, Namespace> branchOwners,
            Map<Namespace, NamespaceNames> byNamespace) {
        this.zones = zones;
        this.branchOwners = branchOwners;
        this.byNamespace = byNamespace;
    }

    /** Returns the GlobalName that provides the addresses of a name. */
    public Optional<GlobalName> service(String hostname) {
        for (NameClaim claim : claimsAt(hostname)) {
            if (claim instanceof NameClaim.OfService found) {
                return Optional.of(found.service());
            }
        }
        return Optional.empty();
    }

    /** Returns the static record sets of a name, the oldest first. */
    public List<DnsEndpoint.Endpoint> records(String hostname) {
        List<DnsEndpoint.Endpoint> records = new ArrayList<>();
        for (NameClaim claim : claimsAt(hostname)) {
            if (claim instanceof NameClaim.OfRecords found) {
                records.add(found.endpoint());
            }
        }
        return records;
    }

    /**
     * Returns true if a name has records or names below it. A delegated zone always exists, which
     * keeps the wildcards of the zone above it out (RFC 4592 §2.2).
     */
    public boolean exists(String hostname) {
        return !claimsAt(hostname).isEmpty() || queried.containsKey(hostname);
    }

    /** Returns the reasons why entries of a stored object are not served. */
    public List<NameRefusal> refusals(ResourceKey key) {
        return List.copyOf(of(key.namespace()).refusals.getOrDefault(key, List.of()));
    }

    /** Visits the objects whose refusals differ from those in an earlier instance. */
    public void forEachChangedRefusal(GlobalNames before, Consumer<ResourceKey> visitor) {
        for (Namespace changed : PersistentMap.changedKeys(before.byNamespace, byNamespace)) {
            PersistentMap.changedKeys(before.of(changed).refusals, of(changed).refusals)
                    .forEach(visitor);
        }
    }

    /**
     * Returns the refusals for a new version of a GlobalName or DNSEndpoint. Every other object has
     * precedence, so an edit of an old object cannot take a name from a newer one.
     *
     * @throws dev.portolan.model.resource.DocumentException if the object is unreadable
     */
    public List<NameRefusal> review(ResourceKey key, Document content) {
        NamespaceNames trial = of(key.namespace()).without(key);
        for (NameClaim claim : NameClaim.read(key, content)) {
            trial.add(claim, zones, branchOwners);
            if (trial.refusals.getOrDefault(key, List.of()).size() == MAX_REFUSALS) {
                break;
            }
        }
        return trial.refusals.getOrDefault(key, List.of());
    }

    /** Adds the name to {@link #queried} if it exists, even without claims. */
    private List<NameClaim> claimsAt(String hostname) {
        List<NameClaim> claims = queried.get(hostname);
        if (claims == null) {
            Namespace owner = branchOwners.get(zones.branchOf(hostname));
            NamespaceNames names = owner == null ? NO_NAMES : of(owner);
            claims = names.claimsAt(hostname);
            if (!claims.isEmpty()
                    || names.ancestors.contains(hostname)
                    || zones.leadsToZone(hostname)) {
                queried.put(hostname, claims);
            }
        }
        return claims;
    }

    private NamespaceNames of(Namespace namespace) {
        return byNamespace.getOrDefault(namespace, NO_NAMES);
    }
}
