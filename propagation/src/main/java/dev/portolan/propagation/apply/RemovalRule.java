package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.RemovalCause.Reason;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.OrphanFinalizer;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.imports.ImportNames;

import java.util.Optional;
import java.util.function.Function;

/**
 * Finds the cause for deleting a copy, or for taking replicas from it. Each rests on an object that
 * the store has, never on one that it lacks: a restored store lacks all that came after its backup.
 * Pure.
 */
final class RemovalRule {
    static final String WRITTEN_BY_OTHERS =
            "has Portolan's labels, but another client wrote it, so it is not deleted";

    private RemovalRule() {}

    /**
     * Returns the plan for an unplaced object without a cause. An operator may have copied
     * Portolan's metadata to its own.
     */
    static CopyPlan withoutCause(ResourceKey key, Document copy, ApplyContext context) {
        if (ManagedMetadata.isWrittenOnlyByOthers(copy)) {
            return CopyPlan.waitFor(ControlFinding.Kind.NotACopy, WRITTEN_BY_OTHERS);
        }
        return CopyPlan.waitFor(
                context.desiredState().templateExists(key)
                        ? ControlFinding.Kind.UnplacedCopy
                        : ControlFinding.Kind.UnknownCopy,
                "stays, because nothing places it there and no recorded cause removes it; see"
                        + " `portolan strays`");
    }

    /**
     * Returns true if a copy with {@code onDelete: Keep} may be left to its member, in place of a
     * deletion.
     */
    static boolean allowsRelease(ResourceKey key, Document copy, ApplyContext context) {
        return recordOf(key, copy, context)
                .flatMap(removal -> causeOf(removal, context))
                .or(() -> ofTemplate(key, copy, context))
                .filter(cause ->
                        cause.reason() != Reason.Requested && cause.reason() != Reason.Rescheduled)
                .isPresent();
    }

    /** Returns the deletion of a copy that is not placed in its member; empty without a cause. */
    static Optional<CopyPlan.Delete> ofUnplaced(
            ResourceKey key, Document copy, ApplyContext context) {
        return recordOf(key, copy, context)
                .filter(removal ->
                        !key.type().holdsData() || removal.givesUpDataIn(context.member()))
                .flatMap(removal -> causeOf(removal, context))
                .filter(cause ->
                        cause.reason() != Reason.Rescheduled
                                || !context.desiredState().membersOf(key).isEmpty())
                .or(() -> ofDerived(key, copy, context))
                .or(() -> ofEmptyCopy(key, copy, context))
                .or(() -> ofTemplate(key, copy, context))
                .map(cause -> new CopyPlan.Delete(ManagedMetadata.templateOf(key, copy), cause));
    }

    /**
     * Returns the deletion of a copy whose template was deleted, although a new one has its name.
     */
    static Optional<CopyPlan.Delete> ofEarlierTemplate(
            ResourceKey key, Document copy, ApplyContext context) {
        return recordOf(key, copy, context)
                .filter(removal -> removal.deletion().isPresent())
                .map(Removal::template)
                .map(template -> new CopyPlan.Delete(template, Reason.Deleted.of(template)));
    }

    /**
     * Returns the cause for lowering a copy's replicas: its share, or else the cause of its
     * removal.
     */
    static Optional<RemovalCause> ofScaleDown(
            ResourceKey key, Document copy, ApplyContext context) {
        return context.desiredState()
                .byKey()
                .find(key)
                .filter(_ -> context.isPlacedHere(key))
                .map(desired -> {
                    boolean isFenced =
                            desired.isProtected()
                                    && desired.asked() > 0
                                    && desired.shares().getOrDefault(context.member(), 0) == 0;
                    return (isFenced ? Reason.Fenced : Reason.Scaled)
                            .of(TemplateRef.of(key, desired.uid()));
                })
                .or(() -> ofUnplaced(key, copy, context).map(CopyPlan.Delete::cause));
    }

    /**
     * The workload existed when its Placement was deleted. If it is gone, this log has deleted it.
     */
    private static Optional<RemovalCause> causeOf(Removal removal, ApplyContext context) {
        return removal.causeIn(context.member())
                .map(cause ->
                        cause.reason() == Reason.Rescheduled
                                        && !context.desiredState()
                                                .templateExists(cause.source().key())
                                ? Reason.Deleted.of(cause.source())
                                : cause);
    }

    static Optional<Removal> recordOf(ResourceKey key, Document copy, ApplyContext context) {
        return Removal.find(
                ManagedMetadata.templateOf(key, copy), context.desiredState().templates());
    }

    /** An import follows its export, and any other generated object its MemberCluster. */
    private static Optional<RemovalCause> ofDerived(
            ResourceKey key, Document copy, ApplyContext context) {
        if (key.type().holdsData() || !copy.has("metadata", "labels", ManagedMetadata.DERIVED)) {
            return Optional.empty();
        }
        Function<ResourceKey, Optional<StoredObject>> objects = context.desiredState().templates();
        ServiceRef service = ImportNames.importedBy(copy).orElse(null);
        if (service == null) {
            return objects.apply(MemberCluster.key(context.member())).map(Reason.Superseded::of);
        }
        ResourceKey imported = service.key(ResourceType.SERVICE_IMPORTS);
        return objects.apply(imported)
                .or(() -> objects.apply(service.key(ResourceType.SERVICE_EXPORTS)))
                .map(Reason.Superseded::of)
                .or(() ->
                        Removal.find(TemplateRef.named(imported), objects)
                                .flatMap(removal -> removal.causeIn(context.member())));
    }

    /** A copy without replicas, made to adopt orphaned pods, follows its template's Placement. */
    private static Optional<RemovalCause> ofEmptyCopy(
            ResourceKey key, Document copy, ApplyContext context) {
        return context.desiredState()
                .byKey()
                .find(key)
                .filter(desired ->
                        DesiredObject.SCALABLE_TYPES.contains(key.type())
                                && copy.at("spec", "replicas").asInt(1) == 0
                                && desired.uid()
                                        .equals(ManagedMetadata.templateOf(key, copy).uid()))
                .map(desired -> Reason.Moved.of(TemplateRef.of(key, desired.uid())));
    }

    /**
     * A template that is deleted with {@code --cascade=orphan} stays until its copies have gone.
     */
    private static Optional<RemovalCause> ofTemplate(
            ResourceKey key, Document copy, ApplyContext context) {
        return context.desiredState()
                .templates()
                .apply(key)
                .filter(OrphanFinalizer::isPending)
                .filter(found ->
                        TemplateRef.of(found).equals(ManagedMetadata.templateOf(key, copy)))
                .map(Reason.Deleted::of);
    }
}
