package dev.portolan.propagation.pause;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Strings;
import com.google.common.collect.Maps;

import dev.portolan.interpreters.patch.JsonMergePatch;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.TemplateWriter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.apply.StorageClassMap;
import dev.portolan.propagation.apply.TemplateSanitizer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Turns a member's copy back into a template. Pure. */
public final class CopyTemplate {
    private static final Set<ResourceType> LIMIT_TYPES =
            Set.of(new ResourceType("", "resourcequotas"), new ResourceType("", "limitranges"));

    private CopyTemplate() {}

    /** Returns true if a copy was made from a revision that a stale state lacks. */
    static boolean isNewer(Document copy, ControlState control) {
        long revision = ManagedMetadata.revision(copy).orElse(Revision.ZERO).value();
        return control.status()
                .stale()
                .filter(stale -> revision > stale.knownRevision())
                .isPresent();
    }

    /** Returns the reason why a template may be newer than a copy with a later revision. */
    static Optional<String> reasonToKeep(Document template, Document copy, ControlState control) {
        ControlState.Stale stale = control.status().stale().orElse(null);
        if (stale == null) {
            return Optional.of("has been created meanwhile");
        }
        if (!editsDuring(stale, template).allMatch(CopyTemplate::isOfTakeOver)) {
            return Optional.of("was edited during the pause");
        }
        long knownTerm =
                control.status().leaders().stream()
                        .mapToLong(ControlState.Leader::term)
                        .reduce(control.status().resumeTerm(), Math::max);
        return ManagedMetadata.term(copy)
                .filter(term ->
                        stale.cause() == ControlState.Cause.Restored
                                && term.value() - knownTerm > ResumeReconciler.TERM_LEAD / 2)
                .map(_ -> "may have been rolled back by an earlier restore");
    }

    /**
     * Returns the managed fields of the edits of a template. Its revision also counts the status.
     */
    private static Stream<JsonNode> editsDuring(ControlState.Stale stale, Document template) {
        return template.items("metadata", "managedFields").stream()
                .filter(entry ->
                        stale.since().isPresent()
                                && entry.path("time")
                                                .asText()
                                                .compareTo(stale.since().get().toString())
                                        >= 0
                                && !entry.path("subresource").asText().equals("status"));
    }

    /** Returns true if a take-over has written a template while the state has been stale. */
    public static boolean isTakenOver(ResourceKey key, DesiredState state) {
        Optional<ControlState.Stale> stale = state.control().status().stale();
        return stale.isPresent()
                && state.templates().apply(key).stream()
                        .flatMap(template -> editsDuring(stale.get(), template.content()))
                        .anyMatch(CopyTemplate::isOfTakeOver);
    }

    private static boolean isOfTakeOver(JsonNode managedFields) {
        return managedFields.path("manager").asText().equals(TemplateWriter.FIELD_MANAGER);
    }

    /**
     * Returns the reason why no copy may become this template. A member can forge a copy, so none
     * may act on the control cluster.
     */
    public static Optional<String> reasonToRefuse(ResourceKey key) {
        if (JobOutcome.appliesTo(key.type())) {
            return Optional.of("would run again");
        }

        boolean actsHere =
                key.namespace().isNone()
                        || !PlaceableObjects.canBePlaced(key)
                        || LIMIT_TYPES.contains(key.type())
                        || key.type().group().equals(ResourceType.ROLES.group());
        return Optional.of(
                        "could grant rights or act beyond its namespace; apply its manifest again")
                .filter(_ -> actsHere);
    }

    /** Refuses a template whose controller, such as a KubeFed object, would undo the change. */
    static Optional<String> reasonToRefuse(Document template) {
        return template.items("metadata", "ownerReferences").stream()
                .filter(owner -> owner.path("controller").asBoolean())
                .findAny()
                .map(owner ->
                        "is made from a " + owner.path("kind").asText() + "; apply that again");
    }

    /**
     * Returns the fields that Portolan has applied, without those that it adds for a member. The
     * replica count is still the member's.
     *
     * @param copy the live object, with its {@code managedFields}
     * @param template the older template, from which the fields come that no copy shows
     */
    public static Document of(
            Document copy,
            MemberCluster member,
            Optional<Document> template,
            Optional<WorkloadInterpreter> custom) {
        JsonNode fields =
                copy.items("metadata", "managedFields").stream()
                        .filter(entry ->
                                entry.path("manager").asText().equals(ManagedMetadata.FIELD_MANAGER)
                                        && entry.path("operation").asText().equals("Apply")
                                        && !entry.has("subresource"))
                        .findAny()
                        .map(entry -> entry.path("fieldsV1"))
                        .orElse(MissingNode.getInstance());
        ObjectNode release = Json.object(copy.apiVersion(), copy.kind());
        release.withObject("/metadata")
                .put("name", copy.name())
                .put("namespace", Strings.emptyToNull(copy.namespace().name()));
        ManagedMetadata.putRemoval(copy, release);
        if (!(JsonMergePatch.apply(owned(copy.mutableCopy(), fields), release)
                instanceof PatchResult.Patched(ObjectNode root))) {
            throw new DocumentException("spec", "is too large for a template");
        }
        if (root.at("/" + String.join("/", GateContainer.pathIn(custom)))
                instanceof ArrayNode containers) {
            containers.removeIf(
                    container -> container.path("name").asText().equals(GateContainer.NAME));
        }
        Map<String, String> classes = new HashMap<>();
        new TreeMap<>(member.spec().storageClasses())
                .forEach((name, local) -> classes.putIfAbsent(local, name));
        Document content =
                new StorageClassMap(classes)
                        .applyTo(TemplateSanitizer.sanitize(Document.wrap(root)), custom);
        return template.map(old -> content.edit(edited -> inherit(old, edited))).orElse(content);
    }

    /**
     * Returns the part of a value that a set of managed fields names. An empty set stands for the
     * whole value.
     */
    private static JsonNode owned(JsonNode value, JsonNode fields) {
        if (fields.isEmpty()) {
            return value;
        }
        if (value instanceof ObjectNode object) {
            object.properties().removeIf(field -> !fields.has("f:" + field.getKey()));
            object.forEachEntry((name, child) -> owned(child, fields.path("f:" + name)));
        } else if (value instanceof ArrayNode list) {
            list.removeIf(item ->
                    fields.propertyStream()
                            .filter(entry -> selects(entry.getKey(), item))
                            .findAny()
                            .map(entry -> owned(item, entry.getValue()))
                            .isEmpty());
        }
        return value;
    }

    private static boolean selects(String element, JsonNode item) {
        return element.startsWith("k:")
                ? Document.parse(element.substring(2))
                        .node()
                        .propertyStream()
                        .allMatch(key ->
                                !item.has(key.getKey())
                                        || item.get(key.getKey()).equals(key.getValue()))
                : element.equals("v:" + item);
    }

    /**
     * Keeps the template's identity and controls, and the fields that are immutable or differ by
     * member.
     */
    private static void inherit(Document template, ObjectNode root) {
        ObjectNode old = template.mutableCopy();
        root.withObject("/metadata")
                .setAll(old.withObject("/metadata").retain("uid", "ownerReferences", "finalizers"));
        Map<String, String> propagated = TemplateSanitizer.sanitize(template).annotations();
        new TreeMap<>(
                        Maps.filterKeys(
                                template.annotations(), name -> !propagated.containsKey(name)))
                .forEach(root.withObject("/metadata/annotations")::put);
        root.withObject("/metadata/annotations").remove(ReservationAnnotation.UNTIL_ANNOTATION);
        if (root.get("spec") instanceof ObjectNode spec
                && Set.of("StatefulSet", "PersistentVolumeClaim").contains(template.kind())) {
            List<String> kept = List.of("ordinals", "volumeClaimTemplates", "storageClassName");
            spec.remove(kept).setAll(old.withObject("/spec").retain(kept));
        }
    }
}
