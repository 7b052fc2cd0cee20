package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.schema.SchemaDefaults;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.compat.kubefed.FederatedObject;
import dev.portolan.compat.kubefed.FederatedType;
import dev.portolan.compat.kubefed.KubeFedCluster;
import dev.portolan.compat.kubefed.Translation;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The translated objects of one KubeFed object, and the writes that bring them in line with it.
 * Every write passes the API as a user, so it is validated, admitted and authorized like that
 * user's own. Methods throw {@link ApiException} if a write is refused. Not thread-safe.
 */
final class NativeObjects {
    private final Document owner;
    private final StoreContext context;
    private final KindLookup kinds;
    private final ObjectClient client;
    private final List<String> warnings = new ArrayList<>();

    NativeObjects(Document owner, StoreContext context, KindLookup kinds, ObjectClient client) {
        this.owner = owner;
        this.context = context;
        this.kinds = kinds;
        this.client = client;
    }

    /** Returns the warnings of the requests so far. */
    List<String> warnings() {
        return warnings;
    }

    /** Returns the reason why the control cluster cannot store one of the objects. */
    Optional<String> unservedKind(Translation translation) {
        return Stream.concat(
                        translation.objects().stream(),
                        translation.copies().stream().map(Translation.Copy::object))
                .filter(object -> {
                    Optional<ServedKind> kind = kinds.byKind(object.apiVersion(), object.kind());
                    if (kind.isEmpty() || kind.get().applied().isPresent()) {
                        context.watch(ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
                    }
                    return kind.filter(served -> served.namespaced() != object.namespace().isNone())
                            .isEmpty();
                })
                .findFirst()
                .map(object ->
                        "the control cluster does not serve %s %s in this scope; apply its CustomResourceDefinition"
                                .formatted(object.apiVersion(), object.kind()));
    }

    /** Returns a description of the first object whose name is taken by one that is not ours. */
    Optional<String> conflict(Translation translation) {
        return translation.objects().stream()
                .flatMap(object -> stored(object).stream())
                .map(StoredObject::content)
                .filter(object -> !isOurs(object))
                .findFirst()
                .map(object ->
                        "%s %s exists and does not belong to this %s, so it stays as it is%s"
                                .formatted(
                                        object.kind(),
                                        object.name(),
                                        owner.kind(),
                                        isMember(object)
                                                ? ""
                                                : "; to hand it over, annotate it with "
                                                        + WorkloadAdoption.ANNOTATION
                                                        + "=true"));
    }

    /** The adoption annotation hands an object over. On a MemberCluster it has another meaning. */
    private boolean isOurs(Document object) {
        return Ownership.isOwner(owner, object)
                || (WorkloadAdoption.isAllowedBy(object) && !isMember(object));
    }

    private static boolean isMember(Document object) {
        return object.kind().equals(MemberCluster.KIND);
    }

    /** Returns a digest that changes with the translation, and with any edit of its objects. */
    String digest(Translation translation) {
        var hasher = Hashing.sha256().newHasher();
        for (Document object : translation.objects()) {
            hasher.putBytes(object.toBytes());
            stored(object)
                    .ifPresent(stored -> hasher.putUnencodedChars(versionOf(stored.content())));
        }
        return hasher.hash().toString().substring(0, 32);
    }

    private static String versionOf(Document object) {
        return Stream.of("uid", "generation", "labels", "annotations", "ownerReferences")
                .map(field -> object.at("metadata", field).toString())
                .collect(Collectors.joining());
    }

    /** Tries the template, and what each override makes of it, as a new object in a dry run. */
    void checkCopies(Translation translation, UserIdentity author) {
        for (Translation.Copy copy : translation.copies()) {
            try {
                List<String> found =
                        client.forDryRuns().create(author, kindOf(copy.object()), copy.object());
                if (copy.field().equals("spec.template")) {
                    found.forEach(warning -> warnings.add(copy.field() + ": " + warning));
                }
            } catch (ApiException e) {
                throw Refusals.at(copy.field(), owner, e);
            }
        }
    }

    /** Creates or repairs objects that do not depend on each other. */
    void write(List<Document> objects, UserIdentity author) {
        objects.forEach(object -> put(object, author));
    }

    /** Creates the objects that do not exist, without taking ownership of them. */
    void createMissing(List<Document> objects, UserIdentity author) {
        for (Document object : objects) {
            if (stored(object).isEmpty()) {
                var _ = client.create(author, kindOf(object), object);
            }
        }
    }

    /**
     * Creates or repairs a template and its policies. They come first, so that no other policy
     * places the template. If the template and a policy change, propagation is suspended in
     * between, because members must not get the new template with the old overrides.
     *
     * @param overrider the author of the override policy
     * @param placer the author of the placement policy
     */
    void writePlaced(
            Translation translation,
            UserIdentity author,
            UserIdentity overrider,
            UserIdentity placer) {
        Document policy = translation.policy().orElseThrow();
        Optional<Document> overrides = translation.overrides();
        // Only a FederatedNamespace has no template.
        Optional<Document> template =
                translation.objects().stream()
                        .filter(object ->
                                !object.equals(policy) && !overrides.equals(Optional.of(object)))
                        .findFirst();
        Optional<Document> before = stored(policy).map(StoredObject::content);
        boolean changesPolicies =
                differs(policy)
                        || overrides.map(this::differs).orElse(storedOverrides().isPresent());
        // Overrides of the replica count are refused while the stored policy divides.
        boolean stopsDividing =
                before.filter(NativeObjects::isDivided).isPresent() && !isDivided(policy);
        boolean changesBoth =
                template.filter(object -> stored(object).isPresent() && differs(object)).isPresent()
                        && changesPolicies;
        if (before.isEmpty() || !(changesBoth || (stopsDividing && overrides.isPresent()))) {
            putOverrides(overrides, overrider);
            put(policy, placer);
            template.ifPresent(object -> put(object, author));
            return;
        }
        put(suspended(policy, before.get()), placer);
        putOverrides(overrides.map(rules -> onlyReplicas(rules, stopsDividing)), overrider);
        // A total count under Duplicate would briefly reserve that total in every member.
        if (isDivided(policy)) {
            put(suspended(policy, policy), placer);
        }
        template.ifPresent(object -> put(object, author));
        put(suspended(policy, policy), placer);
        // In a dry run, the new overrides would meet the old template.
        if (!client.isDryRun()) {
            putOverrides(overrides, overrider);
            put(policy, placer);
        }
    }

    private void putOverrides(Optional<Document> overrides, UserIdentity author) {
        if (overrides.isPresent()) {
            put(overrides.get(), author);
        } else {
            storedOverrides()
                    .ifPresent(stale -> {
                        var _ = client.delete(author, kindOf(stale.content()), stale);
                    });
        }
    }

    private Optional<StoredObject> storedOverrides() {
        return context.stored(FederatedObject.overridesKey(owner))
                .filter(stored -> Ownership.isOwner(owner, stored.content()));
    }

    private static boolean isDivided(Document policy) {
        return policy.text("spec", "replicas", "mode").equals("Divide");
    }

    private static Document suspended(Document policy, Document rules) {
        ObjectNode spec = rules.at("spec").deepCopy();
        spec.withObject("/propagation").put("suspend", true);
        return policy.edit(root -> root.set("spec", spec));
    }

    /**
     * Keeps only the overrides of the replica count, which fit any template that is not divided.
     */
    private static Document onlyReplicas(Document overrides, boolean isDivided) {
        ArrayNode rules = overrides.at("spec", "overrides").deepCopy();
        for (JsonNode rule : rules) {
            ((ObjectNode) rule)
                    .retain("name", "clusters", "jsonPatch")
                    .withArrayProperty("jsonPatch")
                    .removeIf(
                            operation -> !operation.path("path").asText().equals("/spec/replicas"))
                    .forEach(operation -> ((ObjectNode) operation).put("op", "add"));
        }
        rules.removeIf(rule -> isDivided || !rule.at("/jsonPatch/0").has("value"));
        return overrides.edit(root -> root.withObject("/spec").set("overrides", rules));
    }

    /** Returns the stored objects that belong to the owner, in the order of their deletion. */
    List<StoredObject> owned() {
        Stream<ResourceKey> keys =
                ResourceType.groupOf(owner.apiVersion()).equals(KubeFedNames.TYPES_GROUP)
                        ? Stream.concat(
                                templateKey().stream(), Stream.of(FederatedObject.policyKey(owner)))
                        : Stream.of(
                                ResourceKey.of(ResourceType.MEMBER_CLUSTERS, owner.name()),
                                KubeFedCluster.credentialsKey(owner));
        return Stream.concat(
                        keys.flatMap(key -> context.stored(key).stream())
                                .filter(object -> Ownership.isOwner(owner, object.content())),
                        storedOverrides()
                                .filter(overrides -> remainingTemplate(overrides).isEmpty())
                                .stream())
                .toList();
    }

    /**
     * Returns the template if it stays without the owner, as a Namespace or an orphan does. Its
     * override policy then stays too, or members would get the bare template.
     */
    private Optional<Document> remainingTemplate(StoredObject overrides) {
        return selectedKind(overrides.content())
                .map(this::templateKey)
                .flatMap(context::stored)
                .map(StoredObject::content)
                .filter(template ->
                        !Ownership.isOwner(owner, template)
                                && !ObjectFields.isTerminating(template));
    }

    /** Makes a template that stays the owner of its override policy, so that they go together. */
    void transferOverridesToTemplate(UserIdentity user) {
        storedOverrides()
                .ifPresent(overrides ->
                        remainingTemplate(overrides)
                                .ifPresent(template -> {
                                    ObjectNode patch = ResponseJson.newObject();
                                    ObjectSkeleton.addOwner(patch, template);
                                    var _ =
                                            client.patch(
                                                    user,
                                                    kindOf(overrides.content()),
                                                    overrides,
                                                    patch);
                                }));
    }

    /** Returns the stored policy of a federated object. */
    Optional<StoredObject> policy() {
        return context.stored(FederatedObject.policyKey(owner))
                .filter(policy -> Ownership.isOwner(owner, policy.content()));
    }

    /** Asks the policy first, because the FederatedTypeConfig may be gone. */
    private Optional<ResourceKey> templateKey() {
        return policy().flatMap(policy -> selectedKind(policy.content()))
                .or(() ->
                        FederatedType.of(owner.kind(), context)
                                .flatMap(type -> kinds.byKind(type.apiVersion(), type.kind())))
                .map(this::templateKey);
    }

    private ResourceKey templateKey(ServedKind kind) {
        return new ResourceKey(
                kind.type(), kind.namespaced() ? owner.namespace() : Namespace.NONE, owner.name());
    }

    private Optional<ServedKind> selectedKind(Document policy) {
        JsonNode selector = policy.at("spec", "resourceSelectors").path(0);
        return kinds.byKind(selector.path("apiVersion").asText(), selector.path("kind").asText());
    }

    /** Makes the policy keep or delete the copies. Returns false if it does so already. */
    boolean setKeepsCopies(boolean keep) {
        Optional<StoredObject> policy =
                policy().filter(stored ->
                        stored.content().text("spec", "propagation", "onDelete").equals("Keep")
                                != keep);
        policy.ifPresent(stored -> {
            ObjectNode patch = ResponseJson.newObject();
            patch.withObject("/spec/propagation").put("onDelete", keep ? "Keep" : "Delete");
            var _ = client.patch(Authorship.of(owner), kindOf(stored.content()), stored, patch);
        });
        return policy.isPresent();
    }

    void deleteAll(UserIdentity user) {
        for (StoredObject object : owned()) {
            var _ = client.delete(user, kindOf(object.content()), object);
        }
    }

    private void put(Document object, UserIdentity author) {
        ServedKind kind = kindOf(object);
        Optional<StoredObject> stored = stored(object);
        if (stored.isEmpty()) {
            addWarnings(object, client.create(author, kind, Ownership.mark(owner, object)));
        } else if (!isOurs(stored.get().content())) {
            throw ApiErrors.alreadyExists(stored.get().key());
        } else if (differs(object)) {
            addWarnings(
                    object,
                    client.patch(author, kind, stored.get(), patchOf(stored.get(), object)));
        }
    }

    /** The template's warnings come from {@link #checkCopies}. */
    private void addWarnings(Document object, List<String> found) {
        if (object.apiVersion().startsWith(ResourceType.PORTOLAN_GROUP + "/")) {
            warnings.addAll(found);
        }
    }

    private boolean differs(Document object) {
        return stored(object).map(stored -> !patchOf(stored, object).isEmpty()).orElse(true);
    }

    private ObjectNode patchOf(StoredObject stored, Document object) {
        return RepairPatch.between(
                stored.content(),
                SchemaDefaults.apply(kindOf(object), Ownership.mark(owner, object)));
    }

    private Optional<StoredObject> stored(Document object) {
        return context.stored(
                new ResourceKey(kindOf(object).type(), object.namespace(), object.name()));
    }

    private ServedKind kindOf(Document object) {
        return kinds.byKind(object.apiVersion(), object.kind())
                .orElseThrow(ApiErrors::pathNotFound);
    }
}
