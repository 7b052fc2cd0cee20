package dev.portolan.control.raft;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A Raft safety property, checked against every event of a simulation.
 */
interface Check {
    /**
 * Returns a new instance of every invariant.
 */
    static List<Check> all() {
        return List.of(
                new OneLeaderATerm(),
                new OneBallotATerm(),
                new LogsMatch(),
                new CommittedStays(),
                new LeadersHaveWhatIsCommitted(),
                new AppliedAlike(),
                new AcknowledgedStays(),
                new ReadsAreFresh(),
                new ExcludedAreSilent());
    }

    /**
 * Records an event and returns a description of the violation it causes, if any.
 */
    Optional<String> see(Fact fact);

    private static Optional<String> complainIf(boolean wrong, Supplier<String> words) {
        return wrong ? Optional.of(words.get()) : Optional.empty();
    }

    /**
 * At most one leader is elected in a term.
 */
    final class OneLeaderATerm implements Check {
        private final Map<Long, Fact.Leads> leaders = new HashMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (!(fact instanceof Fact.Leads leads)) {
                return Optional.empty();
            }
            Fact.Leads other = leaders.putIfAbsent(leads.term(), leads);
            return complainIf(
                    other != null, () -> leads.node() + " was elected in the same term as " + other.node());
        }
    }

    /**
 * A node's term never decreases, and it votes for at most one candidate per term.
 */
    final class OneBallotATerm implements Check {
        private final Map<Long, Fact.Voted> ballots = new HashMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (!(fact instanceof Fact.Voted voted)) {
                return Optional.empty();
            }
            Fact.Voted before = ballots.put(voted.disk(), voted);
            return complainIf(
                    before != null
                            && (voted.term() < before.term()
                                    || (voted.term() == before.term()
                                            && before.vote().isPresent()
                                            && !before.vote().equals(voted.vote()))),
                    () -> voted + " after " + before);
        }
    }

    /**
 * Two logs that have an entry with the same index and term are identical up to that entry.
 */
    final class LogsMatch implements Check {
        private final Map<Position, Fact.Appended> entries = new HashMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (!(fact instanceof Fact.Appended appended)) {
                return Optional.empty();
            }
            Fact.Appended other = entries.putIfAbsent(appended.entry().position(), appended);
            return complainIf(
                    other != null
                            && (!other.before().equals(appended.before())
                                    || !Arrays.equals(
                                            other.entry().payload(), appended.entry().payload())),
                    () -> appended + " conflicts with " + other);
        }
    }

    /**
 * All nodes commit the same entry at an index, and it never changes.
 */
    final class CommittedStays implements Check {
        private final Map<Long, Entry> committed = new HashMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (!(fact instanceof Fact.Committed news)) {
                return Optional.empty();
            }
            Entry before = committed.putIfAbsent(news.entry().index(), news.entry());
            return complainIf(
                    before != null
                            && !(before.position().equals(news.entry().position())
                                    && Arrays.equals(before.payload(), news.entry().payload())),
                    () -> news + " conflicts with the committed entry " + before);
        }
    }

    /**
 * An entry committed in one term is in the log of every later leader.
 */
    final class LeadersHaveWhatIsCommitted implements Check {
        private final NavigableMap<Long, Position> newest = new TreeMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (fact instanceof Fact.Committed news) {
                newest.merge(
                        news.term(),
                        news.entry().position(),
                        (old, next) -> next.index() > old.index() ? next : old);
            } else if (fact instanceof Fact.Leads leads) {
                for (Position position : newest.headMap(leads.term()).values()) {
                    if (!has(leads.log(), position)) {
                        return Optional.of(leads.node() + " was elected without the committed entry " + position);
                    }
                }
            }
            return Optional.empty();
        }

        private static boolean has(Log log, Position position) {
            return position.index() < log.base().index()
                    || (position.index() <= log.last().index()
                            && log.term(position.index()) == position.term());
        }
    }

    /**
 * All nodes have the same state after applying the same index.
 */
    final class AppliedAlike implements Check {
        private final Map<Long, Fact.Applied> states = new HashMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (!(fact instanceof Fact.Applied applied)) {
                return Optional.empty();
            }
            Fact.Applied other = states.putIfAbsent(applied.index(), applied);
            return complainIf(
                    other != null && other.state() != applied.state(),
                    () -> applied + " diverges from " + other);
        }
    }

    /**
 * An acknowledged write is never replaced, and is part of the final state.
 */
    final class AcknowledgedStays implements Check {
        private final NavigableMap<Long, Position> acknowledged = new TreeMap<>();
        private final Map<Long, Position> committed = new HashMap<>();

        @Override
        public Optional<String> see(Fact fact) {
            if (fact instanceof Fact.Acknowledged news) {
                acknowledged.put(news.command().index(), news.command());
                return compare(news.command().index());
            }
            if (fact instanceof Fact.Committed news) {
                committed.put(news.entry().index(), news.entry().position());
                return compare(news.entry().index());
            }
            return complainIf(
                    fact instanceof Fact.Settled end
                            && !acknowledged.isEmpty()
                            && acknowledged.lastKey() > end.index(),
                    () -> acknowledged.lastEntry() + " was acknowledged, but the run ended with " + fact);
        }

        private Optional<String> compare(long index) {
            Position told = acknowledged.get(index);
            Position now = committed.get(index);
            return complainIf(
                    told != null && now != null && !told.equals(now),
                    () -> told + " was acknowledged, but " + now + " is committed");
        }
    }

    /**
 * A read reflects every entry that was acknowledged or applied before it started.
 */
    final class ReadsAreFresh implements Check {
        private final Map<Long, Long> floors = new HashMap<>();
        private long newest;

        @Override
        public Optional<String> see(Fact fact) {
            switch (fact) {
                case Fact.Acknowledged news -> newest = Math.max(newest, news.command().index());
                case Fact.Applied news -> newest = Math.max(newest, news.index());
                case Fact.ReadBegun begun -> floors.put(begun.read(), newest);
                case Fact.ReadAnswered answer -> {
                    long floor = floors.remove(answer.read());
                    return complainIf(
                            answer.index() < floor,
                            () -> answer + " is stale: index " + floor + " was visible before it started");
                }
                default -> {}
            }
            return Optional.empty();
        }
    }

    /**
 * A node sends no messages after it learns of its exclusion.
 */
    final class ExcludedAreSilent implements Check {
        @Override
        public Optional<String> see(Fact fact) {
            return complainIf(
                    fact instanceof Fact.Said said && said.isExcluded(),
                    () -> "an excluded node sent a message: " + fact);
        }
    }
}
