package dev.portolan.control.raft;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A Raft safety property, checked against every event of a simulation. */
interface RaftInvariant {
    /** Returns a new instance of every invariant. */
    static List<RaftInvariant> all() {
        return List.of(
                new ElectionSafety(),
                new OneVotePerTerm(),
                new LogMatching(),
                new CommitStability(),
                new LeaderCompleteness(),
                new StateMachineSafety(),
                new WriteDurability(),
                new LinearizableReads(),
                new ExcludedNodeSilence());
    }

    /** Records an event and returns a description of the violation it causes, if any. */
    Optional<String> check(RaftTraceEvent event);

    private static Optional<String> violationIf(boolean violated, Supplier<String> message) {
        return violated ? Optional.of(message.get()) : Optional.empty();
    }

    /** At most one leader is elected in a term. */
    final class ElectionSafety implements RaftInvariant {
        private final Map<Long, RaftTraceEvent.BecameLeader> leaders = new HashMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (!(event instanceof RaftTraceEvent.BecameLeader elected)) {
                return Optional.empty();
            }
            RaftTraceEvent.BecameLeader other = leaders.putIfAbsent(elected.term(), elected);
            return violationIf(
                    other != null,
                    () -> elected.node() + " was elected in the same term as " + other.node());
        }
    }

    /** A node's term never decreases, and it votes for at most one candidate per term. */
    final class OneVotePerTerm implements RaftInvariant {
        private final Map<Long, RaftTraceEvent.Voted> lastVoteByDisk = new HashMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (!(event instanceof RaftTraceEvent.Voted voted)) {
                return Optional.empty();
            }
            RaftTraceEvent.Voted previous = lastVoteByDisk.put(voted.diskId(), voted);
            return violationIf(
                    previous != null
                            && (voted.term() < previous.term()
                                    || (voted.term() == previous.term()
                                            && previous.vote().isPresent()
                                            && !previous.vote().equals(voted.vote()))),
                    () -> voted + " after " + previous);
        }
    }

    /** Two logs that have an entry with the same index and term are identical up to that entry. */
    final class LogMatching implements RaftInvariant {
        private final Map<LogPosition, RaftTraceEvent.Appended> entries = new HashMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (!(event instanceof RaftTraceEvent.Appended appended)) {
                return Optional.empty();
            }
            RaftTraceEvent.Appended other =
                    entries.putIfAbsent(appended.entry().position(), appended);
            return violationIf(
                    other != null
                            && (!other.previous().equals(appended.previous())
                                    || !Arrays.equals(
                                            other.entry().payload(), appended.entry().payload())),
                    () -> appended + " conflicts with " + other);
        }
    }

    /** All nodes commit the same entry at an index, and it never changes. */
    final class CommitStability implements RaftInvariant {
        private final Map<Long, LogEntry> committed = new HashMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (!(event instanceof RaftTraceEvent.Committed observed)) {
                return Optional.empty();
            }
            LogEntry previous = committed.putIfAbsent(observed.entry().index(), observed.entry());
            return violationIf(
                    previous != null
                            && !(previous.position().equals(observed.entry().position())
                                    && Arrays.equals(
                                            previous.payload(), observed.entry().payload())),
                    () -> observed + " conflicts with the committed entry " + previous);
        }
    }

    /** An entry committed in one term is in the log of every later leader. */
    final class LeaderCompleteness implements RaftInvariant {
        private final NavigableMap<Long, LogPosition> lastCommittedByTerm = new TreeMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (event instanceof RaftTraceEvent.Committed observed) {
                lastCommittedByTerm.merge(
                        observed.term(),
                        observed.entry().position(),
                        (old, next) -> next.index() > old.index() ? next : old);
            } else if (event instanceof RaftTraceEvent.BecameLeader elected) {
                for (LogPosition position : lastCommittedByTerm.headMap(elected.term()).values()) {
                    if (!contains(elected.log(), position)) {
                        return Optional.of(
                                elected.node()
                                        + " was elected without the committed entry "
                                        + position);
                    }
                }
            }
            return Optional.empty();
        }

        private static boolean contains(LogStorage log, LogPosition position) {
            return position.index() < log.base().index()
                    || (position.index() <= log.last().index()
                            && log.term(position.index()) == position.term());
        }
    }

    /** All nodes have the same state after applying the same index. */
    final class StateMachineSafety implements RaftInvariant {
        private final Map<Long, RaftTraceEvent.Applied> states = new HashMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (!(event instanceof RaftTraceEvent.Applied applied)) {
                return Optional.empty();
            }
            RaftTraceEvent.Applied other = states.putIfAbsent(applied.index(), applied);
            return violationIf(
                    other != null && other.stateHash() != applied.stateHash(),
                    () -> applied + " diverges from " + other);
        }
    }

    /** An acknowledged write is never replaced, and is part of the final state. */
    final class WriteDurability implements RaftInvariant {
        private final NavigableMap<Long, LogPosition> acknowledged = new TreeMap<>();
        private final Map<Long, LogPosition> committed = new HashMap<>();

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            if (event instanceof RaftTraceEvent.Acknowledged observed) {
                acknowledged.put(observed.command().index(), observed.command());
                return compare(observed.command().index());
            }
            if (event instanceof RaftTraceEvent.Committed observed) {
                committed.put(observed.entry().index(), observed.entry().position());
                return compare(observed.entry().index());
            }
            return violationIf(
                    event instanceof RaftTraceEvent.Converged end
                            && !acknowledged.isEmpty()
                            && acknowledged.lastKey() > end.index(),
                    () ->
                            acknowledged.lastEntry()
                                    + " was acknowledged, but the run ended with "
                                    + event);
        }

        private Optional<String> compare(long index) {
            LogPosition acknowledgedEntry = acknowledged.get(index);
            LogPosition committedEntry = committed.get(index);
            return violationIf(
                    acknowledgedEntry != null
                            && committedEntry != null
                            && !acknowledgedEntry.equals(committedEntry),
                    () ->
                            acknowledgedEntry
                                    + " was acknowledged, but "
                                    + committedEntry
                                    + " is committed");
        }
    }

    /** A read reflects every entry that was acknowledged or applied before it started. */
    final class LinearizableReads implements RaftInvariant {
        private final Map<Long, Long> minIndexByRead = new HashMap<>();
        private long highestVisibleIndex;

        @Override
        public Optional<String> check(RaftTraceEvent event) {
            switch (event) {
                case RaftTraceEvent.Acknowledged observed ->
                        highestVisibleIndex =
                                Math.max(highestVisibleIndex, observed.command().index());
                case RaftTraceEvent.Applied observed ->
                        highestVisibleIndex = Math.max(highestVisibleIndex, observed.index());
                case RaftTraceEvent.ReadStarted started ->
                        minIndexByRead.put(started.readId(), highestVisibleIndex);
                case RaftTraceEvent.ReadCompleted response -> {
                    long minIndex = minIndexByRead.remove(response.readId());
                    return violationIf(
                            response.index() < minIndex,
                            () ->
                                    response
                                            + " is stale: index "
                                            + minIndex
                                            + " was visible before it started");
                }
                default -> {}
            }
            return Optional.empty();
        }
    }

    /**
     * A node sends no messages after it learns that it is excluded from the cluster, because it was
     * removed or lost its disk.
     */
    final class ExcludedNodeSilence implements RaftInvariant {
        @Override
        public Optional<String> check(RaftTraceEvent event) {
            return violationIf(
                    event instanceof RaftTraceEvent.MessageSent sent && sent.isExcluded(),
                    () -> "an excluded node sent a message: " + event);
        }
    }
}
