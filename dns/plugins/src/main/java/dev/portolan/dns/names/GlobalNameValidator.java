package dev.portolan.dns.names;

import dev.portolan.discovery.names.GlobalNames;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.names.NameRefusal;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.DnsEndpoint;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks GlobalNames and DNSEndpoints, with which tenants claim DNS names, against this node's copy
 * of the store. An entry is refused if, for example, its zone is not delegated to its namespace,
 * its name is already taken, or its records are malformed. Thread-safe.
 */
public final class GlobalNameValidator {
    private final ResourceStore store;

    // All guarded by this.
    private final GlobalNamesBuilder builder = new GlobalNamesBuilder();
    private Map<ResourceKey, Revision> revisions = Map.of();

    public GlobalNameValidator(ResourceStore store) {
        this.store = store;
    }

    /**
     * Returns the reasons to refuse a new version of a GlobalName or DNSEndpoint. Two concurrent
     * writes can both pass; then the older object wins, and {@link GlobalNameStatusController}
     * marks the other.
     *
     * @throws dev.portolan.model.resource.DocumentException if the object is unreadable
     * @throws dev.portolan.model.resource.StoreException if the store cannot be read
     */
    public List<NameRefusal> validate(ResourceKey key, Document content) {
        List<NameRefusal> refusals = currentNames().review(key, content);
        return refusals.isEmpty() ? syntaxErrors(key, content) : refusals;
    }

    /**
     * Lists the objects, and parses the ones that changed since the last call. A watch could miss
     * the previous write of the same client, such as the ZoneDelegation for its name.
     */
    private synchronized GlobalNames currentNames() {
        List<StoredObject> objects = new ArrayList<>();
        GlobalNamesBuilder.TYPES.forEach(type ->
                objects.addAll(store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items()));
        Map<ResourceKey, Revision> current = new HashMap<>();
        for (StoredObject object : objects) {
            current.put(object.key(), object.revision());
            if (!object.revision().equals(revisions.get(object.key()))) {
                builder.put(object);
            }
        }
        revisions.keySet().stream()
                .filter(key -> !current.containsKey(key))
                .forEach(builder::remove);
        revisions = current;
        return builder.build();
    }

    /**
     * Returns the syntax errors in a DNSEndpoint's records, or nothing for other kinds. The object
     * must already have passed the size limits.
     */
    static List<NameRefusal> syntaxErrors(ResourceKey key, Document content) {
        if (!key.type().equals(ResourceType.DNS_ENDPOINTS)) {
            return List.of();
        }
        List<DnsEndpoint.Endpoint> endpoints = DnsEndpoint.read(content).spec().endpoints();
        List<NameRefusal> errors = new ArrayList<>();
        for (int i = 0; i < endpoints.size() && errors.size() < GlobalNames.MAX_REFUSALS; i++) {
            try {
                var _ = DnsEndpointParser.parse(endpoints.get(i));
            } catch (IllegalArgumentException e) {
                errors.add(
                        new NameRefusal(
                                "spec.endpoints[" + i + "]",
                                NameRefusal.Reason.Invalid,
                                String.valueOf(e.getMessage())));
            }
        }
        return errors;
    }
}
