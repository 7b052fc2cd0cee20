package dev.portolan.replication.agent;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.volume.BackupCredentials;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.BackupTask;
import dev.portolan.model.volume.BucketAccess;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.backup.BackupStep;
import dev.portolan.replication.backup.GenerationDownload;
import dev.portolan.replication.backup.GenerationUpload;
import dev.portolan.replication.bucket.BackupRepository;
import dev.portolan.replication.bucket.BucketException;
import dev.portolan.replication.bucket.ObjectStore;
import dev.portolan.replication.bucket.S3ObjectStore;
import dev.portolan.replication.generation.DamagedGenerationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Carries out a primary's {@link BackupTask}. The work runs on threads of its own and takes no lock
 * of the group, so a slow bucket delays neither snapshots nor replicas. One thread calls {@link
 * #follow} and {@link #fetch}.
 */
final class GroupBackups {
    private static final Logger LOG = LoggerFactory.getLogger(GroupBackups.class);

    /** A store deletes what has this prefix when it is loaded. */
    private static final String SCRATCH_PREFIX = "staging-";

    @FunctionalInterface
    private interface Work {
        void run(BackupRepository repository) throws IOException;
    }

    private final GroupEnvironment environment;
    private final GroupName group;
    private final Path directory;
    private final GenerationStore store;
    private final Predicate<Epoch> holdsLease;
    private final BackgroundTransfer secretReads;
    private final BackgroundTransfer uploads;
    private final BackgroundTransfer downloads;
    private final AtomicReference<BackupStatus> report = new AtomicReference<>(BackupStatus.NONE);

    private volatile Optional<VolumeGroup.Spec> spec = Optional.empty();
    private volatile Optional<BackupCredentials> credentials = Optional.empty();
    private volatile boolean closed;

    /**
     * The credentials and the epoch for which {@link BackupStatus#last} was read from the bucket.
     */
    private volatile String listedFor = "";

    private volatile Instant listedAt = Instant.EPOCH;
    private volatile boolean uploadRefused;

    private Optional<BackupTask.Request> request = Optional.empty();
    private Instant requestedAt = Instant.EPOCH;

    // Both belong to the running upload. A failed one keeps its generation, so that the next
    // resumes it.
    private volatile Optional<GenerationStore.Pin> unfinished = Optional.empty();
    private volatile Optional<GenerationStore.Pin> base = Optional.empty();

    /**
     * @param holdsLease tests whether this member may write in an epoch
     */
    GroupBackups(
            GroupEnvironment environment,
            Path directory,
            GenerationStore store,
            Predicate<Epoch> holdsLease) {
        this.environment = environment;
        this.directory = directory;
        this.store = store;
        this.holdsLease = holdsLease;
        group = store.group();
        secretReads = new BackgroundTransfer(environment);
        uploads = new BackgroundTransfer(environment);
        downloads = new BackgroundTransfer(environment);
    }

    /** Starts the next piece of work, and returns true if that needs a new snapshot. */
    boolean follow(VolumeGroup volumeGroup) {
        VolumeGroup.Spec wanted = volumeGroup.spec();
        if (spec.isEmpty()) {
            report.set(volumeGroup.status().backup()); // from an earlier process or host
        }
        spec = Optional.of(wanted);
        if (wanted.rollback().isEmpty()) {
            report.updateAndGet(last -> last.withDownload(Optional.empty()));
        }
        Optional<BackupRule> rule = wanted.backup().flatMap(BackupTask::rule);
        if (rule.isEmpty() && !uploads.isRunning()) {
            unfinished = release(unfinished);
            base = release(base);
            listedFor = "";
            report.updateAndGet(last ->
                    BackupStatus.NONE
                            .withCredentials(last.credentials())
                            .withDownload(last.download()));
        }
        return hasCredentials(wanted)
                && rule.isPresent()
                && !uploads.isRunning()
                && holdsLease.test(wanted.epoch())
                && step(wanted, wanted.backup().orElseThrow(), rule.get());
    }

    /**
     * Returns true if the agent holds the credentials that a spec names, and otherwise starts to
     * read them.
     */
    private boolean hasCredentials(VolumeGroup.Spec wanted) {
        String digest = wanted.backup().map(BackupTask::credentials).orElse("");
        if (digest.equals(credentials.map(BackupCredentials::digest).orElse(""))
                && digest.equals(report.get().credentials())) {
            return true;
        }
        secretReads.tryStart(group.toString(), () -> readCredentials(digest));
        if (!digest.isEmpty() && secretReads.keepsFailing()) {
            var problem =
                    new BackupProblem(
                            BackupProblem.Reason.InvalidSecret,
                            secretReads.failure()
                                    + "; if the agent may not read it, run `portolan join` again");
            report.updateAndGet(last -> last.withProblem(Optional.of(problem)));
        }
        return false;
    }

    private boolean step(VolumeGroup.Spec wanted, BackupTask task, BackupRule rule) {
        if (!task.request().equals(request)) {
            request = task.request();
            requestedAt = environment.now().truncatedTo(ChronoUnit.MILLIS);
        }
        Optional<BackupTask.Request> open =
                request.filter(asked ->
                        report.get()
                                .answer()
                                .filter(answer -> answer.token().equals(asked.token()))
                                .isEmpty());
        String listing = task.credentials() + " " + wanted.epoch();
        if (!listedFor.equals(listing)) {
            start(
                    wanted,
                    open,
                    repository -> {
                        findLast(repository, wanted.epoch());
                        listedFor = listing;
                        listedAt = environment.now();
                    });
            return false;
        }
        Optional<Instant> snapshot =
                store.newest()
                        .filter(newest -> newest.id().epoch().equals(wanted.epoch()))
                        .map(GenerationManifest::snapshotTime);
        BackupStep step =
                BackupStep.next(
                        rule,
                        report.get(),
                        snapshot,
                        open.map(BackupTask.Request::type),
                        requestedAt,
                        environment.now());
        if (step == BackupStep.BACK_UP) {
            start(wanted, open, repository -> backUp(repository, wanted, rule, open));
        } else if (step == BackupStep.VERIFY) {
            start(wanted, open, repository -> answer(open, verify(repository)));
        } else if (step == BackupStep.NONE
                && BackupStep.needsCheck(
                        report.get(), uploadRefused, listedAt, environment.now())) {
            start(wanted, open, repository -> check(repository, rule));
        }
        return step == BackupStep.AWAIT_SNAPSHOT;
    }

    /** Runs work on the group's own backups. Its failure answers the open request. */
    private void start(VolumeGroup.Spec wanted, Optional<BackupTask.Request> open, Work work) {
        BooleanSupplier isWanted =
                () ->
                        holdsLease.test(wanted.epoch())
                                && spec.flatMap(VolumeGroup.Spec::backup)
                                        .filter(task -> task.rule().isPresent())
                                        .isPresent();
        uploads.tryStart(
                group.toString(),
                () -> {
                    Optional<BackupProblem> problem =
                            run(
                                    credentials.flatMap(BackupCredentials::target),
                                    group.toString(),
                                    "backup",
                                    isWanted,
                                    work);
                    if (isWanted.getAsBoolean()) {
                        report.updateAndGet(last -> last.withProblem(problem));
                        problem.ifPresent(_ -> answer(open, problem));
                    }
                    pauseAfter(problem);
                });
    }

    /**
     * Reports what the Secret holds, so that the control cluster writes or deletes it until that is
     * what it wants.
     */
    private void readCredentials(String digest) {
        ResourceKey key = BackupCredentials.secretKey(group);
        Optional<BackupCredentials> found =
                environment
                        .api()
                        .get(key)
                        .flatMap(secret -> ObjectFields.tryRead(secret, BackupCredentials::read));
        String foundDigest = found.map(BackupCredentials::digest).orElse("");
        credentials = found;
        listedFor = "";
        report.updateAndGet(last -> last.withCredentials(foundDigest));
        if (!foundDigest.equals(digest)) {
            throw new ReplicationException(
                    "the Secret "
                            + key.namespace()
                            + "/"
                            + key.name()
                            + " in the member is out of date");
        }
    }

    /** A backup of another epoch does not count, because it may be of another history. */
    private void findLast(BackupRepository repository, Epoch epoch) throws IOException {
        Optional<BackupRepository.Entry> newest =
                repository.backups().stream()
                        .findFirst()
                        .filter(entry -> entry.damageMark().isEmpty());
        boolean counts =
                newest.isPresent()
                        && repository
                                .intactIndex(newest.get())
                                .filter(index -> index.epoch() == epoch.value())
                                .isPresent();
        report.updateAndGet(before ->
                before.withLast(newest.filter(_ -> counts).map(entry -> entry.point().time())));
    }

    private void backUp(
            BackupRepository repository,
            VolumeGroup.Spec wanted,
            BackupRule rule,
            Optional<BackupTask.Request> open)
            throws IOException {
        if (open.isPresent()
                || unfinished
                        .map(GenerationStore.Pin::manifest)
                        .filter(manifest ->
                                manifest.id().epoch().equals(wanted.epoch())
                                        && store.all().contains(manifest))
                        .isEmpty()) {
            unfinished = release(unfinished);
            unfinished = store.pinNewest();
        }
        GenerationManifest manifest =
                unfinished.orElseThrow(() -> new IOException("no snapshot is left")).manifest();
        repository.limitBandwidth(wanted.mover().bytesPerSecond());
        Optional<BackupStatus.Damage> found;
        try {
            found = GenerationUpload.run(repository, store, manifest);
        } catch (DamagedGenerationException e) {
            unfinished = release(unfinished);
            throw e;
        } catch (BucketException e) {
            uploadRefused = !e.isOutage();
            throw e.afterMakingRoom(() -> prune(repository, rule));
        }
        uploadRefused = false;
        base = release(base);
        base = unfinished;
        unfinished = Optional.empty();
        LOG.info(
                "event=backup-written group={} id={} bytes={}",
                group,
                manifest.id(),
                repository.transferredBytes());
        report.updateAndGet(before ->
                before.with()
                        .last(Optional.of(manifest.snapshotTime()))
                        .damage(found.or(before::damage))
                        .problem(Optional.empty())
                        .build());
        answer(
                open.filter(asked -> asked.type() == RecoveryOperation.Type.Backup),
                Optional.empty());
        prune(repository, rule);
    }

    /** Leaves everything while a restore reads a backup, and while the clock is in doubt. */
    private void prune(BackupRepository repository, BackupRule rule) throws IOException {
        if (spec.flatMap(VolumeGroup.Spec::rollback).isEmpty() && !environment.ages().hasJumped()) {
            repository.prune(rule.retention(), report.get().last());
        }
    }

    /** Notices that the last backup is gone, or that the bucket works again. */
    private void check(BackupRepository repository, BackupRule rule) throws IOException {
        if (lastBackup(repository).isEmpty()) {
            var _ = verify(repository); // It reports the damage.
        } else if (report.get().problem().isPresent()) {
            prune(repository, rule);
        }
        listedAt = environment.now();
    }

    private Optional<BackupRepository.Entry> lastBackup(BackupRepository repository)
            throws IOException {
        Instant time = report.get().last().orElseThrow();
        return repository.backups().stream()
                .filter(entry -> entry.point().time().equals(time))
                .findFirst();
    }

    /** Reads the last backup back, and returns its damage. */
    private Optional<BackupProblem> verify(BackupRepository repository) throws IOException {
        Instant time = report.get().last().orElseThrow();
        Optional<BackupRepository.Entry> backup = lastBackup(repository);
        try {
            GenerationDownload.verify(
                    repository,
                    backup.orElseThrow(() -> BucketException.damaged("its index is missing")));
        } catch (BucketException e) {
            if (!e.isDamage()) {
                throw e;
            }
            var damage = new BackupStatus.Damage(time, String.valueOf(e.getMessage()));
            LOG.error(
                    "event=backup-damaged group={} backup={} reason=\"{}\"",
                    group,
                    time,
                    damage.message());

            if (backup.isPresent()) {
                repository.markDamaged(backup.get());
            }
            report.updateAndGet(before -> before.withDamage(Optional.of(damage)));
            return Optional.of(damage.toProblem());
        }
        LOG.info(
                "event=backup-verified group={} backup={} bytes={}",
                group,
                time,
                repository.transferredBytes());
        report.updateAndGet(before ->
                before.with()
                        .verified(Optional.of(environment.now()))
                        .damage(Optional.empty())
                        .build());
        return Optional.empty();
    }

    private void answer(Optional<BackupTask.Request> open, Optional<BackupProblem> problem) {
        open.ifPresent(asked ->
                report.updateAndGet(before ->
                        before.answer()
                                        .filter(given -> given.token().equals(asked.token()))
                                        .isPresent()
                                ? before
                                : before.withAnswer(
                                        Optional.of(
                                                new BackupStatus.Answer(asked.token(), problem)))));
    }

    /**
     * Starts to download the backup that a rollback names, and returns the reason to wait. Empty if
     * there is nothing to wait for.
     */
    Optional<String> fetch(Optional<Rollback> rollback, ImportedGeneration imported) {
        RestorePoint.Source source =
                rollback.flatMap(Rollback::source)
                        .filter(RestorePoint.Source::isBackup)
                        .orElse(null);
        GenerationStore target = source == null ? null : imported.follow(rollback).orElse(null);
        if (source == null || target == null || target.newest().isPresent()) {
            return Optional.empty();
        }
        BooleanSupplier isWanted =
                () ->
                        spec.flatMap(VolumeGroup.Spec::rollback)
                                .flatMap(Rollback::source)
                                .equals(Optional.of(source));
        if (!hasCredentials(spec.orElseThrow())
                || credentials.flatMap(BackupCredentials::source).isEmpty()) {
            return Optional.of(
                    "waiting for the credentials of BackupLocation " + source.location());
        }
        downloads.tryStart(
                group.toString(),
                () -> {
                    Optional<BackupProblem> problem =
                            run(
                                    credentials.flatMap(BackupCredentials::source),
                                    source.group(),
                                    "restore",
                                    isWanted,
                                    repository ->
                                            GenerationDownload.into(
                                                    target,
                                                    repository,
                                                    repository.require(source.copy())));
                    report.updateAndGet(before ->
                            before.withDownload(
                                    Optional.of(new BackupStatus.Answer(source.copy(), problem))
                                            .filter(_ -> isWanted.getAsBoolean())));
                    pauseAfter(problem);
                });
        return Optional.of(
                "downloading the backup "
                        + source.copy()
                        + (downloads.failure().isEmpty()
                                ? ""
                                : "; the last attempt failed: " + downloads.failure()));
    }

    private Optional<BackupProblem> run(
            Optional<BucketAccess> access,
            String owner,
            String scratchName,
            BooleanSupplier isWanted,
            Work work) {
        if (access.isEmpty()) {
            return Optional.of(
                    new BackupProblem(
                            BackupProblem.Reason.LocationNotReady,
                            "the control cluster has sent no credentials; see `kubectl get"
                                    + " backuplocations`"));
        }
        try (ObjectStore bucket =
                        new S3ObjectStore(access.get(), environment.options().transferTimeout());
                var repository =
                        new BackupRepository(
                                bucket,
                                access.get(),
                                BackupRepository.folderOf(owner),
                                directory.resolve(SCRATCH_PREFIX + scratchName),
                                environment.now(),
                                () -> !closed && isWanted.getAsBoolean())) {
            work.run(repository);
            return Optional.empty();
        } catch (IOException | ReplicationException e) {
            return Optional.of(BucketException.problemOf(e));
        } catch (RuntimeException e) {
            LOG.error("event=backup-failed group={}", group, e);
            return Optional.of(BucketException.problemOf(e));
        }
    }

    /** A {@link BackgroundTransfer} logs a failure, and waits longer after each. */
    private static void pauseAfter(Optional<BackupProblem> problem) {
        if (problem.isPresent()) {
            throw new ReplicationException(problem.get().message());
        }
    }

    private static Optional<GenerationStore.Pin> release(Optional<GenerationStore.Pin> pin) {
        pin.ifPresent(GenerationStore.Pin::close);
        return Optional.empty();
    }

    BackupStatus report() {
        return report.get();
    }

    /** Ends the work at its next object or page, and does not wait for that. */
    void close() {
        closed = true;
    }
}
