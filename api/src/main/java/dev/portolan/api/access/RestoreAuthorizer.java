package dev.portolan.api.access;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeBackup;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Requires the verb {@code restore} for an object that reads data which may be another team's: that
 * of another namespace or location, or of an earlier namespace of the same name.
 */
record RestoreAuthorizer(RbacAuthorizer rbac, AdmissionCheck.ObjectLister objects) {
    /**
     * Returns the operation to store. Its point is chosen later, so without the verb it gets the
     * creation of its namespace as the default of {@code notBefore}.
     */
    Document authorize(ObjectWrite write) {
        Document operation = write.object();
        Namespace namespace = operation.namespace();
        String backupOf = operation.text("spec", "restore", "backupOf");
        String retainedFrom = operation.text("spec", "restore", "retainedFrom");
        List<String> source =
                List.of(
                        (backupOf.isEmpty() ? namespace + "/" + retainedFrom : backupOf)
                                .split("/", -1));
        if (!write.changes("spec") || source.size() != 2 || source.getLast().isEmpty()) {
            return operation;
        }
        var permission =
                AccessRequest.Resource.of(
                        VolumeBackup.RESTORE_VERB,
                        new ResourceKey(
                                ResourceType.PROTECTED_APPLICATIONS,
                                Namespace.of(source.getFirst()),
                                source.getLast()));
        if (!source.getFirst().equals(namespace.name())
                || operation.has("spec", "restore", "location")) {
            rbac.require(
                    write.caller(),
                    permission,
                    write.key(),
                    "the operation reads the data of another namespace or location");
        }
        Instant created = createdAt(namespace).orElse(null);
        RestorePoint.Choice choice =
                ObjectFields.tryRead(
                                operation,
                                found -> found.read(RestorePoint.Choice.class, "spec", "restore"))
                        .orElse(null); // Admission refuses an unreadable one.
        if (created == null || choice == null || rbac.allows(write.caller(), permission)) {

            return operation;
        }
        if (choice.notBefore()
                .or(() -> chosenTime(choice, namespace))
                .filter(created::isAfter)
                .isPresent()) {
            rbac.require(
                    write.caller(),
                    permission,
                    write.key(),
                    "the restore point is older than this namespace, so it may be another team's");
        }
        return choice.notBefore().isPresent()
                ? operation
                : operation.edit(root ->
                        root.withObject("/spec/restore").put("notBefore", created.toString()));
    }

    /** Checks a ProtectedApplication that takes over the volumes of an existing Lease. */
    void checkInheritance(ObjectWrite write, Document lease) {
        if (createdAt(write.key().namespace())
                .filter(created -> lease.createdAt().filter(created::isAfter).isPresent())
                .isPresent()) {
            rbac.require(
                    write.caller(),
                    AccessRequest.Resource.of(VolumeBackup.RESTORE_VERB, write.key()),
                    write.key(),
                    "the volumes of this name are older than this namespace, so they may be another"
                            + " team's");
        }
    }

    private Optional<Instant> createdAt(Namespace namespace) {
        return objects.find(ResourceType.NAMESPACES, Namespace.NONE, namespace.name())
                .flatMap(Document::createdAt);
    }

    /** Returns the time of the newest known point that the choice accepts. */
    private Optional<Instant> chosenTime(RestorePoint.Choice choice, Namespace namespace) {
        Stream<RestorePoint> points =
                choice.retainedFrom().isPresent()
                        ? ObjectFields.readable(
                                        objects.list(ResourceType.RETAINED_COPIES, Namespace.NONE),
                                        RetainedCopy::read)
                                .filter(copy ->
                                        copy.belongsTo(namespace, choice.retainedFrom().get()))
                                .flatMap(copy -> copy.status().points().stream())
                        : ObjectFields.readable(
                                        objects.list(ResourceType.VOLUME_BACKUPS, Namespace.NONE),
                                        VolumeBackup::read)
                                .filter(backup ->
                                        choice.backupOf().equals(Optional.of(backup.application())))
                                .flatMap(backup -> backup.status().points().stream());
        return points.filter(choice::accepts)
                .map(RestorePoint::time)
                .max(Comparator.naturalOrder());
    }
}
