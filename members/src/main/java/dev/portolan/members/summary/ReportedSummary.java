package dev.portolan.members.summary;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The last good summary of a member's agent, and its freshness. A summary counts only if the leader
 * has seen it arrive, because one that was already there may be of any age. So clocks need not
 * agree. No I/O. One thread at a time calls {@link #onChanged}, and one the other methods.
 */
final class ReportedSummary {
    /** The agent publishes at least every five seconds. */
    private static final Duration LATE_AFTER = Duration.ofSeconds(8);

    private final Duration timeout;
    private final SummaryReader reader = new SummaryReader(SummaryFormat.VERSIONS);

    // Written by onChanged.
    private volatile Optional<Document> head = Optional.empty();
    private volatile Optional<Map<ResourceKey, Document>> arrived = Optional.empty();
    private Optional<String> heartbeatAtStart = Optional.empty();

    private String lastHeartbeat = "";
    private Optional<MemberSummary> accepted = Optional.empty();
    private Optional<SummaryStatus> refusal = Optional.empty();
    private Instant acceptedAt;
    private String agent = "";
    private boolean followsSameAgent;

    /**
     * @param timeout the time without a good summary after which the last one is stale
     */
    ReportedSummary(Duration timeout, Instant now) {
        this.timeout = timeout;
        acceptedAt = now;
    }

    /** Notes each version of the listed ConfigMaps, of which only some are complete. */
    void onChanged(Map<ResourceKey, Document> configMaps) {
        head = Optional.ofNullable(configMaps.get(SummaryFormat.HEAD));
        String heartbeat = heartbeatOf(configMaps);
        if (heartbeatAtStart.isEmpty()) {
            heartbeatAtStart = Optional.of(heartbeat);
        } else if (!heartbeatAtStart.get().equals(heartbeat) && reader.isComplete(configMaps)) {
            arrived = Optional.of(configMaps);
        }
    }

    private static String heartbeatOf(Map<ResourceKey, Document> configMaps) {
        return configMaps
                .getOrDefault(SummaryFormat.HEAD, Document.empty())
                .text("data", "heartbeat");
    }

    /** Decodes the latest summary. Returns true if that is new and good. */
    boolean advance(Instant now) {
        Map<ResourceKey, Document> configMaps = arrived.orElse(null);
        if (configMaps == null || heartbeatOf(configMaps).equals(lastHeartbeat)) {
            return false;
        }
        lastHeartbeat = heartbeatOf(configMaps);
        try {
            accepted = Optional.of(reader.read(configMaps));
            refusal = Optional.empty();
            acceptedAt = now;
            String writer = lastHeartbeat.substring(0, lastHeartbeat.indexOf('/') + 1);
            followsSameAgent = writer.equals(agent);
            agent = writer;
        } catch (IllegalArgumentException e) {
            refusal =
                    Optional.of(
                            new SummaryStatus(
                                    e instanceof SummaryFormat.TooLargeException
                                            ? SummaryStatus.Reason.SummaryTooLarge
                                            : SummaryStatus.Reason.SummaryInvalid,
                                    "the agent's summary is refused, because "
                                            + MessageText.abbreviate(
                                                    String.valueOf(e.getMessage()))));
        }
        return refusal.isEmpty();
    }

    Optional<MemberSummary> lastGood() {
        return accepted;
    }

    /** Returns true if the timeout has passed without a good summary. */
    boolean isOverdue(Instant now) {
        return !now.isBefore(acceptedAt.plus(timeout));
    }

    boolean isLate(Instant now) {
        return !now.isBefore(acceptedAt.plus(LATE_AFTER));
    }

    /** Returns true if the last good summary was collected after the one before it was written. */
    boolean followsSameAgent() {
        return followsSameAgent;
    }

    boolean isFresh(Instant now) {
        return accepted.isPresent() && !isOverdue(now);
    }

    /** Returns the number of pods that the agent has last stated; 0 if there is no summary. */
    int statedPods() {
        return head.map(SummaryReader::statedPods).orElse(0);
    }

    SummaryStatus status(Instant now) {
        if (refusal.isPresent() && head.isPresent()) {
            return refusal.get();
        }
        if (isFresh(now)) {
            return new SummaryStatus(
                    SummaryStatus.Reason.AgentCounts, "the agent counts the nodes and pods");
        }
        if (!isOverdue(now)) {
            return SummaryStatus.UNKNOWN;
        }
        return head.isEmpty()
                ? new SummaryStatus(SummaryStatus.Reason.NoSummary, "")
                : new SummaryStatus(
                        SummaryStatus.Reason.SummaryStale,
                        "the agent has published no summary for %d s; check `kubectl -n portolan-system logs deployment/portolan-agent` in the member"
                                .formatted(timeout.toSeconds()));
    }
}
