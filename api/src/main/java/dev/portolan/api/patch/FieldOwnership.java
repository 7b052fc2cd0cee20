package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.UnaryOperator;

/**
 * The fields that each manager of an object owns, and the apply and update algorithms of
 * structured-merge-diff that change them. Immutable.
 */
record FieldOwnership(SequencedMap<ManagerId, VersionedSet> byManager) {
    static final FieldOwnership NONE = new FieldOwnership(new LinkedHashMap<>());

    /**
     * The fields of one manager.
     *
     * @param apiVersion the API version that the paths refer to
     */
    record VersionedSet(FieldSet fields, String apiVersion) {}

    /** The result of an apply or update: the new object and ownership, or conflicts. */
    sealed interface Outcome {
        record Changed(JsonNode object, FieldOwnership ownership) implements Outcome {}

        /**
         * A rejected apply.
         *
         * @param conflicts the fields that would change, by the manager that owns them
         */
        record Conflicting(Map<ManagerId, VersionedSet> conflicts) implements Outcome {}
    }

    FieldOwnership {
        LinkedHashMap<ManagerId, VersionedSet> retained = new LinkedHashMap<>(byManager);
        retained.values().removeIf(managerFields -> managerFields.fields().isEmpty());
        byManager = Collections.unmodifiableSequencedMap(retained);
    }

    boolean isEmpty() {
        return byManager.isEmpty();
    }

    FieldSet fieldsOf(ManagerId manager) {
        VersionedSet managerFields = byManager.get(manager);
        return managerFields == null ? FieldSet.EMPTY : managerFields.fields();
    }

    /** Returns a copy with a function applied to every manager's fields. */
    FieldOwnership mapFieldSets(UnaryOperator<FieldSet> mapper) {
        LinkedHashMap<ManagerId, VersionedSet> mapped = new LinkedHashMap<>();
        byManager.forEach((manager, managerFields) ->
                mapped.put(
                        manager,
                        new VersionedSet(
                                mapper.apply(managerFields.fields()), managerFields.apiVersion())));
        return new FieldOwnership(mapped);
    }

    FieldOwnership with(ManagerId manager, VersionedSet managerFields) {
        LinkedHashMap<ManagerId, VersionedSet> all = new LinkedHashMap<>(byManager);
        all.put(manager, managerFields);
        return new FieldOwnership(all);
    }

    /**
     * Records a write other than an apply. The manager takes over the fields that it changed; there
     * are no conflicts.
     */
    Outcome.Changed update(
            Schema schema, JsonNode live, JsonNode updated, ManagerId manager, String apiVersion) {
        FieldDiff diff = FieldDiffer.compare(schema, live, updated);
        FieldOwnership others =
                mapFieldSets(set -> set.collapseAtomic(schema))
                        .releaseFromOtherManagers(manager, diff);
        FieldSet managerSet =
                others.fieldsOf(manager).difference(diff.removed()).union(diff.changed());
        return new Outcome.Changed(
                updated, others.with(manager, new VersionedSet(managerSet, apiVersion)));
    }

    /**
     * Merges {@code config} into {@code live}. Changing another manager's field is a conflict
     * unless {@code force} is true.
     */
    Outcome apply(
            Schema schema,
            JsonNode live,
            JsonNode config,
            ManagerId manager,
            String apiVersion,
            boolean force) {
        FieldOwnership before = mapFieldSets(set -> set.collapseAtomic(schema));
        FieldSet appliedFields = FieldSetCollector.collect(schema, config);
        FieldOwnership claimed = before.with(manager, new VersionedSet(appliedFields, apiVersion));
        JsonNode merged = ApplyMerger.merge(schema, live, config);
        JsonNode pruned = claimed.prune(schema, merged, before.fieldsOf(manager));
        FieldDiff diff = FieldDiffer.compare(schema, live, pruned);
        Map<ManagerId, VersionedSet> conflicts = claimed.conflicts(manager, diff);
        if (!force && !conflicts.isEmpty()) {
            return new Outcome.Conflicting(conflicts);
        }
        return new Outcome.Changed(pruned, claimed.releaseFromOtherManagers(manager, diff));
    }

    /**
     * Removes the previously applied fields that no manager owns any more. The first pass removes
     * everything that was previously applied, and the second adds back the fields that still have
     * an owner. The last pass limits the removal to previously applied paths and their parents.
     */
    private JsonNode prune(Schema schema, JsonNode merged, FieldSet previouslyApplied) {
        if (previouslyApplied.isEmpty()) {
            return merged;
        }
        FieldSet previousWithParents = previouslyApplied.withNamedFields(schema);
        JsonNode pruned = FieldRemover.remove(schema, merged, previousWithParents);
        FieldSet all = FieldSetCollector.collect(schema, merged).withNamedFields(schema);
        FieldSet owned = FieldSet.EMPTY;
        for (VersionedSet managerFields : byManager.values()) {
            owned = owned.union(managerFields.fields());
        }
        FieldSet retained =
                FieldSetCollector.collect(schema, pruned)
                        .withNamedFields(schema)
                        .union(owned.withNamedFields(schema));
        pruned = FieldRemover.remove(schema, merged, all.difference(retained));
        FieldSet remaining = FieldSetCollector.collect(schema, pruned).withNamedFields(schema);
        return FieldRemover.remove(
                schema, merged, all.difference(remaining).intersection(previousWithParents));
    }

    private Map<ManagerId, VersionedSet> conflicts(ManagerId manager, FieldDiff diff) {
        FieldSet changed = diff.changed();
        Map<ManagerId, VersionedSet> conflicts = new LinkedHashMap<>();
        byManager.forEach((other, managerFields) -> {
            FieldSet shared = managerFields.fields().intersection(changed);
            if (!other.equals(manager) && !shared.isEmpty()) {
                conflicts.put(other, new VersionedSet(shared, managerFields.apiVersion()));
            }
        });
        return conflicts;
    }

    /** Removes the changed and deleted fields from the sets of all other managers. */
    private FieldOwnership releaseFromOtherManagers(ManagerId manager, FieldDiff diff) {
        FieldSet changed = diff.changed();
        LinkedHashMap<ManagerId, VersionedSet> remaining = new LinkedHashMap<>();
        byManager.forEach((other, managerFields) ->
                remaining.put(
                        other,
                        other.equals(manager)
                                ? managerFields
                                : new VersionedSet(
                                        managerFields
                                                .fields()
                                                .difference(changed)
                                                .difference(diff.removed()),
                                        managerFields.apiVersion())));
        return new FieldOwnership(remaining);
    }
}
