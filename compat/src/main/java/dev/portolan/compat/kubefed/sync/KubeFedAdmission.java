package dev.portolan.compat.kubefed.sync;

import dev.portolan.api.access.ObjectWrite;
import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.compat.kubefed.FederatedType;
import dev.portolan.compat.kubefed.KubeFedCluster;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.compat.kubefed.Translation;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The admission of KubeFed's objects. It makes the writes that an object stands for in a dry run as
 * the caller, and records the caller as the object's author. Thread-safe; calls block.
 */
public final class KubeFedAdmission implements TranslationAdmission {
    private final ResourceStore store;
    private final KindLookup kinds;
    private final RbacAuthorizer rbac;
    private final ObjectClient.Transport transport;

    public KubeFedAdmission(
            ResourceStore store, KindLookup kinds, Function<ResourceRequest, ApiResponse> verbs) {
        this.store = store;
        this.kinds = kinds;
        rbac = RbacAuthorizer.backedBy(store);
        transport =
                (kind, key, request) ->
                        verbs.apply(
                                new ResourceRequest(
                                        kind, key.namespace(), key.name(), "", request));
    }

    /**
     * Creates KubeFed's namespace for its first object, if the caller may create namespaces.
     * KubeFed's installer creates it, so manifests take it for granted.
     */
    @Override
    public void beforeCreate(UserIdentity caller, Namespace namespace) {
        String name = KubeFedNames.SYSTEM_NAMESPACE.name();
        if (!namespace.equals(KubeFedNames.SYSTEM_NAMESPACE)
                || store.getLocal(ResourceKey.of(ResourceType.NAMESPACES, name)).isPresent()
                || !rbac.allows(
                        caller,
                        AccessRequest.Resource.of(
                                "create", ResourceType.NAMESPACES, Namespace.NONE))) {
            return;
        }
        try {
            var _ =
                    new ObjectClient(transport, false)
                            .create(
                                    caller,
                                    kinds.byType(ResourceType.NAMESPACES).orElseThrow(),
                                    Document.empty()
                                            .edit(root ->
                                                    root.putObject("metadata").put("name", name)));
        } catch (ApiException e) {
            if (!e.status().reason().equals("AlreadyExists")) {
                throw e;
            }
        }
    }

    @Override
    public Document admit(ObjectWrite write, Consumer<String> warnings) {
        if (!KubeFedReconciler.handles(write.type())) {
            return write.object();
        }
        Optional<Document> unchanged =
                write.oldObject().filter(old -> !Authorship.passesOn(old, write.object()));
        boolean isTerminating = ObjectFields.isTerminating(write.object());
        UserIdentity placer =
                unchanged.isPresent()
                        ? write.caller()
                        : Authorship.placerAfter(write, rbac.ruleResolver());
        if (unchanged.isEmpty() && !isTerminating) {
            check(write, warnings);
            if (!placer.equals(write.caller())) {
                checkPlacer(write, placer, warnings);
            }
        }
        write.oldObject()
                .filter(old ->
                        !old.at("metadata", "ownerReferences")
                                .equals(write.object().at("metadata", "ownerReferences")))
                .ifPresent(old -> admitDelete(write.caller(), write.type(), old));
        return write.object()
                .edit(root -> {
                    unchanged.ifPresentOrElse(
                            old -> Authorship.retain(root, old),
                            () -> Authorship.set(root, write.caller(), placer));
                    if (!isTerminating
                            && Ownership.needsFinalizer(write.type())
                            && !Ownership.hasFinalizer(write.object(), Ownership.FINALIZER)) {
                        root.withArray("/metadata/finalizers").add(Ownership.FINALIZER);
                    }
                });
    }

    @Override
    public void admitDelete(UserIdentity caller, ResourceType type, Document object) {
        if (!KubeFedReconciler.handles(type)
                || caller.equals(UserIdentity.GARBAGE_COLLECTOR)
                || caller.equals(UserIdentity.TRANSLATOR)) {
            return;
        }
        if (type.equals(KubeFedNames.PREFERENCES)) {
            requireRightsOnTarget(caller, object);
        } else if (Ownership.needsFinalizer(type)) {
            dryRun(object, context(Map.of())).deleteAll(caller);
        }
    }

    private void check(ObjectWrite write, Consumer<String> warnings) {
        Document object = write.object();
        UserIdentity caller = write.caller();
        StoreContext context = contextAfter(write);
        if (write.type().group().equals(KubeFedNames.TYPES_GROUP)) {
            checkFederated(object, caller, caller, context, warnings);
            return;
        }
        if (write.type().equals(KubeFedNames.CLUSTERS)) {
            require(caller, "get", KubeFedCluster.tokenKey(object));
            require(
                    caller,
                    write.oldObject().isEmpty() ? "create" : "patch",
                    ResourceKey.of(ResourceType.MEMBER_CLUSTERS, object.name()));
        }
        Translation translation = translate(object, context, warnings);
        NativeObjects natives = dryRun(object, context);
        if (write.type().equals(KubeFedNames.CLUSTERS)) {
            natives.conflict(translation)
                    .ifPresentOrElse(warnings, () -> natives.write(translation.objects(), caller));
            natives.warnings().forEach(warnings);
        } else if (write.type().equals(KubeFedNames.TYPE_CONFIGS)) {
            if (!object.namespace().equals(KubeFedNames.SYSTEM_NAMESPACE)) {
                warnings.accept(
                        "a FederatedTypeConfig takes effect only in the namespace "
                                + KubeFedNames.SYSTEM_NAMESPACE);
            }
            natives.createMissing(translation.objects(), caller);
        } else if (write.type().equals(KubeFedNames.PREFERENCES)) {
            write.oldObject().ifPresent(old -> requireRightsOnTarget(caller, old));
            requireRightsOnTarget(caller, object);
            String plural = object.text("spec", "targetKind").toLowerCase(Locale.ROOT) + "s";
            context.get(
                            new ResourceKey(
                                    new ResourceType(KubeFedNames.TYPES_GROUP, plural),
                                    object.namespace(),
                                    object.name()))
                    .ifPresent(target -> checkFederated(target, caller, caller, context, _ -> {}));
        }
    }

    /** Checks that an earlier author, whose members the object keeps, can write its new policy. */
    private void checkPlacer(ObjectWrite write, UserIdentity placer, Consumer<String> warnings) {
        String notice =
                "its policy is still written with the permissions of \"%s\"; to use yours, set the annotation %s to a new value"
                        .formatted(placer.user(), PolicyAuthor.TAKE_OVER_ANNOTATION);
        warnings.accept(notice);
        if (write.type().group().equals(KubeFedNames.TYPES_GROUP)) {
            try {
                checkFederated(
                        write.object(), write.caller(), placer, contextAfter(write), _ -> {});
            } catch (ApiException e) {
                throw new ApiException(
                        e.status().code(), e.status().reason(), e.getMessage() + "; " + notice);
            }
        }
    }

    /** Accepts what depends on objects that may still be applied. The controller checks it then. */
    private void checkFederated(
            Document object,
            UserIdentity caller,
            UserIdentity placer,
            StoreContext context,
            Consumer<String> warnings) {
        if (FederatedType.of(object.kind(), context).isEmpty()) {
            warnings.accept("no FederatedTypeConfig enables " + object.kind() + " yet");
            return;
        }
        Translation translation = translate(object, context, warnings);
        NativeObjects natives = dryRun(object, context);
        Optional<String> unserved = natives.unservedKind(translation);
        if (unserved.isPresent()) {
            warnings.accept(unserved.get());
            return;
        }
        natives.checkCopies(translation, caller);
        try {
            if (translation.policy().isEmpty()) {
                natives.deleteAll(caller);
            } else {
                natives.conflict(translation)
                        .ifPresentOrElse(
                                warnings,
                                () -> natives.writePlaced(translation, caller, placer, placer));
            }
        } catch (ApiException e) {
            throw Refusals.at("spec", object, e);
        }
        natives.warnings().forEach(warnings);
    }

    private static Translation translate(
            Document object, StoreContext context, Consumer<String> warnings) {
        Translation translation = KubeFedTranslator.translate(object, context);
        translation
                .failure()
                .ifPresent(problem -> {
                    throw Refusals.invalid(
                            object,
                            List.of(StatusCause.invalid(problem.field(), problem.message())));
                });
        translation.problems().forEach(problem -> warnings.accept(problem.toString()));
        return translation;
    }

    /** A preference scales its target and changes its policies, even if they are created later. */
    private void requireRightsOnTarget(UserIdentity caller, Document preference) {
        ResourceType type =
                preference.text("spec", "targetKind").equals("FederatedDeployment")
                        ? ResourceType.DEPLOYMENTS
                        : ResourceType.REPLICA_SETS;
        require(caller, "patch", new ResourceKey(type, preference.namespace(), preference.name()));
        for (ResourceType policies :
                List.of(ResourceType.PLACEMENT_POLICIES, ResourceType.OVERRIDE_POLICIES)) {
            require(caller, "patch", new ResourceKey(policies, preference.namespace(), ""));
        }
    }

    private void require(UserIdentity caller, String verb, ResourceKey key) {
        rbac.require(
                caller,
                AccessRequest.Resource.of(verb, key.type(), key.namespace()).withName(key.name()));
    }

    private StoreContext contextAfter(ObjectWrite write) {
        Document object = write.object();
        return context(
                Map.of(new ResourceKey(write.type(), object.namespace(), object.name()), object));
    }

    private StoreContext context(Map<ResourceKey, Document> pending) {
        return new StoreContext(store, _ -> {}, pending);
    }

    private NativeObjects dryRun(Document owner, StoreContext context) {
        return new NativeObjects(owner, context, kinds, new ObjectClient(transport, true));
    }
}
