package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.patch.ApplyResult.Conflict;
import dev.portolan.api.patch.FieldOwnership.Outcome;
import dev.portolan.api.patch.FieldOwnership.VersionedSet;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.interpreters.patch.PatchException;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Kubernetes server-side apply, and the tracking of field ownership in {@code
 * metadata.managedFields}. All methods are pure.
 *
 * @see <a href="https://kubernetes.io/docs/reference/using-api/server-side-apply/">Server-Side
 *     Apply</a>
 */
public final class ServerSideApply {
    private static final String MANAGED_FIELDS = "managedFields";
    private static final FieldManager BEFORE_FIRST_APPLY = FieldManager.of("before-first-apply");

    /** Identity fields and server-managed metadata, which no manager owns. */
    private static final FieldSet UNTRACKED_FIELDS = untrackedFields();

    private ServerSideApply() {}

    private static FieldSet untrackedFields() {
        PathElement metadata = PathElement.field("metadata");
        List<List<PathElement>> paths = new ArrayList<>();
        paths.add(List.of(PathElement.field("apiVersion")));
        paths.add(List.of(PathElement.field("kind")));
        paths.add(List.of(metadata));
        for (String name :
                List.of(
                        "name",
                        "namespace",
                        "creationTimestamp",
                        "selfLink",
                        "uid",
                        "clusterName",
                        "generation",
                        MANAGED_FIELDS,
                        "resourceVersion")) {
            paths.add(List.of(metadata, PathElement.field(name)));
        }
        return FieldSet.of(paths);
    }

    /**
     * Sets the fields in {@code config}. Fields that the manager applied before and now omits are
     * removed, unless another manager owns them.
     *
     * @param live the current object, in the version of {@code config}; empty to create it
     * @param force true to take over conflicting fields
     */
    public static ApplyResult apply(
            ApiVersions versions,
            Optional<Document> live,
            Document config,
            FieldManager manager,
            boolean force,
            Instant now) {
        if (!config.at("metadata", MANAGED_FIELDS).isEmpty()) {
            return new ApplyResult.Invalid("metadata.managedFields must be nil");
        }
        try {
            return new ApplyOperation(versions, live, config, manager, now).run(force);
        } catch (PatchException e) {
            return new ApplyResult.Invalid(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns {@code updated} with new managedFields after a POST, PUT or ordinary PATCH. The
     * manager becomes the owner of the fields that it changed.
     *
     * @param live the previous object; empty on creation
     * @param updated the new object, including defaults; an empty managedFields list stops tracking
     *     until the next apply
     */
    public static Document update(
            ApiVersions versions,
            Optional<Document> live,
            Document updated,
            FieldManager manager,
            Instant now) {
        JsonNode submitted = updated.at("metadata", MANAGED_FIELDS);
        ManagedFields managed = live.map(ServerSideApply::managedFields).orElse(ManagedFields.NONE);
        if (submitted.isArray() && manager.subresource().isEmpty()) {
            ManagedFields decoded = ManagedFields.read(submitted);
            boolean reset =
                    submitted.isEmpty() || (submitted.size() == 1 && submitted.get(0).isEmpty());
            managed = reset ? ManagedFields.NONE : decoded.isEmpty() ? managed : decoded;
        }
        ObjectNode after = withoutManagedFields(updated);
        if (live.isPresent() && managed.isEmpty()) {
            // Tracking was reset or never started. Only an apply starts it for an existing object.
            return Document.wrap(after);
        }
        ObjectNode before =
                live.map(ServerSideApply::withoutManagedFields)
                        .orElseGet(() -> versions.emptyObject(updated.apiVersion()));
        String apiVersion = updated.apiVersion();
        ManagerId id = ManagerId.forUpdate(manager, apiVersion);
        FieldOwnership ownership =
                managed.ownership().update(versions, before, after, id, apiVersion).ownership();
        FieldOwnership owned = ownership.mapFieldSets(set -> set.difference(UNTRACKED_FIELDS));
        boolean touched = !owned.fieldsOf(id).equals(managed.ownership().fieldsOf(id));
        return withManagedFields(
                after, managed.withOwnership(owned, id, touched, now).capUpdateManagers());
    }

    /** The inputs and steps of one apply. */
    private record ApplyOperation(
            ApiVersions versions,
            Optional<Document> live,
            Document config,
            FieldManager manager,
            Instant now) {
        ApplyResult run(boolean force) {
            ObjectNode before =
                    live.map(ServerSideApply::withoutManagedFields)
                            .orElseGet(JsonNodeFactory.instance::objectNode);
            ManagedFields managed = currentManagedFields(before);
            ManagerId id = ManagerId.forApply(manager);
            boolean isKubectl = manager.name().equals(LastAppliedAnnotation.KUBECTL_MANAGER);
            ObjectNode desired = normalizedConfig();
            Outcome outcome = merge(managed, before, desired, id, force);
            if (isKubectl && outcome instanceof Outcome.Conflicting(var conflicts)) {
                FieldSet allowed =
                        LastAppliedAnnotation.fields(
                                versions.schemaOf(config.apiVersion()), before);
                Map<ManagerId, VersionedSet> remaining = withoutAllowed(conflicts, allowed);
                outcome =
                        remaining.isEmpty()
                                ? merge(managed, before, desired, id, true)
                                : new Outcome.Conflicting(remaining);
            }
            return switch (outcome) {
                case Outcome.Conflicting(var conflicts) -> toConflictResult(conflicts);
                case Outcome.Changed(var object, var ownership) ->
                        toAppliedResult(
                                managed, before, (ObjectNode) object, ownership, id, isKubectl);
            };
        }

        /**
         * Returns the live managedFields. If an existing object has none, all its fields go to the
         * manager {@code before-first-apply}.
         */
        private ManagedFields currentManagedFields(ObjectNode before) {
            ManagedFields managed =
                    live.map(ServerSideApply::managedFields).orElse(ManagedFields.NONE);
            if (live.isEmpty() || !managed.isEmpty()) {
                return managed;
            }
            String apiVersion = config.apiVersion();
            ManagerId id = ManagerId.forUpdate(BEFORE_FIRST_APPLY, apiVersion);
            ObjectNode emptyObject = versions.emptyObject(apiVersion);
            FieldOwnership all =
                    FieldOwnership.NONE
                            .update(versions, emptyObject, before, id, apiVersion)
                            .ownership();
            return managed.withOwnership(
                    all.mapFieldSets(set -> set.difference(UNTRACKED_FIELDS)), id, true, now);
        }

        private ObjectNode normalizedConfig() {
            ObjectNode desired = withoutManagedFields(config);
            if (desired.path("metadata") instanceof ObjectNode metadata
                    && metadata.path("creationTimestamp").isNull()) {
                metadata.remove("creationTimestamp");
            }
            return desired;
        }

        private Outcome merge(
                ManagedFields managed,
                ObjectNode before,
                ObjectNode desired,
                ManagerId id,
                boolean force) {
            return managed.ownership()
                    .apply(versions, before, desired, id, config.apiVersion(), force);
        }

        private static Map<ManagerId, VersionedSet> withoutAllowed(
                Map<ManagerId, VersionedSet> conflicts, FieldSet allowed) {
            Map<ManagerId, VersionedSet> remaining = new HashMap<>();
            conflicts.forEach((id, owned) -> {
                FieldSet fields = owned.fields().difference(allowed);
                if (!fields.isEmpty()) {
                    remaining.put(id, new VersionedSet(fields, owned.apiVersion()));
                }
            });
            return remaining;
        }

        private ApplyResult toAppliedResult(
                ManagedFields managed,
                ObjectNode before,
                ObjectNode after,
                FieldOwnership ownership,
                ManagerId id,
                boolean isKubectl) {
            if (isKubectl) {
                LastAppliedAnnotation.updateIfPresent(after, normalizedConfig());
            }
            FieldOwnership owned = ownership.mapFieldSets(set -> set.difference(UNTRACKED_FIELDS));
            boolean unchanged = after.equals(before) && owned.equals(managed.ownership());
            if (live.isPresent() && unchanged) {
                return new ApplyResult.Applied(live.get());
            }
            return new ApplyResult.Applied(
                    withManagedFields(
                            after,
                            managed.withOwnership(owned, id, true, now).capUpdateManagers()));
        }

        private static ApplyResult toConflictResult(Map<ManagerId, VersionedSet> conflicts) {
            List<Conflict> all = new ArrayList<>();
            conflicts.forEach((id, managerFields) -> {
                String owner = describeManager(id, managerFields);
                managerFields.fields().paths().stream()
                        .limit(SchemaValidator.MAX_PROBLEMS - all.size())
                        .forEach(path -> all.add(new Conflict(id.name(), owner, display(path))));
            });
            return new ApplyResult.Conflicts(all);
        }

        private static String describeManager(ManagerId id, VersionedSet managerFields) {
            String name = "\"" + id.name() + "\"";
            String subresource =
                    id.subresource().isEmpty()
                            ? ""
                            : " with subresource \"" + id.subresource() + "\"";
            return id.operation() == ManagerId.Operation.Apply
                    ? name + subresource
                    : name + subresource + " using " + managerFields.apiVersion();
        }

        private static String display(List<PathElement> path) {
            return path.stream().map(PathElement::display).collect(Collectors.joining());
        }
    }

    private static ManagedFields managedFields(Document document) {
        return ManagedFields.read(document.at("metadata", MANAGED_FIELDS));
    }

    private static ObjectNode withoutManagedFields(Document document) {
        ObjectNode copy = document.mutableCopy();
        if (copy.path("metadata") instanceof ObjectNode metadata) {
            metadata.remove(MANAGED_FIELDS);
        }
        return copy;
    }

    private static Document withManagedFields(ObjectNode object, ManagedFields fields) {
        if (!fields.isEmpty()) {
            object.withObject("/metadata").set(MANAGED_FIELDS, fields.toJson());
        }
        return Document.wrap(object);
    }
}
