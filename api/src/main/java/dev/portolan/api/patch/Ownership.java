package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/**
 * The fields that each manager of an object owns, and the apply and update algorithms of structured-merge-diff that change them. Immutable.
 */
record Ownership(SequencedMap<ManagerId, Share> shares) {
    static final Ownership NONE = new Ownership(new LinkedHashMap<>());

    /**
 * The fields of one manager.
 * @param apiVersion the API version that the paths refer to
 */
    record Share(FieldSet fields, String apiVersion) {}

    /**
 * The result of an apply or update: the new object and ownership, or conflicts.
 */
    sealed interface Outcome {
        record Changed(JsonNode object, Ownership ownership) implements Outcome {}

        /**
 * A rejected apply.
 * @param conflicts the fields that would change, by the manager that owns them
 */
        record Conflicting(Map<ManagerId, Share> conflicts) implements Outcome {}
    }

    Ownership {
        LinkedHashMap<ManagerId, Share> kept = new LinkedHashMap<>(shares);
        kept.values().removeIf(share -> share.fields().isEmpty());
        shares = Collections.unmodifiableSequencedMap(kept);
    }

    boolean isEmpty() {
        return shares.isEmpty();
    }

    FieldSet of(ManagerId manager) {
        Share share = shares.get(manager);
        return share == null ? FieldSet.EMPTY : share.fields();
    }

    /**
 * Returns a copy with a function applied to every manager's fields.
 */
    Ownership mapped(UnaryOperator<FieldSet> change) {
        LinkedHashMap<ManagerId, Share> mapped = new LinkedHashMap<>();
        shares.forEach((manager, share) ->
                mapped.put(manager, new Share(change.apply(share.fields()), share.apiVersion())));
        return new Ownership(mapped);
    }

    Ownership with(ManagerId manager, Share share) {
        LinkedHashMap<ManagerId, Share> all = new LinkedHashMap<>(shares);
        all.put(manager, share);
        return new Ownership(all);
    }

    /**
 * Records a write other than an apply. The manager takes over the fields that it changed; there are no conflicts.
 */
    Outcome.Changed update(
            Schema schema, JsonNode live, JsonNode updated, ManagerId manager, String apiVersion) {
        Comparison comparison = Comparer.compare(schema, live, updated);
        Ownership others = mapped(set -> set.collapsed(schema)).surrender(manager, comparison);
        FieldSet own =
                others.of(manager).difference(comparison.removed()).union(comparison.changed());
        return new Outcome.Changed(updated, others.with(manager, new Share(own, apiVersion)));
    }

    /**
 * Merges {@code config} into {@code live}. Changing another manager's field is a conflict unless {@code force} is true.
 */
    Outcome apply(
            Schema schema,
            JsonNode live,
            JsonNode config,
            ManagerId manager,
            String apiVersion,
            boolean force) {
        Ownership before = mapped(set -> set.collapsed(schema));
        FieldSet wanted = OwnedFields.of(schema, config);
        Ownership claimed = before.with(manager, new Share(wanted, apiVersion));
        JsonNode merged = Merger.merge(schema, live, config);
        JsonNode pruned = claimed.prune(schema, merged, before.of(manager));
        Comparison comparison = Comparer.compare(schema, live, pruned);
        Map<ManagerId, Share> conflicts = claimed.conflicts(manager, comparison);
        if (!force && !conflicts.isEmpty()) {
            return new Outcome.Conflicting(conflicts);
        }
        return new Outcome.Changed(pruned, claimed.surrender(manager, comparison));
    }

    /**
 * Removes the previously applied fields that no manager owns any more.
 */
    private JsonNode prune(Schema schema, JsonNode merged, FieldSet last) {
        if (last.isEmpty()) {
            return merged;
        }
        FieldSet lastNamed = last.withNamedFields(schema);
        JsonNode pruned = Remover.remove(schema, merged, lastNamed);
        FieldSet all = OwnedFields.of(schema, merged).withNamedFields(schema);
        FieldSet owned = FieldSet.EMPTY;
        for (Share share : shares.values()) {
            owned = owned.union(share.fields());
        }
        FieldSet kept =
                OwnedFields.of(schema, pruned)
                        .withNamedFields(schema)
                        .union(owned.withNamedFields(schema));
        pruned = Remover.remove(schema, merged, all.difference(kept));
        FieldSet left = OwnedFields.of(schema, pruned).withNamedFields(schema);
        return Remover.remove(schema, merged, all.difference(left).intersection(lastNamed));
    }

    private Map<ManagerId, Share> conflicts(ManagerId manager, Comparison comparison) {
        FieldSet changed = comparison.changed();
        Map<ManagerId, Share> conflicts = new LinkedHashMap<>();
        shares.forEach((other, share) -> {
            FieldSet shared = share.fields().intersection(changed);
            if (!other.equals(manager) && !shared.isEmpty()) {
                conflicts.put(other, new Share(shared, share.apiVersion()));
            }
        });
        return conflicts;
    }

    /**
 * Removes the changed and deleted fields from the sets of all other managers.
 */
    private Ownership surrender(ManagerId manager, Comparison comparison) {
        FieldSet changed = comparison.changed();
        LinkedHashMap<ManagerId, Share> rest = new LinkedHashMap<>();
        shares.forEach((other, share) ->
                rest.put(
                        other,
                        other.equals(manager)
                                ? share
                                : new Share(
                                        share.fields()
                                                .difference(changed)
                                                .difference(comparison.removed()),
                                        share.apiVersion())));
        return new Ownership(rest);
    }
}
