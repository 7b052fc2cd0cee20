package dev.portolan.replication.agent;

import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DurableFileOps;
import dev.portolan.replication.generation.RestoreTrial;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs the {@linkplain RestoreTrial trial restores} of one volume group, on a secondary and on a
 * primary that prepares a Restore. A trial that cannot reach the storage is inconclusive, and is
 * answered like one that passed.
 *
 * <p>{@link #run} has its own thread and takes no lock, so a trial delays neither a promotion nor a
 * transfer. It ends as soon as its request is withdrawn. The other methods are thread-safe.
 */
final class TrialRunner {
    private static final Logger LOG = LoggerFactory.getLogger(TrialRunner.class);

    /** The file with the settings of the last trial, if that passed. */
    private static final String PASSED_FILE = "trial-passed";

    private static final Duration TIME_LIMIT = Duration.ofMinutes(1);

    /** The pause before a failed trial is repeated: a minute at the default poll interval. */
    private static final long RETRY_POLLS = 200;

    /** The pause doubles after each inconclusive trial, up to about an hour. */
    private static final int MAX_DOUBLINGS = 6;

    /**
     * The generation to try.
     *
     * @param claims the group's claim for each claim of the generation
     */
    record Subject(Supplier<RestoreTrial> sample, Map<String, String> claims) {}

    /**
     * The part of a spec whose change calls for another trial.
     *
     * @param standby true on a secondary
     */
    private record Question(String token, String settings, boolean standby) {
        static Question of(VolumeGroup.Spec spec) {
            String classes =
                    spec.storage().stream()
                            .map(claim -> claim.claim() + "=" + claim.storageClass())
                            .sorted()
                            .collect(Collectors.joining(" "));
            return new Question(
                    spec.trial(),
                    classes + " skipOwners=" + spec.mover().skipOwners(),
                    spec.role() == VolumeGroup.Role.Secondary);
        }
    }

    private record Request(Question question, VolumeGroup.Spec spec, Subject subject) {}

    /**
     * @param inconclusive the number of inconclusive trials in a row, up to this one
     */
    private record Answer(Question question, String failure, int inconclusive, long endNanos) {}

    private final AgentPorts ports;
    private final Duration pollInterval;
    private final GroupName group;
    private final Path passedFile;
    private final AtomicBoolean distrusted = new AtomicBoolean();
    private volatile Optional<Request> requested = Optional.empty();
    private volatile Optional<Answer> answer = Optional.empty();

    private volatile Optional<Question> followed = Optional.empty();
    private volatile String passedSettings;

    // Both belong to the thread of run(). An earlier agent may have left objects behind.
    private boolean mayHaveLeftovers = true;
    private long cleanupNanos;

    TrialRunner(GroupEnvironment environment, GroupName group, Path directory) {
        ports = environment.ports();
        pollInterval = environment.options().pollInterval();
        this.group = group;
        passedFile = directory.resolve(PASSED_FILE);
        passedSettings = readPassed();
        cleanupNanos = nanos();
    }

    /** Sets the generation that this member may have to restore. Without one, no trial runs. */
    void follow(VolumeGroup.Spec spec, Optional<Subject> subject) {
        followed = Optional.of(Question.of(spec));
        requested = subject.map(found -> new Request(Question.of(spec), spec, found));
    }

    /** Answers a spec's token with a failure that needs no trial. */
    void refuse(VolumeGroup.Spec spec, String failure) {
        answer = Optional.of(new Answer(Question.of(spec), failure, 0, nanos()));
    }

    /** Discards the earlier results, because a real restore has failed. */
    void distrust() {
        distrusted.set(true);
    }

    VolumeGroup.TrialResult result() {
        Optional<Answer> last = answer;
        boolean pending =
                followed.filter(question ->
                                lacksPassedTrial(question)
                                        && answerWithSettingsOf(question)
                                                .filter(found -> found.question().standby())
                                                .isEmpty())
                        .isPresent();
        return new VolumeGroup.TrialResult(
                last.map(found -> found.question().token()).orElse(""),
                last.map(Answer::failure).orElse(""),
                pending);
    }

    private boolean lacksPassedTrial(Question question) {
        return question.standby() && !question.settings().equals(passedSettings);
    }

    private Optional<Answer> answerWithSettingsOf(Question question) {
        return answer.filter(found -> found.question().settings().equals(question.settings()));
    }

    /** Returns the failure of a secondary's last trial. */
    Optional<Obstacle> obstacle() {
        boolean standby = requested.filter(request -> request.question().standby()).isPresent();
        return answer.filter(
                        last -> standby && last.question().standby() && !last.failure().isEmpty())
                .map(last -> new Obstacle(Obstacle.Reason.TrialFailed, last.failure()));
    }

    /** Runs a trial if one is due, and deletes its temporary objects. */
    void run() {
        if (distrusted.get()) {
            rememberPassed("");
            answer = Optional.empty();
            distrusted.set(false);
        }
        requested.filter(request -> isDue(request.question())).ifPresent(this::serve);
        if (mayHaveLeftovers && nanos() - cleanupNanos >= 0) {
            cleanupNanos = nanos() + pollInterval.toNanos() * RETRY_POLLS;
            ports.node().trialVolumes().ifPresent(volumes -> volumes.cleanUp(group));
            mayHaveLeftovers = false;
        }
    }

    private boolean isDue(Question question) {
        Optional<Answer> last = answerWithSettingsOf(question);
        if (!question.token().isEmpty()
                && last.filter(found -> found.question().equals(question)).isEmpty()) {
            return true;
        }
        return lacksPassedTrial(question)
                && last.filter(found ->
                                found.question().standby()
                                        && nanos() - found.endNanos()
                                                < pollInterval.toNanos()
                                                        * (RETRY_POLLS << found.inconclusive()))
                        .isEmpty();
    }

    private void serve(Request request) {
        Question question = request.question();
        try {
            String failure = attempt(request).orElse("");
            rememberPassed(failure.isEmpty() ? question.settings() : "");
            LOG.info("event=trial-restore-ended group={} failure=\"{}\"", group, failure);
            answer = Optional.of(new Answer(question, failure, 0, nanos()));
        } catch (RuntimeException e) {
            if (isWanted(question)) {
                LOG.info(
                        "event=trial-restore-inconclusive group={} reason=\"{}\"",
                        group,
                        e.getMessage());
                int inconclusive =
                        Math.min(answer.map(Answer::inconclusive).orElse(0) + 1, MAX_DOUBLINGS);
                answer = Optional.of(new Answer(question, "", inconclusive, nanos()));
            }
            if (!(e instanceof ReplicationException)) {
                throw e;
            }
        }
    }

    /** Returns the reason why a restore would fail, or throws if the trial is inconclusive. */
    private Optional<String> attempt(Request request) {
        RestoreTrial trial = request.subject().sample().get();
        var deadline =
                new PollingDeadline(
                        ports.clock(),
                        TIME_LIMIT,
                        pollInterval,
                        () -> isWanted(request.question()));
        Supplier<Map<String, Path>> mounts = mount(request.spec(), deadline);
        Map<String, Path> volumes = mounts.get();
        if (volumes.isEmpty()) {
            throw new ReplicationException("no file system of the group can be mounted");
        }
        Optional<String> failure = Optional.empty();
        for (Map.Entry<String, String> claim : request.subject().claims().entrySet()) {
            Path volume = volumes.get(claim.getValue());
            if (volume != null && failure.isEmpty()) {
                failure =
                        trial.run(
                                claim.getKey(),
                                volume,
                                request.spec().mover().skipOwners(),
                                () -> deadline.check("the storage"));
            }
        }
        if (!mounts.get().equals(volumes) || !isWanted(request.question())) {
            throw new ReplicationException("the volumes were unmounted or taken over meanwhile");
        }
        return failure.map(reason -> "a trial restore failed: " + reason);
    }

    /**
     * Uses the mounts of the workload's pod if there is one. A raw volume has no metadata to try.
     */
    private Supplier<Map<String, Path>> mount(VolumeGroup.Spec spec, PollingDeadline deadline) {
        List<VolumeGroup.ClaimStorage> claims =
                spec.storage().stream()
                        .filter(claim -> !claim.volumeMode().equals("Block"))
                        .toList();
        Map<String, String> names = new HashMap<>();
        claims.forEach(claim -> names.put(claim.claim(), claim.claim()));
        Supplier<Map<String, Path>> existing =
                () -> ports.directories().mounted(group.namespace(), names);
        Optional<TrialVolumes> volumes = ports.node().trialVolumes();
        if (volumes.isEmpty() || existing.get().size() == claims.size()) {
            return existing;
        }
        mayHaveLeftovers = true;
        cleanupNanos = nanos();
        return volumes.get().mount(group, claims, deadline);
    }

    private boolean isWanted(Question question) {
        return !Thread.currentThread().isInterrupted()
                && requested.filter(request -> request.question().equals(question)).isPresent();
    }

    private String readPassed() {
        try {
            return Files.exists(passedFile) ? Files.readString(passedFile) : "";
        } catch (IOException e) {
            LOG.warn("event=trial-result-unreadable group={} reason=\"{}\"", group, e.getMessage());
            return "";
        }
    }

    /** Stores the settings of a trial that passed. Without the file, a restart only repeats it. */
    private void rememberPassed(String settings) {
        passedSettings = settings;
        try {
            if (settings.isEmpty()) {
                Files.deleteIfExists(passedFile);
            } else {
                DurableFileOps.replaceAtomically(
                        passedFile, settings.getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            LOG.warn("event=trial-result-not-stored group={} reason=\"{}\"", group, e.getMessage());
        }
    }

    private long nanos() {
        return ports.clock().nanos().getAsLong();
    }
}
