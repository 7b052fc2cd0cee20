package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.control.NodeName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Verifies that each invariant detects a violation that no other one does.
 */
class CheckTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    /**
 * A history of events and the invariant that must reject it.
 */
    record Broken(Class<? extends Check> by, List<Fact> facts) {
        Broken(Class<? extends Check> by, Fact... facts) {
            this(by, List.of(facts));
        }

        @Override
        public String toString() {
            return by.getSimpleName();
        }
    }

    static Stream<Broken> stories() {
        return Stream.of(
                new Broken(
                        Check.OneLeaderATerm.class,
                        new Fact.Leads(A, 1, logOf(entry(1, 1))),
                        new Fact.Leads(B, 1, logOf(entry(1, 1)))),
                new Broken(
                        Check.OneBallotATerm.class,
                        new Fact.Voted(A, 1, 1, Optional.of(A)),
                        new Fact.Voted(A, 1, 1, Optional.of(B))),
                new Broken(
                        Check.OneBallotATerm.class,
                        new Fact.Voted(A, 1, 2, Optional.empty()),
                        new Fact.Voted(A, 1, 1, Optional.empty())),
                new Broken(
                        Check.LogsMatch.class,
                        new Fact.Appended(A, new Position(1, 1), entry(2, 3)),
                        new Fact.Appended(B, new Position(1, 2), entry(2, 3))),
                new Broken(
                        Check.CommittedStays.class,
                        new Fact.Committed(A, 1, entry(1, 1)),
                        new Fact.Committed(B, 2, entry(1, 2))),
                new Broken(
                        Check.LeadersHaveWhatIsCommitted.class,
                        new Fact.Committed(A, 1, entry(2, 1)),
                        new Fact.Leads(B, 2, logOf(entry(1, 1)))),
                new Broken(
                        Check.AppliedAlike.class,
                        new Fact.Applied(A, 1, 7),
                        new Fact.Applied(B, 1, 8)),
                new Broken(
                        Check.AcknowledgedStays.class,
                        new Fact.Acknowledged(new Position(1, 1)),
                        new Fact.Committed(B, 2, entry(1, 2))),
                new Broken(
                        Check.AcknowledgedStays.class,
                        new Fact.Acknowledged(new Position(2, 1)),
                        new Fact.Settled(1)),
                new Broken(
                        Check.ReadsAreFresh.class,
                        new Fact.Acknowledged(new Position(2, 1)),
                        new Fact.ReadBegun(1),
                        new Fact.ReadAnswered(1, 1)),
                new Broken(
                        Check.ExcludedAreSilent.class,
                        new Fact.Said(A, true, new Message.TakeOver(1))));
    }

    @ParameterizedTest
    @MethodSource("stories")
    void findsWhatNoOtherDoes(Broken story) {
        List<Class<?>> complaining =
                Check.all().stream()
                        .filter(check ->
                                story.facts().stream()
                                        .anyMatch(fact -> check.see(fact).isPresent()))
                        .<Class<?>>map(Check::getClass)
                        .toList();
        assertThat(complaining).containsExactly(story.by());
    }

    private static Entry entry(long index, long term) {
        return new Entry(new Position(index, term), Entry.Kind.COMMAND, new byte[0]);
    }

    private static Log logOf(Entry... entries) {
        MemoryLog log = new MemoryLog((before, entry) -> {});
        log.append(List.of(entries));
        return log;
    }
}
