package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema;
import dev.portolan.model.control.TemplateWriter;
import dev.portolan.model.resource.ResourceType;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.Function;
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
        return mapManagers((_, owned) -> mapper.apply(owned.fields()));
    }

    FieldOwnership with(ManagerId manager, VersionedSet managerFields) {
        LinkedHashMap<ManagerId, VersionedSet> all = new LinkedHashMap<>(byManager);
        all.put(manager, managerFields);
        return new FieldOwnership(all);
    }

    /**
     * Records a write other than an apply. The manager takes over the fields that it changed; there
     * are no conflicts.
     *
     * @param live the previous object, in {@code apiVersion} like {@code updated}
     */
    Outcome.Changed update(
            ApiVersions versions,
            JsonNode live,
            JsonNode updated,
            ManagerId manager,
            String apiVersion) {
        Function<String, FieldDiff> diffs =
                diffsOf(
                        new VersionedValue(versions, live, apiVersion),
                        new VersionedValue(versions, updated, apiVersion));
        FieldOwnership others =
                reconciled(versions, apiVersion).releaseFromOtherManagers(manager, diffs);
        FieldDiff diff = diffs.apply(apiVersion);
        FieldSet managerSet =
                others.fieldsOf(manager).difference(diff.removed()).union(diff.changed());
        return new Outcome.Changed(
                updated, others.with(manager, new VersionedSet(managerSet, apiVersion)));
    }

    /**
     * Merges {@code config} into {@code live}; both are in {@code apiVersion}. Changing another
     * manager's field is a conflict unless {@code force} is true.
     */
    Outcome apply(
            ApiVersions versions,
            JsonNode live,
            JsonNode config,
            ManagerId manager,
            String apiVersion,
            boolean force) {
        Schema schema = versions.schemaOf(apiVersion);
        var merged =
                new VersionedValue(versions, ApplyMerger.merge(schema, live, config), apiVersion);
        FieldOwnership before = reconciled(versions, apiVersion);
        FieldSet appliedFields = merged.withoutIgnored(FieldSetCollector.collect(schema, config));
        FieldOwnership claimed =
                before.yielding(appliedFields)
                        .with(manager, new VersionedSet(appliedFields, apiVersion));
        VersionedSet previous = before.byManager.get(manager);
        VersionedValue pruned =
                previous == null ? merged : claimed.prune(merged, previous).in(apiVersion);
        Function<String, FieldDiff> diffs =
                diffsOf(new VersionedValue(versions, live, apiVersion), pruned);
        Map<ManagerId, VersionedSet> conflicts = claimed.conflicts(manager, diffs);
        if (!force && !conflicts.isEmpty()) {
            return new Outcome.Conflicting(conflicts);
        }
        return new Outcome.Changed(
                pruned.value(), claimed.releaseFromOtherManagers(manager, diffs));
    }

    /**
     * Returns the diff by API version. It is computed once for each layout, whatever versions the
     * managers name.
     */
    private static Function<String, FieldDiff> diffsOf(
            VersionedValue before, VersionedValue after) {
        Map<String, FieldDiff> byLayout = new HashMap<>();
        return apiVersion ->
                byLayout.computeIfAbsent(
                        before.versions().layoutOf(apiVersion),
                        _ -> before.in(apiVersion).diffTo(after));
    }

    /**
     * A take-over only stands in for the managers that a restore has lost, so it yields to any
     * apply.
     */
    private FieldOwnership yielding(FieldSet applied) {
        return mapManagers((id, owned) ->
                id.name().equals(TemplateWriter.FIELD_MANAGER)
                        ? owned.fields().difference(applied)
                        : owned.fields());
    }

    /** Collapses atomic fields. As in Kubernetes, the managers of another API group are dropped. */
    private FieldOwnership reconciled(ApiVersions versions, String apiVersion) {
        String group = ResourceType.groupOf(apiVersion);
        return mapManagers((_, owned) ->
                ResourceType.groupOf(owned.apiVersion()).equals(group)
                        ? owned.fields().collapseAtomic(versions.schemaOf(owned.apiVersion()))
                        : FieldSet.EMPTY);
    }

    /**
     * Removes the previously applied fields that no manager owns any more. The first pass removes
     * everything that was previously applied, and the second adds back the fields that still have
     * an owner. The last pass limits the removal to previously applied paths and their parents.
     */
    private VersionedValue prune(VersionedValue merged, VersionedSet previouslyApplied) {
        VersionedValue asApplied = merged.in(previouslyApplied.apiVersion());
        FieldSet previousWithParents =
                previouslyApplied.fields().withNamedFields(asApplied.schema());
        VersionedValue pruned = asApplied.without(previousWithParents);
        for (VersionedSet owned : ownedByLayout(merged.versions())) {
            VersionedValue whole = merged.in(owned.apiVersion());
            FieldSet retained =
                    pruned.in(owned.apiVersion())
                            .allFields()
                            .union(owned.fields().withNamedFields(whole.schema()));
            pruned = whole.without(whole.allFields().difference(retained));
        }
        FieldSet remaining = pruned.in(asApplied.apiVersion()).allFields();
        return asApplied.without(
                asApplied.allFields().difference(remaining).intersection(previousWithParents));
    }

    private Collection<VersionedSet> ownedByLayout(ApiVersions versions) {
        Map<String, VersionedSet> byLayout = new LinkedHashMap<>();
        for (VersionedSet owned : byManager.values()) {
            byLayout.merge(
                    versions.layoutOf(owned.apiVersion()),
                    owned,
                    (first, second) ->
                            new VersionedSet(
                                    first.fields().union(second.fields()), first.apiVersion()));
        }
        return byLayout.values();
    }

    private Map<ManagerId, VersionedSet> conflicts(
            ManagerId manager, Function<String, FieldDiff> diffs) {
        Map<ManagerId, VersionedSet> conflicts = new LinkedHashMap<>();
        byManager.forEach((other, owned) -> {
            FieldDiff diff = diffs.apply(owned.apiVersion());
            FieldSet shared =
                    owned.fields()
                            .intersection(diff.modified())
                            .union(owned.fields().intersection(diff.added()));
            if (!other.equals(manager) && !shared.isEmpty()) {
                conflicts.put(other, new VersionedSet(shared, owned.apiVersion()));
            }
        });
        return conflicts;
    }

    /** Removes the changed and deleted fields from the sets of all other managers. */
    private FieldOwnership releaseFromOtherManagers(
            ManagerId manager, Function<String, FieldDiff> diffs) {
        return mapManagers((other, owned) -> {
            FieldDiff diff = diffs.apply(owned.apiVersion());
            return other.equals(manager)
                    ? owned.fields()
                    : owned.fields()
                            .difference(diff.modified())
                            .difference(diff.added())
                            .difference(diff.removed());
        });
    }

    private FieldOwnership mapManagers(BiFunction<ManagerId, VersionedSet, FieldSet> mapper) {
        LinkedHashMap<ManagerId, VersionedSet> mapped = new LinkedHashMap<>();
        byManager.forEach((manager, owned) ->
                mapped.put(
                        manager,
                        new VersionedSet(mapper.apply(manager, owned), owned.apiVersion())));
        return new FieldOwnership(mapped);
    }
}
