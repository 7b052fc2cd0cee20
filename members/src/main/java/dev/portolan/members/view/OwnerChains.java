package dev.portolan.members.view;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the template behind a member's object by following its controllers up to a copy that this
 * federation applied. Access rights depend on the result, so a link counts only if the controller
 * created the object. Otherwise a tenant could gain access to the member's own pods with a
 * ReplicaSet whose selector adopts them.
 *
 * <p>Owners are cached, up to a size, for the life of the instance. Not thread-safe.
 */
final class OwnerChains {
    private static final int MAX_DEPTH = 8;

    /** Holds about 20,000 ordinary owners. */
    private static final long MAX_CACHED_BYTES = 16 << 20;

    /** The memory of a cached owner, without its text. */
    private static final int BYTES_PER_OWNER = 400;

    /** Further kinds of owner cause neither a discovery nor a list. */
    private static final int MAX_PREPARED_KINDS = 32;

    /** Controllers shorten their name to this length or more when they derive a name from it. */
    private static final int NAME_PREFIX_LENGTH = 48;

    /** The built-in controllers that adopt orphans by selector. */
    private static final Set<String> ADOPTING_KINDS =
            Set.of(
                    "Deployment",
                    "ReplicaSet",
                    "StatefulSet",
                    "DaemonSet",
                    "Job",
                    "ReplicationController");

    /**
     * The managed fields that name an object's creator: those that cannot change in a pod or a
     * workload, or else the spec.
     */
    private static final List<Predicate<JsonNode>> CREATORS_FIELDS =
            List.of(
                    fields ->
                            fields.at("/f:spec/f:containers")
                                    .valueStream()
                                    .anyMatch(container -> container.has("f:name")),
                    fields -> fields.path("f:spec").has("f:selector"),
                    fields -> fields.has("f:spec"));

    private static final String METADATA =
            "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";
    private static final String METADATA_LIST =
            "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";

    /** A reference to an object in the same namespace. */
    record Reference(String apiVersion, String kind, String name, String uid) {
        static Reference of(JsonNode reference) {
            return new Reference(
                    reference.path("apiVersion").asText(),
                    reference.path("kind").asText(),
                    reference.path("name").asText(),
                    reference.path("uid").asText());
        }
    }

    /**
     * The facts about an object that decide its ownership.
     *
     * @param created an RFC 3339 timestamp in UTC, which sorts as text
     */
    private record Facts(
            String name,
            boolean hasGeneratedName,
            String created,
            boolean isCopy,
            boolean isAdopted,
            long rolloutRevision,
            Optional<Reference> controller) {
        int textLength() {
            return name.length()
                    + created.length()
                    + controller.map(owner -> owner.toString().length()).orElse(0);
        }
    }

    private final MemberLink link;
    private final Optional<Namespace> listedNamespace;
    private final Map<String, Optional<Facts>> byUid = new HashMap<>();
    private final Set<String> preparedKinds = new HashSet<>();
    private long cachedBytes;

    /**
     * @param listedNamespace the namespace in which to list each kind of owner once, which saves a
     *     request for each owner; empty to read owners one by one
     */
    OwnerChains(MemberLink link, Optional<Namespace> listedNamespace) {
        this.link = link;
        this.listedNamespace = listedNamespace;
    }

    MemberObject resolve(Document object) throws InterruptedException {
        Optional<WorkloadRef> template = templateOf(object);
        long revision =
                ObjectFields.managingOwner(object)
                        .flatMap(owner ->
                                byUid.getOrDefault(
                                        cacheKey(object.namespace(), owner.path("uid").asText()),
                                        Optional.empty()))
                        .map(Facts::rolloutRevision)
                        .orElse(1L);
        return new MemberObject(link.member(), object, template, revision);
    }

    /** Returns the template behind an object or, for an event, behind the involved object. */
    Optional<WorkloadRef> templateOf(Document object) throws InterruptedException {
        Namespace namespace = object.namespace();
        if (namespace.isNone()) {
            return Optional.empty();
        }
        boolean isEvent = object.kind().equals("Event");
        Reference current =
                isEvent
                        ? Reference.of(object.at("involvedObject"))
                        : new Reference(
                                object.apiVersion(), object.kind(), object.name(), object.uid());
        Optional<Facts> facts = isEvent ? find(namespace, current) : Optional.of(factsOf(object));
        for (int depth = 0; depth < MAX_DEPTH && facts.isPresent(); depth++) {
            Facts child = facts.get();
            if (child.controller().isEmpty()) {
                var root =
                        new WorkloadRef(
                                current.apiVersion(), current.kind(), namespace, child.name());
                return child.isCopy() ? Optional.of(root) : Optional.empty();
            }
            boolean isPod = current.kind().equals("Pod");
            current = child.controller().get();
            facts = find(namespace, current);
            if (facts.isPresent() && !wasCreatedBy(child, isPod, facts.get(), current.kind())) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** An operator can adopt objects too, but only the built-in controllers' names are known. */
    private static boolean wasCreatedBy(Facts child, boolean isPod, Facts owner, String ownerKind) {
        return !child.isAdopted()
                && child.created().compareTo(owner.created()) >= 0
                && (!ADOPTING_KINDS.contains(ownerKind) || isNamedAfter(child, isPod, owner));
    }

    private static boolean isNamedAfter(Facts child, boolean isPod, Facts owner) {
        String prefix =
                owner.name().length() < NAME_PREFIX_LENGTH
                        ? owner.name() + "-"
                        : owner.name().substring(0, NAME_PREFIX_LENGTH);
        return child.name().startsWith(prefix) && (child.hasGeneratedName() || !isPod);
    }

    private Facts factsOf(Document object) {
        // Objects that Portolan generates for itself, such as those of volume replication, have no
        // revision.
        boolean isCopy =
                ManagedMetadata.isManagedBy(object, link.federation())
                        && !ManagedMetadata.isWrittenOnlyByOthers(object)
                        && (ManagedMetadata.revision(object).isPresent()
                                || ManagedMetadata.isImport(object));
        Optional<Reference> controller = ObjectFields.managingOwner(object).map(Reference::of);
        return new Facts(
                object.name(),
                object.has("metadata", "generateName"),
                object.text("metadata", "creationTimestamp"),
                isCopy,
                controller.filter(owner -> isAdopted(object, owner)).isPresent(),
                object.at("metadata", "annotations", RolloutHistory.REVISION).asLong(1),
                controller);
    }

    /** Returns true if the field manager of an owner reference has not created the object. */
    private static boolean isAdopted(Document object, Reference owner) {
        String reference = "k:{\"uid\":\"" + owner.uid() + "\"}";
        Set<String> adopters =
                managers(
                        object,
                        fields -> fields.at("/f:metadata/f:ownerReferences").has(reference));
        return !adopters.isEmpty()
                && CREATORS_FIELDS.stream()
                        .map(fields -> managers(object, fields))
                        .filter(creators -> !creators.isEmpty())
                        .findFirst()
                        .filter(creators -> Collections.disjoint(creators, adopters))
                        .isPresent();
    }

    private static Set<String> managers(Document object, Predicate<JsonNode> fields) {
        return object.items("metadata", "managedFields").stream()
                .filter(entry -> fields.test(entry.path("fieldsV1")))
                .map(entry -> entry.path("manager").asText())
                .collect(Collectors.toSet());
    }

    private Optional<Facts> find(Namespace namespace, Reference reference)
            throws InterruptedException {
        Optional<ApiCatalog.Resource> resource = resourceOf(reference);
        String key = cacheKey(namespace, reference.uid());
        if (resource.isPresent() && !reference.name().isEmpty() && !byUid.containsKey(key)) {
            if (cachedBytes >= MAX_CACHED_BYTES) {
                byUid.clear();
                cachedBytes = 0;
            }
            cache(
                    key,
                    read(resource.get().path(namespace.name(), reference.name()))
                            .filter(owner -> owner.uid().equals(reference.uid()))
                            .map(this::factsOf));
        }
        return byUid.getOrDefault(key, Optional.empty());
    }

    private Optional<ApiCatalog.Resource> resourceOf(Reference reference)
            throws InterruptedException {
        String kind = MessageText.abbreviate(reference.apiVersion() + "/" + reference.kind());
        boolean isNew = preparedKinds.size() < MAX_PREPARED_KINDS && preparedKinds.add(kind);
        MemberConnection connection = link.connection();
        Optional<ApiCatalog.Resource> resource =
                (isNew
                                ? connection.findResource(reference.apiVersion(), reference.kind())
                                : connection
                                        .catalog()
                                        .find(reference.apiVersion(), reference.kind()))
                        .filter(ApiCatalog.Resource::namespaced);
        if (isNew && resource.isPresent() && listedNamespace.isPresent()) {
            preload(resource.get().path(listedNamespace.get().name(), ""));
        }
        return resource;
    }

    private void preload(String path) throws InterruptedException {
        try (JsonResponse response =
                link.get(path + "?resourceVersion=0", METADATA_LIST).withDeadline()) {
            if (response.isSuccess()) {
                response.forEachItem("items", Set.of(), item -> remember(Document.wrap(item)));
            }
        }
    }

    private void remember(Document owner) {
        if (cachedBytes < MAX_CACHED_BYTES / 2) {
            cache(cacheKey(owner.namespace(), owner.uid()), Optional.of(factsOf(owner)));
        }
    }

    private void cache(String key, Optional<Facts> facts) {
        byUid.put(key, facts);
        cachedBytes +=
                BYTES_PER_OWNER
                        + (long) Character.BYTES
                                * (key.length() + facts.map(Facts::textLength).orElse(0));
    }

    /**
     * Returns empty if the owner is gone, or of a kind that Portolan may not read and so did not
     * apply.
     */
    private Optional<Document> read(String path) throws InterruptedException {
        try (JsonResponse response = link.get(path, METADATA)) {
            if (response.isSuccess()) {
                return Optional.of(response.document());
            }
            if (Set.of(400, 403, 404, 405).contains(response.status())) {
                return Optional.empty();
            }
            throw link.refusal(response);
        }
    }

    private static String cacheKey(Namespace namespace, String uid) {
        return namespace + "/" + uid;
    }
}
