package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.control.NodeName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Verifies that each invariant detects a violation that no other one does. */
class RaftInvariantTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    /** A history of events and the invariant that must reject it. */
    record Violation(Class<? extends RaftInvariant> expected, List<RaftTraceEvent> events) {
        Violation(Class<? extends RaftInvariant> expected, RaftTraceEvent... events) {
            this(expected, List.of(events));
        }

        @Override
        public String toString() {
            return expected.getSimpleName();
        }
    }

    static Stream<Violation> violations() {
        return Stream.of(
                new Violation(
                        RaftInvariant.ElectionSafety.class,
                        new RaftTraceEvent.BecameLeader(A, 1, logOf(entry(1, 1))),
                        new RaftTraceEvent.BecameLeader(B, 1, logOf(entry(1, 1)))),
                new Violation(
                        RaftInvariant.OneVotePerTerm.class,
                        new RaftTraceEvent.Voted(A, 1, 1, Optional.of(A)),
                        new RaftTraceEvent.Voted(A, 1, 1, Optional.of(B))),
                new Violation(
                        RaftInvariant.OneVotePerTerm.class,
                        new RaftTraceEvent.Voted(A, 1, 2, Optional.empty()),
                        new RaftTraceEvent.Voted(A, 1, 1, Optional.empty())),
                new Violation(
                        RaftInvariant.LogMatching.class,
                        new RaftTraceEvent.Appended(A, new LogPosition(1, 1), entry(2, 3)),
                        new RaftTraceEvent.Appended(B, new LogPosition(1, 2), entry(2, 3))),
                new Violation(
                        RaftInvariant.CommitStability.class,
                        new RaftTraceEvent.Committed(A, 1, entry(1, 1)),
                        new RaftTraceEvent.Committed(B, 2, entry(1, 2))),
                new Violation(
                        RaftInvariant.LeaderCompleteness.class,
                        new RaftTraceEvent.Committed(A, 1, entry(2, 1)),
                        new RaftTraceEvent.BecameLeader(B, 2, logOf(entry(1, 1)))),
                new Violation(
                        RaftInvariant.StateMachineSafety.class,
                        new RaftTraceEvent.Applied(A, 1, 7),
                        new RaftTraceEvent.Applied(B, 1, 8)),
                new Violation(
                        RaftInvariant.WriteDurability.class,
                        new RaftTraceEvent.Acknowledged(new LogPosition(1, 1)),
                        new RaftTraceEvent.Committed(B, 2, entry(1, 2))),
                new Violation(
                        RaftInvariant.WriteDurability.class,
                        new RaftTraceEvent.Acknowledged(new LogPosition(2, 1)),
                        new RaftTraceEvent.Converged(1)),
                new Violation(
                        RaftInvariant.LinearizableReads.class,
                        new RaftTraceEvent.Acknowledged(new LogPosition(2, 1)),
                        new RaftTraceEvent.ReadStarted(1),
                        new RaftTraceEvent.ReadCompleted(1, 1)),
                new Violation(
                        RaftInvariant.ExcludedNodeSilence.class,
                        new RaftTraceEvent.MessageSent(A, true, new RaftMessage.TimeoutNow(1))));
    }

    @ParameterizedTest
    @MethodSource("violations")
    void onlyExpectedInvariantDetectsViolation(Violation violation) {
        List<Class<?>> violated =
                RaftInvariant.all().stream()
                        .filter(invariant ->
                                violation.events().stream()
                                        .anyMatch(event -> invariant.check(event).isPresent()))
                        .<Class<?>>map(RaftInvariant::getClass)
                        .toList();
        assertThat(violated).containsExactly(violation.expected());
    }

    private static LogEntry entry(long index, long term) {
        return new LogEntry(new LogPosition(index, term), LogEntry.Kind.COMMAND, new byte[0]);
    }

    private static LogStorage logOf(LogEntry... entries) {
        MemoryLogStorage log = new MemoryLogStorage((before, entry) -> {});
        log.append(List.of(entries));
        return log;
    }
}
