package dev.portolan.model.outcome;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes the {@link Outcome} of each test method when it ends. A failure or a skip of a class, as
 * in {@code @BeforeAll} or {@code @AfterAll}, counts for each of its methods. Thread-safe, but
 * assumes that a JVM runs one class at a time.
 */
public final class OutcomeRecorder implements TestExecutionListener {
    private static final AtomicReference<String> MISSING_INPUT = new AtomicReference<>("");

    private final Optional<OutcomeFiles> files;
    private final Map<MethodSource, Outcome> outcomes = new HashMap<>();
    private TestPlan plan;
    private long lastWriteNanos;

    public OutcomeRecorder() {
        this(OutcomeFiles.configured());
    }

    OutcomeRecorder(Optional<OutcomeFiles> files) {
        this.files = files;
    }

    /**
     * Marks the rest of the running class as incomplete: it may pass, but with fewer cases than it
     * has. The summary prints the reason, and a resumed run repeats these methods.
     */
    public static void reportMissingInput(String reason) {
        MISSING_INPUT.set(reason);
    }

    @Override
    public synchronized void testPlanExecutionStarted(TestPlan started) {
        plan = started;
        lastWriteNanos = System.nanoTime();
    }

    @Override
    public synchronized void executionSkipped(TestIdentifier test, String reason) {
        record(test, Outcome.skipped(reason));
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        record(
                test,
                switch (result.getStatus()) {
                    case SUCCESSFUL -> test.isTest() ? Outcome.PASSED : Outcome.NONE;
                    case FAILED -> Outcome.FAILED;
                    case ABORTED ->
                            Outcome.skipped(
                                    result.getThrowable()
                                            .map(Throwable::getMessage)
                                            .orElse("no reason given")
                                            .replace("Assumption failed: ", ""));
                });
    }

    private void record(TestIdentifier test, Outcome outcome) {
        Optional<TestIdentifier> method = enclosingMethod(test);
        if (method.isPresent()) {
            outcomes.merge(sourceOf(method.get()), outcome, Outcome::plus);
            if (method.get().equals(test)) {
                write(sourceOf(test), Outcome.NONE);
            }
        } else if (!outcome.equals(Outcome.NONE)) {
            methodsBelow(test).forEach(source -> write(source, outcome));
        }
        if (isClass(test) && plan.getParent(test).filter(OutcomeRecorder::isClass).isEmpty()) {
            MISSING_INPUT.set("");
        }
    }

    private void write(MethodSource method, Outcome added) {
        long now = System.nanoTime();
        long millis = TimeUnit.NANOSECONDS.toMillis(now - lastWriteNanos);
        lastWriteNanos = now;
        Outcome total =
                outcomes.merge(
                        method,
                        added.plus(new Outcome(0, 0, 0, millis, MISSING_INPUT.get())),
                        Outcome::plus);
        files.ifPresent(directory -> directory.put(method, total));
    }

    /** Returns the test itself, or the parameterized test or factory that created it. */
    private Optional<TestIdentifier> enclosingMethod(TestIdentifier test) {
        return plan.getParent(test)
                .flatMap(this::enclosingMethod)
                .or(() -> Optional.of(test).filter(OutcomeRecorder::isMethod));
    }

    private List<MethodSource> methodsBelow(TestIdentifier container) {
        return plan.getDescendants(container).stream()
                .flatMap(test -> enclosingMethod(test).stream())
                .map(OutcomeRecorder::sourceOf)
                .distinct()
                .toList();
    }

    private static boolean isClass(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource;
    }

    private static boolean isMethod(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource;
    }

    private static MethodSource sourceOf(TestIdentifier method) {
        return (MethodSource) method.getSource().orElseThrow();
    }
}
