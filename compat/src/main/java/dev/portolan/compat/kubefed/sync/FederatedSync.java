package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.compat.kubefed.FederatedObject;
import dev.portolan.compat.kubefed.FederatedType;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.compat.kubefed.Translation;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One reconciliation of a {@code Federated*} object. Not thread-safe. */
final class FederatedSync {
    private final Document owner;
    private final StoreContext context;
    private final NativeObjects natives;
    private final boolean isSettled;

    /**
     * The result of a reconciliation.
     *
     * @param digest the value for {@link KubeFedReconciler#DIGEST}
     */
    record Result(Propagation propagation, String digest, Step step) {}

    /** The effect of a reconciliation on the translated objects. */
    enum Step {
        UNCHANGED,
        WRITTEN,
        REFUSED,
        /** No translated object is left. */
        REMOVED
    }

    /**
     * @param isSettled false shortly after a write, while the Placement may still describe the
     *     state before it
     */
    FederatedSync(Document owner, StoreContext context, NativeObjects natives, boolean isSettled) {
        this.owner = owner;
        this.context = context;
        this.natives = natives;
        this.isSettled = isSettled;
    }

    Result run() {
        boolean orphans =
                owner.text("metadata", "annotations", KubeFedNames.ORPHAN_ANNOTATION)
                        .equals("true");
        if (ObjectFields.isTerminating(owner)) {
            // Admission has checked the user who deleted it, who need not be the author.
            return remove(orphans, () -> KubeFedReconciler.IDENTITY, Propagation.NOWHERE);
        }
        if (FederatedType.of(owner.kind(), context).filter(FederatedType::enabled).isEmpty()) {
            return unchanged(
                    Propagation.of(
                            "PropagationDisabled",
                            "no FederatedTypeConfig enables " + owner.kind()));
        }
        Translation translation = KubeFedTranslator.translate(owner, context);
        Optional<String> problem =
                translation
                        .failure()
                        .map(Translation.Problem::toString)
                        .or(() -> natives.unservedKind(translation));
        if (problem.isPresent()) {
            return unchanged(Propagation.of("ComputeResourceFailed", problem.get()));
        }
        if (translation.policy().isPresent()) {
            return place(translation, translation.policy().get());
        }
        if (FederatedObject.lacksFederatedNamespace(owner, context)) {
            return remove(
                    orphans,
                    () -> Authorship.of(owner),
                    Propagation.of(
                            "NamespaceNotFederated", "the namespace has no FederatedNamespace"));
        }
        return natives.owned().stream().anyMatch(FederatedSync::hasData)
                ? unchanged(
                        Propagation.of(
                                "KeptWithData",
                                "no member matches, so it stays with its data until you delete it"))
                : remove(false, () -> Authorship.of(owner), Propagation.NOWHERE);
    }

    private static boolean hasData(StoredObject template) {
        return template.key().type().holdsData() || OverrideTarget.mountsClaims(template.content());
    }

    private Result place(Translation translation, Document policy) {
        Optional<String> conflict = natives.conflict(translation);
        if (conflict.isPresent()) {
            return unchanged(
                    Propagation.failed("AlreadyExists", conflict.get(), policy, members()));
        }
        if (natives.digest(translation).equals(owner.text("status", KubeFedReconciler.DIGEST))) {
            return unchanged(observe());
        }
        try {
            UserIdentity author = Authorship.of(owner);
            natives.checkCopies(translation, author);
            natives.writePlaced(
                    translation,
                    author,
                    Authorship.placerOf(owner),
                    FederatedObject.preferenceOf(owner, context)
                            .map(preference ->
                                    Authorship.ofPolicy(
                                            owner,
                                            preference,
                                            RbacAuthorizer.backedBy(context.store())
                                                    .ruleResolver()))
                            .orElseGet(() -> Authorship.placerOf(owner)));
            return new Result(Propagation.IN_PROGRESS, natives.digest(translation), Step.WRITTEN);
        } catch (ApiException e) {
            String code = natives.policy().isPresent() ? "UpdateFailed" : "CreationFailed";
            return new Result(
                    Propagation.failed(code, KubeFedReconciler.reasonOf(e), policy, members()),
                    "",
                    Step.REFUSED);
        }
    }

    /** A copy records whether it is to be kept, so it must be up to date before its policy goes. */
    private Result remove(boolean keepCopies, Supplier<UserIdentity> user, Propagation whenDone) {
        try {
            if (natives.setKeepsCopies(keepCopies)) {
                return new Result(Propagation.IN_PROGRESS, "", Step.WRITTEN);
            }
            if (natives.policy()
                    .filter(policy -> policy.content().has("spec", "propagation", "onDelete"))
                    .isPresent()) {
                Propagation state = observe();
                if (state.isInProgress()
                        || (keepCopies && state.clusters().containsValue(Propagation.NOT_READY))) {
                    return unchanged(state);
                }
            }
            if (!natives.owned().isEmpty()) {
                natives.deleteAll(user.get());
            }
            if (ObjectFields.isTerminating(owner)) {
                natives.transferOverridesToTemplate(user.get());
            }
            return new Result(
                    whenDone, "", natives.owned().isEmpty() ? Step.REMOVED : Step.UNCHANGED);
        } catch (ApiException e) {
            return new Result(
                    Propagation.of("DeletionFailed", KubeFedReconciler.reasonOf(e)),
                    "",
                    Step.REFUSED);
        }
    }

    private Propagation observe() {
        Optional<Document> policy = natives.policy().map(StoredObject::content);
        if (!isSettled || policy.isEmpty()) {
            return Propagation.IN_PROGRESS;
        }
        JsonNode selector = policy.get().at("spec", "resourceSelectors").path(0);
        var template =
                new WorkloadRef(
                        selector.path("apiVersion").asText(),
                        selector.path("kind").asText(),
                        policy.get().namespace(),
                        owner.name());
        Optional<Placement> placement =
                context.stored(Placement.key(template))
                        .map(stored -> Placement.read(stored.content()));
        Optional<Propagation> finished =
                placement.isPresent()
                        ? Optional.empty()
                        : natives.owned().stream()
                                .filter(JobOutcome::isFinished)
                                .findAny()
                                .map(job -> Propagation.ofFinished(job.content()));
        return finished.orElseGet(() -> Propagation.observe(policy.get(), placement, members()));
    }

    private List<MemberCluster> members() {
        return context.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                .map(MemberCluster::read)
                .toList();
    }

    private Result unchanged(Propagation propagation) {
        return new Result(
                propagation, owner.text("status", KubeFedReconciler.DIGEST), Step.UNCHANGED);
    }
}
