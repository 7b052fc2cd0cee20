package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.Placeholders;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Applies, patches and deletes objects in member clusters. Every write is fenced by the leader's
 * term. Thread-safe.
 *
 * @param connections returns a member's connection, or throws a {@link MemberException}
 * @param term returns the term while this node still leads in it
 * @param onRoutineApply receives the member of each apply that is not logged at the default level
 */
public record ManifestApplier(
        Function<ClusterName, MemberConnection> connections,
        MemberPort members,
        FederationUid federation,
        Supplier<Optional<Term>> term,
        MemberWriteObserver observer,
        Consumer<ClusterName> onRoutineApply)
        implements CopyWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestApplier.class);
    private static final String NOT_MANAGED = "is no longer managed by this federation";

    @Override
    public ApplyStateMachine.Result apply(CopyPlan.Apply apply, ApplyContext context) {
        try {
            return observer.observe(
                    apply.verb().name().toLowerCase(Locale.ROOT),
                    context.member(),
                    apply.key(),
                    () ->
                            apply.verb() == CopyPlan.Verb.APPLY
                                    ? send(apply, context)
                                    : patch(apply, context.member()));
        } catch (RuntimeException e) {
            String rules = apply.body().text("metadata", "annotations", ManagedMetadata.OVERRIDES);
            return new ApplyStateMachine.Failed(
                    ManagedMetadata.contentDigest(apply.body()),
                    messageOf(e) + (rules.isEmpty() ? "" : " (with the overrides " + rules + ")"),
                    e instanceof MemberException refusal
                            ? reasonOf(refusal)
                            : CopyProblem.Reason.WriteFailed);
        }
    }

    /** An error about the member's copy may quote it, and is kept until a write succeeds. */
    private static String messageOf(RuntimeException failure) {
        return MessageText.abbreviateMiddle(String.valueOf(failure.getMessage()));
    }

    private static CopyProblem.Reason reasonOf(MemberException refusal) {
        return switch (refusal.reason()) {
            case INVALID -> CopyProblem.Reason.Invalid;
            case NOT_OWNED -> CopyProblem.Reason.AlreadyExists;
            case PAUSED -> CopyProblem.Reason.Waiting;
            case REFUSED -> CopyProblem.Reason.Refused;
            case UNREACHABLE, SERVER_ERROR, FENCED -> CopyProblem.Reason.WriteFailed;
        };
    }

    private ApplyStateMachine.Result send(CopyPlan.Apply apply, ApplyContext context) {
        MemberConnection connection = connections.apply(context.member());
        if (apply.key().type().equals(ResourceType.PODS) && apply.cached().isEmpty()) {
            PodAdoptionRule.requireNoAdopter(apply.body(), context.member(), members);
        }
        WhenScaledRule whenScaled = WhenScaledRule.of(apply.key(), context);
        Document body =
                apply.cached().isEmpty() ? whenScaled.atCreation(apply.body()) : apply.body();
        var guard =
                new ApplyGuard(
                        apply, context.adoption(), whenScaled, context.desiredState().control());
        Document live =
                new RemovalGate(connection, requireTerm(), observer)
                        .apply(apply, body, context, guard);
        LOG.atLevel(apply.isRoutine() ? Level.DEBUG : Level.INFO)
                .log(
                        "event=applied member={} object=\"{}\" why=\"{}\"",
                        context.member(),
                        apply.key(),
                        apply.reason());
        if (apply.isRoutine()) {
            onRoutineApply.accept(context.member());
        }
        return new ApplyStateMachine.Applied(apply, live);
    }

    private ApplyStateMachine.Result patch(CopyPlan.Apply patch, ClusterName member) {
        boolean releases = patch.verb() == CopyPlan.Verb.RELEASE;
        MemberConnection.WriteGuard guard =
                existing ->
                        Optional.of(NOT_MANAGED)
                                .filter(_ ->
                                        !ManagedMetadata.isManagedBy(existing, federation)
                                                || ManagedMetadata.isWrittenOnlyByOthers(existing));
        Optional<Document> live =
                connections.apply(member).patch(patch.key(), patch.body(), requireTerm(), guard);
        LOG.info(
                "event={} member={} object=\"{}\" why=\"{}\"",
                releases ? "released" : "marked",
                member,
                patch.key(),
                patch.reason());
        return new ApplyStateMachine.Patched(patch, live);
    }

    @Override
    public ApplyStateMachine.Result delete(CopyPlan.Delete delete, ApplyContext context) {
        try {
            sendDelete(delete, context);
            return new ApplyStateMachine.Deleted(delete.cause());
        } catch (RuntimeException e) {
            return new ApplyStateMachine.Failed("", messageOf(e));
        }
    }

    private void sendDelete(CopyPlan.Delete delete, ApplyContext context) {
        ResourceKey key = delete.template().key();
        MemberConnection connection = connections.apply(context.member());
        MemberConnection.WriteGuard guard =
                existing -> reasonToKeep(delete.template(), existing, context);
        var gate = new RemovalGate(connection, requireTerm(), observer);
        if (context.desiredState().orphansPods(key)) {
            gate.deleteAndOrphan(key, delete.cause(), guard);
        } else {
            Optional.ofNullable(context.liveObjects().get(key))
                    .filter(copy -> ClaimRetention.retainsClaims(key, copy, context.desiredState()))
                    .ifPresent(copy -> releaseClaims(copy, connection));
            gate.delete(key, delete.cause(), guard);
        }
    }

    private void releaseClaims(Document copy, MemberConnection connection) {
        Set<String> owners =
                ClaimRetention.claimOwners(
                        copy,
                        connection.list(ResourceType.STATEFUL_SETS, copy.namespace(), Map.of()));
        for (Document claim :
                connection.list(ResourceType.VOLUME_CLAIMS, copy.namespace(), Map.of())) {
            var key = new ResourceKey(ResourceType.VOLUME_CLAIMS, claim.namespace(), claim.name());
            ClaimRetention.release(claim, owners)
                    .ifPresent(patch ->
                            connection.patch(
                                    key, patch, requireTerm(), MemberConnection.WriteGuard.NONE));
        }
    }

    private Optional<String> reasonToKeep(
            TemplateRef template, Document existing, ApplyContext context) {
        ResourceKey key = template.key();
        if (!ManagedMetadata.isManagedBy(existing, federation)) {
            return Optional.of(NOT_MANAGED);
        }
        if (ManagedMetadata.isWrittenOnlyByOthers(existing)) {
            return Optional.of(RemovalRule.WRITTEN_BY_OTHERS);
        }
        if (!ManagedMetadata.templateOf(key, existing).equals(template)) {
            return Optional.of("now belongs to another template of the same name");
        }
        if (ClaimRetention.forbidsDelete(key, existing, context)) {
            return Optional.of("owns its claims and is not deleted");
        }
        if (!context.isPlacedHere(key)
                && context.desiredState().templateExists(key)
                && Placeholders.hasDataOfOthers(existing)) {
            return Optional.of(
                    "holds data that was written in the member, so it stays until you delete it"
                            + " there or from the federation");
        }
        return JobRunOnceRule.isRetained(key, existing, context)
                ? Optional.of("has just finished and is not deleted")
                : Optional.empty();
    }

    private Term requireTerm() {
        return term.get()
                .orElseThrow(() ->
                        new IllegalStateException("this control node is no longer the leader"));
    }
}
