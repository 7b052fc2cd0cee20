package dev.portolan.model.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.hash.Hashing;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.schema.Required;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The recorded causes for deleting the copies of one template ({@code
 * internal.portolan.dev/v1alpha1 Removal}). The state machine writes it in the same log entry as
 * the change that is the cause. It stays until every member has acted on it, or has left.
 *
 * @param template the template whose copies may go
 * @param templateCreated the time at which the template was created. Java: a member that has been
 *     down since has no copy
 * @param deletion present if the template was deleted, which is a cause in every member
 * @param members the causes in single members, by the member's name
 * @param onDelete the setting that the deleted template or policy had. It counts while a Placement
 *     names the object
 * @param keptFor the members whose copy is released instead of deleted, each with the object that
 *     had onDelete: Keep
 * @param podsIn the members that may still run pods of a deleted workload of this name. A Job or a
 *     writer to volumes that takes the name waits for them. Java: it is no cause
 */
@RecordBuilder
public record Removal(
        @Required TemplateRef template,
        Optional<Instant> templateCreated,
        Optional<Deletion> deletion,
        Map<ClusterName, RemovalCause> members,
        Optional<OnDelete> onDelete,
        Map<ClusterName, TemplateRef> keptFor,
        Set<ClusterName> podsIn)
        implements RemovalBuilder.With {
    /**
     * The end of a template.
     *
     * @param revision the revision at which the deletion was recorded
     * @param withClaims whether it was a StatefulSet with {@code whenDeleted: Delete}
     */
    public record Deletion(@Required Revision revision, boolean withClaims) {}

    public Removal {
        Objects.requireNonNull(template, "template");
        members = ImmutableSortedMap.copyOf(members);
        keptFor = ImmutableSortedMap.copyOf(keptFor);
        podsIn = ImmutableSortedSet.copyOf(podsIn);
    }

    /** Returns a record without any cause. */
    public static Removal of(TemplateRef template) {
        return new Removal(
                template,
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Optional.empty(),
                Map.of(),
                Set.of());
    }

    /**
     * Returns the key of a template's record. Its name has 128 bits of a hash, so no tenant can
     * choose another's.
     */
    public static ResourceKey key(TemplateRef template) {
        String identity =
                String.join(
                        "/",
                        template.resource(),
                        template.namespace(),
                        template.name(),
                        template.uid());
        return ResourceKey.of(
                ResourceType.REMOVALS,
                Hashing.sha256()
                        .hashString(identity, StandardCharsets.UTF_8)
                        .toString()
                        .substring(0, 32));
    }

    /** Looks up a template's record; empty if there is none, or it is unreadable. */
    public static Optional<Removal> find(
            TemplateRef template, Function<ResourceKey, Optional<StoredObject>> objects) {
        return objects.apply(key(template))
                .flatMap(stored -> ObjectFields.tryRead(stored.content(), Removal::read));
    }

    /**
     * Decodes a Removal object.
     *
     * @throws DocumentException if a field is invalid, or the name is not that of its template
     */
    public static Removal read(Document document) {
        Removal removal =
                document.decodeCached(Removal.class, _ -> document.read(Removal.class, "spec"));
        String name = key(removal.template()).name();
        if (!document.name().equals(name)) {
            throw new DocumentException("metadata.name", "must be " + name + " for this template");
        }
        return removal;
    }

    /** Returns true if nothing is left to record. */
    public boolean saysNothing() {
        return deletion.isEmpty()
                && members.isEmpty()
                && onDelete.isEmpty()
                && keptFor.isEmpty()
                && podsIn.isEmpty();
    }

    public Optional<RemovalCause> causeIn(ClusterName member) {
        return deletion.map(_ -> RemovalCause.Reason.Deleted.of(template))
                .or(() -> Optional.ofNullable(members.get(member)));
    }

    /** Returns true if the data of the member's copy is given up too. A move never does that. */
    public boolean givesUpDataIn(ClusterName member) {
        return deletion.isPresent()
                || causeIn(member)
                        .filter(cause -> cause.reason() == RemovalCause.Reason.Requested)
                        .isPresent();
    }

    /** Returns the record with a further cause, which replaces any earlier one in those members. */
    public Removal with(Collection<ClusterName> names, RemovalCause cause) {
        Map<ClusterName, RemovalCause> all = new HashMap<>(members);
        names.forEach(member -> all.put(member, cause));
        return withMembers(all);
    }

    /** Returns the object. It has no creation time, because the state machine has no clock. */
    public Document toDocument() {
        ObjectNode root = Json.object(ResourceType.INTERNAL_API_VERSION, "Removal");
        root.putObject("metadata").put("name", key(template).name());
        return Document.wrap(root.set("spec", Json.tree(this)));
    }
}
