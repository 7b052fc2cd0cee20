package dev.portolan.dns.names;

import dev.portolan.discovery.names.GlobalNames;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.names.NameRefusal;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.service.DnsEndpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks GlobalNames and DNSEndpoints, with which tenants claim DNS names, against this node's copy
 * of the store. An entry is refused if, for example, its zone is not delegated to its namespace,
 * its name is already taken, or its records are malformed. Thread-safe.
 */
public final class GlobalNameValidator {
    private final Supplier<? extends StoreState> states;

    // All guarded by this.
    private GlobalNamesBuilder builder = new GlobalNamesBuilder();
    private Optional<Revision> followed = Optional.empty();

    /**
     * @param states supplies the latest state of this node's store
     */
    public GlobalNameValidator(Supplier<? extends StoreState> states) {
        this.states = states;
    }

    /**
     * Returns the reasons to refuse a new version of a GlobalName or DNSEndpoint. Two concurrent
     * writes can both pass; then the older object wins, and {@link GlobalNameStatusController}
     * marks the other.
     *
     * @throws dev.portolan.model.resource.DocumentException if the object is unreadable
     */
    public List<NameRefusal> validate(ResourceKey key, Document content) {
        List<NameRefusal> refusals = currentNames().review(key, content);
        return refusals.isEmpty() ? syntaxErrors(key, content) : refusals;
    }

    /**
     * Follows the store's history since the last call, and lists only if that has been compacted. A
     * watch could miss the previous write of the same client, such as the ZoneDelegation for its
     * name.
     */
    private synchronized GlobalNames currentNames() {
        StoreState state = states.get();
        Optional<List<WatchEvent>> changes = followed.flatMap(state::changesAfter);
        if (changes.isPresent()) {
            changes.get().forEach(builder::observe);
        } else {
            builder = new GlobalNamesBuilder();
            GlobalNamesBuilder.TYPES.forEach(
                    type -> state.list(type, Namespace.NONE).forEach(builder::put));
        }
        followed = Optional.of(state.revision());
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
        return List.copyOf(errors);
    }
}
