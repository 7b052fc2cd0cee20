package dev.portolan.chaos.federation;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.chaos.federation.UserIntent.Consent;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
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
import java.util.Set;
import java.util.function.Supplier;

/** The administrator's kubectl. It records each accepted request, and what that consents to. */
final class Operator {
    /** The kinds whose objects may take replicas away from applications of another name. */
    private static final Set<ResourceType> FAR_REACHING_TYPES =
            Set.of(
                    ResourceType.PLACEMENT_QUOTAS,
                    ResourceType.OVERRIDE_POLICIES,
                    ResourceType.CLUSTER_OVERRIDE_POLICIES,
                    ResourceType.CLUSTER_PLACEMENT_POLICIES);

    private final Supplier<ControlEndpoint> leader;
    private final UserIntent intent;
    private final Trace trace;

    Operator(Supplier<ControlEndpoint> leader, UserIntent intent, Trace trace) {
        this.leader = leader;
        this.intent = intent;
        this.trace = trace;
    }

    Optional<Document> get(ResourceKey key) {
        return leader.get().get(key).map(StoredObject::content);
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
            intent.recordVersion(key, new UserIntent.Version(object, false));
            consentToChangeOf(key);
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
            intent.recordVersion(
                    key,
                    new UserIntent.Version(object, ObjectFields.isTerminating(before.content())));
            Document after = get(key).orElse(object);
            if (!meaningOf(after).equals(meaningOf(before.content()))
                    && !isDeselection(before.content(), after)) {
                consentToChangeOf(key);
            }
        }
    }

    private static List<Object> meaningOf(Document object) {
        return List.of(object.at("spec"), object.at("data"), object.labels(), object.annotations());
    }

    /** Returns true for a policy whose selector now names something that does not exist. */
    private static boolean isDeselection(Document before, Document after) {
        JsonNode selectors = after.at("spec", "resourceSelectors");
        String kind = selectors.path(0).path("kind").asText();
        String name = selectors.path(0).path("name").asText();
        return !selectors.equals(before.at("spec", "resourceSelectors"))
                && selectors.size() == 1
                && (KindRegistry.federation().byKind("apps/v1", kind).isEmpty()
                        || !(name.isEmpty() || Manifests.APPLICATIONS.contains(name)));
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
        Document patch =
                Document.empty().edit(root -> root.set("spec", Json.tree(Map.of(field, value))));
        send("PATCH", pathOf(ControlState.KEY), patch);
    }

    /**
     * Accepts the changes that the preview of a resume has announced, except to the protected
     * application.
     */
    void accept(ControlState.Preview preview) {
        for (ControlState.Change change : preview.changes()) {
            trace.add("preview " + change);
            Manifests.APPLICATIONS.stream()
                    .filter(application -> !application.equals(Manifests.PROTECTED.name()))
                    .filter(application ->
                            change.action() != ControlState.Action.LeaveAlone
                                    && change.object()
                                            .equals(Manifests.workload(application).toString()))
                    .forEach(application -> intent.allow(application, Consent.STOP));
        }
    }

    /** Runs {@code portolan strays --delete} for one workload. */
    void deleteStray(ClusterName member, TemplateRef stray) {
        apply(
                Removal.of(stray)
                        .with(List.of(member), RemovalCause.Reason.Requested.of(stray.key()))
                        .toDocument());
        intent.allow(stray.name(), Consent.STOP);
    }

    void approveRemovals() {
        for (StoredObject stored : leader.get().list(ResourceType.PLACEMENTS, Namespace.NONE)) {
            Placement placement = Placement.read(stored.content());
            if (placement.isHeld(PlacementHold.Reason.RemovalNeedsApproval)) {
                PlacementHold.PendingRemoval removal =
                        placement.status().hold().flatMap(PlacementHold::removal).orElseThrow();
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
            deleted.forEach(this::recordDeletion);
        }
    }

    private void recordDeletion(StoredObject object) {
        ResourceKey key = object.key();
        intent.recordVersion(key, new UserIntent.Version(object.content(), true));
        if (!key.type().equals(ResourceType.PLACEMENT_POLICIES)) {
            consentToChangeOf(key);
        }
    }

    private void consentToChangeOf(ResourceKey key) {
        ResourceType type = key.type();
        if (type.equals(ResourceType.REMOVALS)
                || type.equals(ResourceType.PLACEMENTS)
                || (type.equals(ResourceType.MEMBER_CLUSTERS) && get(key).isEmpty())) {
            intent.recordLossOfState();
        }
        if (FAR_REACHING_TYPES.contains(type)) {
            intent.allowAll(Consent.STOP);
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)
                || type.equals(ResourceType.REBALANCES)) {
            intent.allowAll(Consent.MOVE);
        } else if (type.equals(ResourceType.RECOVERY_OPERATIONS)) {
            intent.allow(Manifests.PROTECTED.name(), Consent.MOVE);
        } else if (type.equals(ResourceType.PLACEMENT_POLICIES)) {
            for (JsonNode selector : get(key).orElseThrow().items("spec", "resourceSelectors")) {
                if (selector.has("name")) {
                    intent.allow(selector.get("name").asText(), Consent.STOP);
                } else {
                    intent.allowAll(Consent.STOP);
                }
            }
        } else if (Manifests.WORKLOAD_TYPES.contains(type)
                || type.equals(ResourceType.VOLUME_CLAIMS)) {
            intent.allow(key.name(), Consent.STOP);
        }
    }

    private String pathOf(ResourceKey key) {
        return leader.get().pathOf(key);
    }

    /** Returns true if the request was accepted. */
    private boolean send(String method, String path, Document body) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        ApiResponse.Buffered response =
                leader.get()
                        .send(
                                method,
                                URI.create(path + "?fieldValidation=Strict"),
                                type,
                                body.toJson());
        trace.add(
                "operator %s %s: %d %s"
                        .formatted(
                                method,
                                path,
                                response.code(),
                                Document.parse(response.body()).text("message")));
        return response.code() < 300;
    }
}
