package dev.portolan.replication.view;

import com.google.common.base.Enums;
import com.google.common.collect.Maps;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.BackupLocation;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.replication.bucket.BackupRepository;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The part of an {@link ApplicationView} that concerns buckets.
 *
 * @param locations the locations that the policy and the restores name
 * @param catalog while a restore asks for them: the backups of the application that it names
 * @param operations the unfinished operations of the types Backup and Verify, oldest first
 */
public record BackupView(
        Map<String, Location> locations,
        List<VolumeBackup> catalog,
        List<RecoveryOperation> operations) {
    public static final BackupView NONE = new BackupView(Map.of(), List.of(), List.of());

    /** The state of a BackupLocation. */
    public sealed interface Location {}

    /** A location whose bucket has confirmed the key. */
    public record Usable(BucketAccess access, boolean readOnly) implements Location {}

    public record Unusable(BackupProblem problem) implements Location {}

    public BackupView {
        locations = ImmutableCopy.of(locations);
        catalog = List.copyOf(catalog);
        operations = List.copyOf(operations);
    }

    /** Reads this node's copy of the store. */
    static BackupView read(
            ResourceStore store,
            Optional<ReplicationPolicy> policy,
            List<RecoveryOperation> operations,
            List<ApplicationView.GroupView> groups) {
        Set<String> sources =
                operations.stream()
                        .flatMap(operation ->
                                operation
                                        .spec()
                                        .restore()
                                        .flatMap(RestorePoint.Choice::backupOf)
                                        .stream())
                        .collect(Collectors.toSet());
        List<VolumeBackup> catalog =
                sources.isEmpty()
                        ? List.of()
                        : ObjectFields.readable(
                                        store.localContents(
                                                ResourceType.VOLUME_BACKUPS, Namespace.NONE),
                                        VolumeBackup::read)
                                .filter(backup -> sources.contains(backup.application()))
                                .toList();
        Set<String> names = new HashSet<>();
        policy.flatMap(found -> found.spec().backup())
                .ifPresent(rule -> names.add(rule.location()));
        operations.forEach(operation ->
                operation
                        .spec()
                        .restore()
                        .flatMap(RestorePoint.Choice::location)
                        .ifPresent(names::add));
        operations.stream()
                .flatMap(operation -> operation.status().restorePoints().values().stream())
                .flatMap(point -> point.source().stream())
                .filter(RestorePoint.Source::isBackup)
                .forEach(source -> names.add(source.location()));
        // A granted restore outlives its operation.
        for (ApplicationView.GroupView group : groups) {
            group.grant()
                    .flatMap(grant -> grant.cause().restorePoint())
                    .flatMap(RestorePoint::source)
                    .filter(RestorePoint.Source::isBackup)
                    .ifPresent(source -> names.add(source.location()));
        }
        return new BackupView(
                Maps.toMap(names, name -> locate(store, name)),
                catalog,
                operations.stream().filter(RecoveryOperation::concernsBackups).toList());
    }

    /** Returns the state of a location. */
    public static Location locate(ResourceStore store, String name) {
        BackupLocation location =
                store.getLocal(BackupLocation.key(name))
                        .flatMap(stored ->
                                ObjectFields.tryRead(stored.content(), BackupLocation::read))
                        .orElse(null);
        if (location == null) {
            return unusable(BackupProblem.Reason.LocationNotReady, name, "it does not exist");
        }
        BucketAccess access;
        try {
            access = location.access(store.localContent(location.secretKey()));
        } catch (IllegalArgumentException e) {
            return unusable(
                    BackupProblem.Reason.InvalidSecret, name, String.valueOf(e.getMessage()));
        }
        if (location.status().accepted().equals(location.identity(access))) {
            return new Usable(access, location.spec().readOnly());
        }
        Optional<Condition> refusal =
                Condition.find(location.status().conditions(), BackupLocation.READY)
                        .filter(ready -> !ready.isTrue());
        return unusable(
                refusal.flatMap(ready ->
                                Enums.getIfPresent(BackupProblem.Reason.class, ready.reason())
                                        .toJavaUtil())
                        .orElse(BackupProblem.Reason.LocationNotReady),
                name,
                refusal.map(Condition::message).orElse("it has not been checked yet"));
    }

    private static Unusable unusable(BackupProblem.Reason reason, String name, String message) {
        return new Unusable(new BackupProblem(reason, "BackupLocation " + name + ": " + message));
    }

    /** Returns the access to the backups of one group in a location, if that is usable. */
    public Optional<BucketAccess> accessTo(String location, String group) {
        return locations.get(location) instanceof Usable usable
                ? Optional.of(usable.access().forFolder(BackupRepository.folderOf(group)))
                : Optional.empty();
    }

    /** Returns the reason why a rule's backups cannot be written. */
    public Optional<BackupProblem> obstacleTo(BackupRule rule) {
        if (locations.get(rule.location()) instanceof Unusable(BackupProblem problem)) {
            return Optional.of(problem);
        }
        return locations.get(rule.location()) instanceof Usable usable && usable.readOnly()
                ? Optional.of(
                        unusable(
                                        BackupProblem.Reason.LocationNotReady,
                                        rule.location(),
                                        "it is readOnly")
                                .problem())
                : Optional.empty();
    }
}
