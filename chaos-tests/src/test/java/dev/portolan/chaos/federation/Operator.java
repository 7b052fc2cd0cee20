package dev.portolan.chaos.federation;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.chaos.federation.UserIntent.Consent;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.StrayCopy;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The administrator's kubectl. It records each accepted request, and what that consents to. */
final class Operator {
    final ConsentRules consent;

    private final Supplier<ControlEndpoint> leader;
    private final UserIntent intent;
    private final Trace trace;

    Operator(Supplier<ControlEndpoint> leader, UserIntent intent, Trace trace) {
        this.leader = leader;
        this.intent = intent;
        this.trace = trace;
        consent = new ConsentRules(intent);
    }

    Optional<Document> get(ResourceKey key) {
        return leader.get().get(key).map(StoredObject::content);
    }

    List<StoredObject> list(ResourceType type) {
        return leader.get().list(type, Namespace.NONE);
    }

    List<StrayCopy> straysIn(ClusterName member) {
        return get(MemberCluster.key(member))
                .map(found -> MemberCluster.read(found).status().strays())
                .orElse(List.of());
    }

    /** Creates an object, or replaces all of it but its finalizers. */
    void apply(Document manifest) {
        ResourceKey key = Manifests.keyOf(manifest);
        Optional<Document> before = get(key);
        if (before.isEmpty()) {
            create(manifest);
            return;
        }
        replace(
                key,
                manifest.edit(root ->
                        root.withArray("/metadata/finalizers")
                                .addAll(before.get().items("metadata", "finalizers"))));
    }

    void create(Document object) {
        ResourceKey key = Manifests.keyOf(object);
        String path = pathOf(key);
        if (send("POST", path.substring(0, path.lastIndexOf('/')), object)) {
            consent.recordWrite(key, Optional.empty(), get(key).orElse(object));
        }
    }

    void edit(Act.Edit edit) {
        JsonPointer pointer = JsonPointer.compile(edit.pointer());
        JsonNode value = Document.parse("{\"value\": " + edit.json() + "}").node().get("value");
        get(edit.key())
                .ifPresent(before ->
                        replace(
                                edit.key(),
                                before.edit(root -> {
                                    if (root.at(pointer.head()) instanceof ObjectNode parent) {
                                        String field = pointer.last().getMatchingProperty();
                                        if (value.isNull()) {
                                            parent.remove(field);
                                        } else {
                                            parent.set(field, value);
                                        }
                                    }
                                })));
    }

    private void replace(ResourceKey key, Document object) {
        StoredObject before = leader.get().get(key).orElseThrow();
        if (send(
                "PUT",
                pathOf(key),
                object.edit(root ->
                        root.withObject("/metadata")
                                .put("resourceVersion", before.revision().toString())))) {
            consent.recordWrite(key, Optional.of(before.content()), get(key).orElse(object));
        }
    }

    /** Removes a label that leaves no member eligible, which is no consent to anything. */
    void unlabel(String member) {
        send(
                "PATCH",
                pathOf(MemberCluster.key(new ClusterName(member))),
                Document.empty().edit(root -> root.withObject("/metadata/labels").putNull("tier")));
    }

    /**
     * Changes the spec of the ControlState, as {@code portolan pause}, {@code resume} and {@code
     * take-over} do.
     */
    void request(String field, Object value) {
        patchSpec(ControlState.KEY, field, value);
    }

    void patchSpec(ResourceKey key, String field, Object value) {
        Document patch =
                Document.empty().edit(root -> root.set("spec", Json.tree(Map.of(field, value))));
        send("PATCH", pathOf(key), patch);
    }

    /**
     * Accepts the changes that the preview of a resume has announced. The protected application
     * must go on, unless its template has been edited.
     */
    void accept(ControlState.Preview preview) {
        for (ControlState.Change change : preview.changes()) {
            trace.add("preview " + change);
            Manifests.APPLICATIONS.stream()
                    .filter(application ->
                            !application.equals(Manifests.PROTECTED.name())
                                    || intent.versionsOf(Manifests.workload(application)).stream()
                                                    .map(version -> version.at("spec"))
                                                    .distinct()
                                                    .count()
                                            > 1
                                    || intent.protectionEnds() > 0)
                    .filter(application ->
                            change.action() != ControlState.Action.LeaveAlone
                                    && change.action() != ControlState.Action.Retain
                                    && change.object()
                                            .equals(Manifests.workload(application).toString()))
                    .forEach(application -> intent.allow(application, Consent.STOP));
        }
    }

    /** Runs {@code portolan strays --delete} for one copy. */
    void deleteStray(ClusterName member, TemplateRef stray) {
        apply(
                Removal.of(stray)
                        .with(List.of(member), RemovalCause.Reason.Requested.of(stray))
                        .toDocument());
        if (stray.key().type().holdsData()) {
            intent.giveUp(member, stray.key());
        } else if (Manifests.WORKLOAD_TYPES.contains(stray.key().type())) {
            intent.allow(stray.name(), Consent.STOP);
        }
    }

    void deleteStrays(ClusterName member, boolean byName) {
        straysIn(member).stream()
                .filter(stray -> byName || !(stray.hasTemplate() || stray.key().type().holdsData()))
                .forEach(stray -> deleteStray(member, stray.template()));
    }

    void approveRemovals() {
        for (StoredObject stored : leader.get().list(ResourceType.PLACEMENTS, Namespace.NONE)) {
            Placement placement = Placement.read(stored.content());
            if (placement.isHeld(PlacementHold.Reason.RemovalNeedsApproval)) {
                PlacementHold.PendingRemoval removal =
                        placement.status().hold().map(PlacementHold::removal).orElseThrow();
                PlacementPolicy.keyOf(removal.policy())
                        .flatMap(this::get)
                        .ifPresent(policy ->
                                apply(
                                        policy.edit(root ->
                                                root.withObject("/metadata/annotations")
                                                        .put(
                                                                PlacementHold.APPROVAL_ANNOTATION,
                                                                removal.revision().toString()))));
            }
        }
    }

    void delete(ResourceKey key) {

        List<StoredObject> deleted = new ArrayList<>();
        leader.get().get(key).ifPresent(deleted::add);
        if (key.type().equals(ResourceType.NAMESPACES)) {
            for (ResourceType type : leader.get().types()) {
                deleted.addAll(leader.get().list(type, new Namespace(key.name())));
            }
        }
        if (send("DELETE", pathOf(key), Document.empty())) {
            deleted.forEach(consent::recordDeletion);
        }
    }

    private String pathOf(ResourceKey key) {
        return leader.get().pathOf(key);
    }

    /**
     * Returns true if the request was accepted.
     *
     * @throws IllegalArgumentException for an unknown field, with which a story would test nothing
     */
    boolean send(String method, String path, Document body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        ApiResponse.Buffered response =
                leader.get()
                        .send(
                                method,
                                URI.create(path + "?fieldValidation=Strict"),
                                type,
                                body.toJson());
        String message = Document.parse(response.body()).text("message");
        trace.add("operator %s %s: %d %s".formatted(method, path, response.code(), message));
        if (message.contains("strict decoding error")) {
            throw new IllegalArgumentException(message);
        }
        return response.code() < 300;
    }
}
