package dev.portolan.cli.recovery;

import com.google.common.collect.Comparators;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.DrillOptions;
import dev.portolan.model.volume.DrillResult;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Executes a {@link RecoveryPlan}: creates the RecoveryOperations of one wave, prints their
 * progress until they have ended, and goes on to the next. A failure skips only the application's
 * dependents. A move ends when the volumes are writable, so the run finally waits for the pods. Use
 * an instance once, from one thread.
 */
public final class RecoveryRun {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration POD_TIMEOUT = Duration.ofMinutes(1);

    private final RecoveryClient client;
    private final PrintWriter progress;
    private final Duration waveTimeout;
    private final long startNanos = System.nanoTime();
    private final Map<String, Outcome> outcomes = new LinkedHashMap<>();
    private final List<RecoveryOperation> moved = new ArrayList<>();
    private final Map<String, String> lastPrinted = new HashMap<>();

    /**
     * The result for one application.
     *
     * @param application the application as {@code NAMESPACE/NAME}
     * @param operation the name of the RecoveryOperation; empty if none was created
     */
    public record Outcome(
            String application,
            String operation,
            boolean succeeded,
            State state,
            String message,
            Optional<Recovery> recovery,
            Optional<DrillResult> drill) {
        private Outcome withRecovery(Recovery move) {
            return new Outcome(
                    application, operation, succeeded, state, message, Optional.of(move), drill);
        }
    }

    /** The certainty of an outcome. */
    public enum State {
        /** The move succeeded, failed or was skipped. */
        Ended,
        /** The operation was created, and had not ended at the timeout. */
        Running,
        /** The request to create the operation got no result. */
        Unknown
    }

    public RecoveryRun(RecoveryClient client, PrintWriter progress, Duration waveTimeout) {
        this.client = client;
        this.progress = progress;
        this.waveTimeout = waveTimeout;
    }

    /** Runs the plan, and returns one outcome per move in the order in which they ended. */
    public List<Outcome> execute(
            RecoveryPlan plan, Optional<ClusterName> attestStopped, Optional<DrillOptions> drill)
            throws InterruptedException {
        Map<Integer, List<RecoveryPlan.Move>> waves =
                plan.moves().stream()
                        .collect(
                                Collectors.groupingBy(
                                        RecoveryPlan.Move::wave,
                                        TreeMap::new,
                                        Collectors.toList()));
        for (List<RecoveryPlan.Move> wave : waves.values()) {
            List<RecoveryOperation> running = new ArrayList<>();
            wave.forEach(
                    move -> start(plan.type(), move, attestStopped, drill).ifPresent(running::add));
            await(running);
        }
        awaitPods();
        return List.copyOf(outcomes.values());
    }

    /** Runs a restore, and returns its outcome. */
    public Outcome execute(RestorePlan plan) throws InterruptedException {
        ProtectedApplication application = plan.application();
        RecoveryOperation operation =
                client.create(
                        application.namespace(),
                        new RecoveryOperation.Spec(
                                application.name(),
                                RecoveryOperation.Type.Restore,
                                application.status().primary(),
                                Optional.of(application.status().epoch()),
                                /* acceptDataLoss= */ true,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(plan.choice()),
                                List.of()));
        print(application.qualifiedName(), "created recoveryoperation/" + operation.name());
        await(new ArrayList<>(List.of(operation)));
        awaitPods();
        return outcomes.values().iterator().next();
    }

    /** Runs a Backup or a Verify for each application at once. */
    public List<Outcome> execute(
            RecoveryOperation.Type type, List<ProtectedApplication> applications)
            throws InterruptedException {
        List<RecoveryOperation> running = new ArrayList<>();
        for (ProtectedApplication application : applications) {
            running.add(
                    client.create(
                            application.namespace(),
                            RecoveryOperation.Spec.inPlace(application.name(), type, List.of())));
            print(
                    application.qualifiedName(),
                    "created recoveryoperation/" + running.getLast().name());
        }
        await(running);
        return List.copyOf(outcomes.values());
    }

    private Optional<RecoveryOperation> start(
            RecoveryOperation.Type type,
            RecoveryPlan.Move move,
            Optional<ClusterName> attestStopped,
            Optional<DrillOptions> drill) {
        String application = move.qualifiedName();
        String problem =
                move.dependsOn().stream()
                        .filter(name ->
                                outcomes.containsKey(name) && !outcomes.get(name).succeeded())
                        .map(name ->
                                "it depends on "
                                        + name
                                        + (type == RecoveryOperation.Type.Drill
                                                ? ", whose drill failed"
                                                : ", which did not move"))
                        .findFirst()
                        .orElse(move.problem());
        if (!problem.isEmpty()) {
            fail(application, "", State.Ended, problem);
            return Optional.empty();
        }
        boolean creating = false;
        try {
            // An automatic failover may have made this very move since the plan was shown.
            ProtectedApplication.Status status =
                    client.application(move.namespace(), move.application()).status();
            Epoch expected =
                    move.backup().isEmpty() && status.primary().equals(move.to())
                            ? status.epoch()
                            : move.epoch();
            creating = true;
            RecoveryOperation operation =
                    client.create(
                            move.namespace(),
                            new RecoveryOperation.Spec(
                                    move.application(),
                                    type,
                                    move.to(),
                                    Optional.of(expected),
                                    type == RecoveryOperation.Type.Failover,
                                    attestStopped,
                                    drill,
                                    move.backup(),
                                    List.of()));
            print(application, "created recoveryoperation/" + operation.name());
            return Optional.of(operation);
        } catch (ClientException e) {
            if (creating && e.reason() == ClientException.Reason.NO_RESULT) {
                fail(
                        application,
                        "",
                        State.Unknown,
                        e.getMessage()
                                + ". The change may have been made. To check, "
                                + howToCheck(move.namespace())
                                + ".");
            } else {
                fail(application, "", State.Ended, e.getMessage() + "; no operation was created");
            }
            return Optional.empty();
        }
    }

    /** Returns the advice for finding out whether an operation was created. */
    public static String howToCheck(Namespace namespace) {
        return "run `kubectl get recoveryoperations -n " + namespace + "`";
    }

    private void await(List<RecoveryOperation> running) throws InterruptedException {
        removeWhenDone(running, this::poll, waveTimeout);
        for (RecoveryOperation operation : running) {
            fail(
                    applicationOf(operation),
                    operation.name(),
                    State.Running,
                    "not finished after %d s; it continues: kubectl get recoveryoperation %s -n %s -o wide --watch"
                            .formatted(
                                    waveTimeout.toSeconds(),
                                    operation.name(),
                                    operation.namespace()));
        }
    }

    /** A pod that is slow to start does not make its move a failure. */
    private void awaitPods() throws InterruptedException {
        removeWhenDone(moved, this::pollOutage, Comparators.min(POD_TIMEOUT, waveTimeout));
        for (RecoveryOperation operation : moved) {
            print(applicationOf(operation), "no pod is ready yet; see `portolan dr status`");
        }
    }

    private void removeWhenDone(
            List<RecoveryOperation> operations, Predicate<RecoveryOperation> poll, Duration timeout)
            throws InterruptedException {
        Duration deadline = elapsed().plus(timeout);
        while (!operations.isEmpty() && elapsed().compareTo(deadline) < 0) {
            Thread.sleep(POLL_INTERVAL);
            operations.removeIf(operation -> {
                try {
                    return poll.test(operation);
                } catch (ClientException e) {
                    // The operation survives a leader change, so the command waits through it too.
                    print(applicationOf(operation), "retrying: " + e.getMessage());
                    return false;
                }
            });
        }
    }

    /** Returns true if a moved application has a ready pod, wants none, or has moved again. */
    private boolean pollOutage(RecoveryOperation operation) {
        String application = applicationOf(operation);
        Outcome outcome = Objects.requireNonNull(outcomes.get(application));
        Epoch epoch = outcome.recovery().orElseThrow().epoch();
        Optional<Recovery> move =
                client.application(operation.namespace(), operation.spec().application())
                        .status()
                        .lastRecovery()
                        .filter(last ->
                                last.epoch().equals(epoch) && last.outageStart().isPresent());
        if (move.isEmpty()) {
            return true;
        }
        outcomes.put(application, outcome.withRecovery(move.get()));
        Optional<String> outage = move.get().describeOutage();
        print(application, outage.orElse("waiting until a pod is ready"));
        return outage.isPresent();
    }

    /** Prints an operation's progress, and returns true if it has ended. */
    private boolean poll(RecoveryOperation operation) {
        String application = applicationOf(operation);
        Optional<RecoveryOperation.Status> found =
                client.refresh(operation).map(RecoveryOperation::status);
        if (found.isEmpty()) {
            fail(application, operation.name(), State.Ended, "the operation was deleted");
            return true;
        }
        RecoveryOperation.Status status = found.get();
        if (status.phase() != RecoveryOperation.Phase.Pending) {
            print(
                    application,
                    (status.phase() == RecoveryOperation.Phase.Failed ? "Failed: " : "")
                            + status.reason()
                            + ": "
                            + status.message());
        }
        if (status.phase() == RecoveryOperation.Phase.Succeeded && status.recovery().isPresent()) {
            moved.add(operation);
        }
        // A drill that keeps its copy has a result before it ends.
        boolean done = status.hasEnded() || status.drill().isPresent();
        if (done) {
            outcomes.put(
                    application,
                    new Outcome(
                            application,
                            operation.name(),
                            status.drill()
                                    .map(DrillResult::passed)
                                    .orElse(status.phase() == RecoveryOperation.Phase.Succeeded),
                            State.Ended,
                            status.message(),
                            status.recovery(),
                            status.drill()));
        }
        return done;
    }

    private void fail(String application, String operation, State state, String message) {
        print(application, (state == State.Ended ? "Failed: " : "") + message);
        outcomes.put(
                application,
                new Outcome(
                        application,
                        operation,
                        false,
                        state,
                        message,
                        Optional.empty(),
                        Optional.empty()));
    }

    /**
     * Prints a line, unless it differs from the previous one only in numbers, as a countdown does.
     */
    private void print(String application, String text) {
        String shape = text.replaceAll("\\d+", "");
        if (!shape.equals(lastPrinted.put(application, shape))) {
            progress.printf(
                    Locale.ROOT, "%4d s  %s  %s%n", elapsed().toSeconds(), application, text);
            progress.flush();
        }
    }

    private static String applicationOf(RecoveryOperation operation) {
        return operation.namespace() + "/" + operation.spec().application();
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }
}
