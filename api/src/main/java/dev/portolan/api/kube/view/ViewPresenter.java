package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.api.history.CurrentRevisions;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.model.workload.WorkloadRef;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides which objects of the members the view has, and in what form. Owner references lead to the
 * control cluster's objects: a copy stands for its template, and a Deployment's ReplicaSet in a
 * member for the revision that it runs. Thread-safe.
 */
final class ViewPresenter {
    private static final Logger LOG = LoggerFactory.getLogger(ViewPresenter.class);

    /** The label by which a Deployment's ReplicaSet selects its pods. */
    static final String HASH_LABEL = "pod-template-hash";

    private static final Set<String> VIEWED_KINDS =
            Set.of("Pod", "ReplicaSet", "Node", "EndpointSlice");

    /** The times of an Event, which Go parses only with six decimals. */
    private static final List<String[]> MICRO_TIMES =
            List.of(new String[] {"eventTime"}, new String[] {"series", "lastObservedTime"});

    private static final Pattern MICRO_TIME = Pattern.compile(".{19}\\.\\d{6}\\D.*");

    private static final int MAX_CACHED_REVISIONS = 20_000;

    private record RevisionKey(String deploymentUid, long number) {}

    private record ReplicaSet(String name, String uid, String hash) {
        static ReplicaSet of(Document entry) {
            return new ReplicaSet(
                    entry.name(), entry.uid(), entry.text("metadata", "labels", HASH_LABEL));
        }
    }

    private final ResourceStore store;
    private final KindLookup kinds;

    /**
     * A rollback renumbers a ReplicaSet, but its old number never names another one. Nor does a
     * dropped one return.
     */
    private final Cache<RevisionKey, Optional<ReplicaSet>> revisions =
            CacheBuilder.newBuilder().maximumSize(MAX_CACHED_REVISIONS).build();

    ViewPresenter(ResourceStore store, KindLookup kinds) {
        this.store = store;
        this.kinds = kinds;
    }

    /**
     * Returns false for an object that the control cluster's own stands for, for a member's own
     * Job, and for one that would break the list of a typed client.
     */
    boolean isShown(ResourceType type, MemberObject object) {
        Document content = object.content();
        Optional<String> error =
                kinds.typeError(type, content)
                        .or(() ->
                                MICRO_TIMES.stream()
                                        .filter(field ->
                                                content.optionalText(field)
                                                        .filter(
                                                                MICRO_TIME
                                                                        .asMatchPredicate()
                                                                        .negate())
                                                        .isPresent())
                                        .map(field ->
                                                String.join(".", field) + " needs six decimals")
                                        .findFirst());
        if (error.isPresent()) {
            LOG.debug(
                    "event=member-object-unreadable member={} reason=\"{}\"",
                    object.member(),
                    error.get());
            return false;
        }
        return switch (content.kind()) {
            case "ReplicaSet" ->
                    !isTemplate(content.kind(), content.name(), object)
                            && !belongsToDeployment(object);
            case "Job" -> isRun(content.name(), object);
            default -> true;
        };
    }

    /** Returns the origin of an object that has this key in its member. */
    ViewEntry.Origin originOf(ResourceKey key, MemberObject object) {
        return new ViewEntry.Origin(
                object.member(), key, new ReleasedPods(store).withTemplate(object).template());
    }

    /**
     * Returns an object with the label of its member, and with the view's names for itself and the
     * objects that it refers to.
     */
    Document present(MemberObject object) {
        ClusterName member = object.member();
        return object.content()
                .edit(root -> {
                    ObjectNode metadata = root.withObject("/metadata");
                    metadata.remove(List.of("managedFields", "resourceVersion"));
                    metadata.withObject("/labels")
                            .put(QualifiedNames.CLUSTER_LABEL, member.value());
                    qualifyField(metadata, "name", member);
                    qualifyField(root.path("spec"), "nodeName", member);
                    qualifyReference(root.path("involvedObject"), object);
                    for (JsonNode owner : metadata.path("ownerReferences")) {
                        if (!(owner instanceof ObjectNode reference
                                && redirect(reference, metadata, object))) {
                            qualifyReference(owner, object);
                        }
                    }
                    for (JsonNode endpoint : root.path("endpoints")) {
                        qualifyField(endpoint, "nodeName", member);
                        qualifyReference(endpoint.path("targetRef"), object);
                    }
                });
    }

    /**
     * Points an owner reference at the control cluster's object, and returns false if there is
     * none.
     */
    private boolean redirect(ObjectNode owner, ObjectNode metadata, MemberObject object) {
        String kind = owner.path("kind").asText();
        boolean isRevision = kind.equals("ReplicaSet") && belongsToDeployment(object);
        if (!isRevision && !isTemplate(kind, owner.path("name").asText(), object)) {
            return false;
        }
        Optional<StoredObject> template = object.template().flatMap(this::find);
        if (!isRevision) {
            template.ifPresent(found -> owner.put("uid", found.content().uid()));
            return true;
        }
        Optional<ReplicaSet> revision =
                template.flatMap(found -> revisionOf(found, object.rolloutRevision()));
        revision.ifPresent(found -> {
            owner.put("name", found.name()).put("uid", found.uid());
            metadata.withObject("/labels").put(HASH_LABEL, found.hash());
        });
        return revision.isPresent();
    }

    private Optional<StoredObject> find(WorkloadRef template) {
        return kinds.byKind(template.apiVersion(), template.kind())
                .flatMap(kind ->
                        store.getLocal(
                                new ResourceKey(
                                        kind.type(), template.namespace(), template.name())));
    }

    private Optional<ReplicaSet> revisionOf(StoredObject deployment, long number) {
        var key =
                new RevisionKey(
                        deployment.content().uid(),
                        Math.min(number, RolloutHistory.numberOfDeployment(deployment.content())));
        return revisions
                .asMap()
                .computeIfAbsent(
                        key,
                        _ ->
                                CurrentRevisions.numbered(deployment, key.number(), store)
                                        .map(ReplicaSet::of));
    }

    private static boolean isTemplate(String kind, String name, MemberObject object) {
        return object.template()
                .filter(root -> root.kind().equals(kind) && root.name().equals(name))
                .isPresent();
    }

    private static boolean belongsToDeployment(MemberObject object) {
        return object.template()
                .filter(root ->
                        root.kind().equals("Deployment") && root.apiVersion().equals("apps/v1"))
                .isPresent();
    }

    /** Returns true for a Job that a template's copy has created, such as a CronJob's. */
    private static boolean isRun(String job, MemberObject object) {
        return object.template().isPresent() && !isTemplate("Job", job, object);
    }

    private static void qualifyReference(JsonNode reference, MemberObject object) {
        String kind = reference.path("kind").asText();
        if (VIEWED_KINDS.contains(kind)
                || (kind.equals("Job") && isRun(reference.path("name").asText(), object))) {
            qualifyField(reference, "name", object.member());
        }
    }

    private static void qualifyField(JsonNode parent, String field, ClusterName member) {
        if (parent instanceof ObjectNode object && !object.path(field).asText().isEmpty()) {
            object.put(field, QualifiedNames.qualify(object.path(field).asText(), member));
        }
    }
}
