package dev.portolan.replication.view;

import com.google.common.base.Ticker;
import com.google.common.collect.Sets;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads a volume group's VolumeGroup objects from the members, in parallel.
 *
 * <p>A primary may depend on the control cluster's vote for its lease, above all when a replica has
 * just died. While it asks for votes, the other members therefore get only a tenth of the timeout.
 * A slower request continues in the background, and the member's previous response stands in for it
 * until the request ends or times out.
 *
 * <p>A member that has answered late gets twice that time for the next request, of which only the
 * primary holds a round up for more than the timeout. One that does not answer gets no more than
 * the timeout. Thread-safe for different groups.
 */
final class VolumeGroupFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeGroupFetcher.class);

    /** The time for which a member's answer that it has no object is remembered. */
    private static final Duration ABSENCE_TTL = Duration.ofSeconds(30);

    private final MemberPort members;
    private final ExecutorService executor;
    private final Ticker ticker;
    private final long timeoutNanos;
    private final Map<GroupName, Round> previousRounds = new ConcurrentHashMap<>();
    private final Map<GroupName, Absence> absences = new ConcurrentHashMap<>();

    /** The time that the last answer took, if that was more than half of the timeout. */
    private final Map<ClusterName, Long> slowAnswerNanos = new ConcurrentHashMap<>();

    private volatile long lastEvictionNanos;

    /**
     * The members' responses.
     *
     * @param reachable the members that responded, with or without an object
     */
    record Responses(Set<ClusterName> reachable, Map<ClusterName, VolumeGroup> volumeGroups) {}

    /** The members that have answered without an object since a moment. */
    private record Absence(Set<ClusterName> members, long sinceNanos) {}

    private record Request(Future<Optional<VolumeGroup>> response, long deadlineNanos) {}

    private record Round(
            Responses responses, Map<ClusterName, Request> unfinished, long endNanos) {}

    VolumeGroupFetcher(
            MemberPort members, ExecutorService executor, Ticker ticker, Duration timeout) {
        this.members = members;
        this.executor = executor;
        this.ticker = ticker;
        lastEvictionNanos = ticker.read();
        timeoutNanos = timeout.toNanos();
    }

    /**
     * Returns the members whose last answer, within {@link #ABSENCE_TTL}, was that they have no
     * object.
     */
    Set<ClusterName> recentlyWithoutObject(GroupName group) {
        return Optional.ofNullable(absences.get(group)).map(Absence::members).orElse(Set.of());
    }

    Responses fetch(GroupName group, List<ClusterName> queried, Optional<ClusterName> primary)
            throws InterruptedException {
        long startNanos = ticker.read();
        evictOldRounds(startNanos);
        Optional<Round> previous = Optional.ofNullable(previousRounds.remove(group));
        Map<ClusterName, Request> requests = new HashMap<>();
        previous.ifPresent(round -> requests.putAll(round.unfinished()));
        requests.forEach((member, request) -> {
            if (!queried.contains(member)) {
                request.response().cancel(true);
            }
        });
        for (ClusterName member : queried) {
            requests.computeIfAbsent(member, _ -> send(member, group, startNanos));
        }
        var responses = new Responses(new HashSet<>(), new HashMap<>());
        Map<ClusterName, Request> unfinished = new HashMap<>();
        boolean voteRequested = false;
        long maxWaitNanos = timeoutNanos;
        for (ClusterName member :
                queried.stream()
                        .sorted(Comparator.comparing(name -> !primary.equals(Optional.of(name))))
                        .toList()) {
            Request request = Objects.requireNonNull(requests.get(member));
            long deadline = request.deadlineNanos();
            long patience =
                    primary.equals(Optional.of(member))
                            ? deadline - startNanos
                            : Math.min(deadline - startNanos, maxWaitNanos);
            if (await(group, member, request, startNanos + patience, responses)) {
                VolumeGroup object = responses.volumeGroups().get(member);
                if (primary.equals(Optional.of(member))
                        && object != null
                        && object.status().lease().request() != 0) {
                    voteRequested = true;
                    // In a first round nothing stands in for a slow member, so it gets longer
                    // unless a vote waits.
                    boolean mayWait =
                            previous.isEmpty()
                                    && object.status().lease().request() == object.spec().renewed();
                    maxWaitNanos = timeoutNanos / (mayWait ? 3 : 10);
                }
            } else if (deadline - ticker.read() > 0) {
                unfinished.put(member, request);
                previous.ifPresent(round -> copy(member, round.responses(), responses));
            } else {
                // The request goes on until its connection ends it, and may show that the member is
                // only slow.
                LOG.debug("event=member-slow member={} group={}", member, group);
            }
        }
        Absence known = absences.getOrDefault(group, new Absence(Set.of(), startNanos));
        Set<ClusterName> absent = new HashSet<>(known.members());
        queried.forEach(absent::remove);
        absent.addAll(Sets.difference(responses.reachable(), responses.volumeGroups().keySet()));
        absences.put(group, new Absence(absent, known.sinceNanos()));
        if (voteRequested || queried.stream().anyMatch(slowAnswerNanos::containsKey)) {
            previousRounds.put(group, new Round(responses, unfinished, ticker.read()));
        }
        return responses;
    }

    private Request send(ClusterName member, GroupName group, long startNanos) {
        long allowedNanos = Math.max(timeoutNanos, 2 * slowAnswerNanos.getOrDefault(member, 0L));
        return new Request(
                executor.submit(() -> get(member, group).map(object -> read(group, object))),
                startNanos + allowedNanos);
    }

    private Optional<Document> get(ClusterName member, GroupName group) {
        long startNanos = ticker.read();
        long takenNanos = 0;
        try {
            Optional<Document> object =
                    members.get(member, ApplicationViewReader.volumeGroupKey(group));
            takenNanos = ticker.read() - startNanos;
            return object;
        } finally {
            if (2 * takenNanos > timeoutNanos) {
                slowAnswerNanos.put(member, takenNanos);
            } else {
                slowAnswerNanos.remove(member);
            }
        }
    }

    /**
     * Rejects the object of another group with the same object name, so that it is never
     * overwritten or deleted.
     */
    static VolumeGroup read(GroupName group, Document object) {
        VolumeGroup found = VolumeGroup.read(object);
        if (!found.spec().group().equals(group.toString())) {
            throw new DocumentException(
                    "spec.group", "the object belongs to " + found.spec().group());
        }
        return found;
    }

    /**
     * Adds a member's response, and returns false if the request is still running at the deadline.
     */
    private boolean await(
            GroupName group,
            ClusterName member,
            Request request,
            long deadlineNanos,
            Responses responses)
            throws InterruptedException {
        try {
            request.response()
                    .get(deadlineNanos - ticker.read(), TimeUnit.NANOSECONDS)
                    .ifPresent(object -> responses.volumeGroups().put(member, object));
            responses.reachable().add(member);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof DocumentException invalid) {
                LOG.warn(
                        "event=volume-group-invalid member={} group={} reason=\"{}\"",
                        member,
                        group,
                        invalid.getMessage());
            } else if (!(e.getCause() instanceof MemberException)) {
                LOG.warn("event=volume-group-read-failed member={} group={}", member, group, e);
            }
        }
        return true;
    }

    private static void copy(ClusterName member, Responses from, Responses to) {
        if (from.reachable().contains(member)) {
            to.reachable().add(member);
        }
        VolumeGroup object = from.volumeGroups().get(member);
        if (object != null) {
            to.volumeGroups().put(member, object);
        }
    }

    /** Forgets deleted groups, expired absences, and responses from before a loss of leadership. */
    private void evictOldRounds(long nowNanos) {
        if (nowNanos - lastEvictionNanos > timeoutNanos) {
            lastEvictionNanos = nowNanos;
            previousRounds.values().removeIf(round -> nowNanos - round.endNanos() > timeoutNanos);
            absences.values()
                    .removeIf(absence -> nowNanos - absence.sinceNanos() > ABSENCE_TTL.toNanos());
        }
    }
}
