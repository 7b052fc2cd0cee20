package dev.portolan.members.summary;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.members.informer.MemberWatches;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The leader's source of one member's {@link MemberSummary}. That is the agent while its summaries
 * are fresh. Otherwise the leader watches the nodes and pods itself, if it has the memory; until
 * they are listed, the last summary stays. Not thread-safe.
 */
public final class SummarySource implements AutoCloseable {
    /** Up to this many pods, a list of them is quicker than the wait for the agent. */
    private static final int FEW_PODS = 2_000;

    /** Covers the 5,000 nodes that Kubernetes supports. */
    private static final int MAX_NODE_PAGES = 50;

    /**
     * The result of an update.
     *
     * @param summary empty until the first since the start is known
     * @param isLive whether it comes from the leader's own watches, and so does not lag
     * @param isLate whether it comes from an agent that has missed a heartbeat
     * @param summaries a count that rises with each summary that follows one of the same agent
     */
    public record Reading(
            Optional<MemberSummary> summary,
            boolean isLive,
            boolean isLate,
            long summaries,
            SummaryStatus status) {
        static final Reading NONE =
                new Reading(Optional.empty(), false, false, 0, SummaryStatus.UNKNOWN);
    }

    private final MemberWatches caches;
    private final FleetCacheUsage fleet;
    private final Runnable onChange;
    private final MemberWatches configMaps;
    private final Duration timeout;

    /** Written under the lock of {@link #configMaps}. */
    private volatile ReportedSummary reported;

    private boolean isStarted;
    private Optional<SummaryWatches> own = Optional.empty();
    private int reservedPods;
    private boolean needsIdentities;
    private long summaries;
    private Reading last = Reading.NONE;

    /**
     * @param caches the member's other watches, whose budget the nodes and pods share
     * @param timeout the time after which a summary is stale
     * @param onChange called when {@link #update} should run again; must not block
     */
    public SummarySource(
            MemberConnection connection,
            MemberWatches caches,
            FleetCacheUsage fleet,
            Duration timeout,
            Runnable onChange) {
        this.caches = caches;
        this.fleet = fleet;
        this.timeout = timeout;
        this.onChange = onChange;
        reported = new ReportedSummary(timeout, Instant.EPOCH);
        configMaps = new MemberWatches(connection, new FleetCacheUsage());
    }

    /** Starts to watch the agent's summary, unless that runs already. */
    public void start(Instant now) {
        if (!isStarted) {
            isStarted = true;
            synchronized (configMaps) {
                reported = new ReportedSummary(timeout, now);
            }
        }
        configMaps.watch(
                ResourceType.CONFIG_MAPS,
                SummaryFormat.SCOPE,
                MemberWatches.SyncRequirement.OPTIONAL,
                () -> {
                    noteConfigMaps();
                    onChange.run();
                });
    }

    private void noteConfigMaps() {
        synchronized (configMaps) {
            configMaps.complete(ResourceType.CONFIG_MAPS).ifPresent(reported::onChanged);
        }
    }

    /**
     * Reads the latest summary, and starts or stops the leader's own watches.
     *
     * @param wantsIdentities whether the labels and addresses of single pods are needed. That then
     *     holds for good, so that no tenant can cause one list after another
     * @param mayList whether a list of all pods may start now
     */
    public Reading update(boolean wantsIdentities, boolean mayList, Instant now) {
        needsIdentities |= wantsIdentities;
        boolean isListed = configMaps.snapshot().synced();
        noteConfigMaps(); // The end of their list may not have been announced yet.
        summaries += reported.advance(now) && reported.followsSameAgent() ? 1 : 0;

        boolean mustCount = needsIdentities || !reported.isFresh(now);
        if (!mustCount
                || own.filter(watches -> watches.keepsIdentities() != needsIdentities)
                        .isPresent()) {
            stopCounting();
        }
        boolean mayStart = mayList && isListed;
        if (mustCount && own.isEmpty() && mayStart && tryReserve(now)) {
            own =
                    Optional.of(
                            new SummaryWatches(caches.sharingBudget(), needsIdentities, onChange));
            rediscover();
        }
        Optional<MemberSummary> counted = own.flatMap(SummaryWatches::next);
        // A summary without addresses would withdraw those that policies admit.
        boolean awaitsIdentities =
                needsIdentities && last.summary().isEmpty() && (own.isPresent() || !mayStart);
        Optional<MemberSummary> fresh =
                reported.lastGood().filter(_ -> reported.isFresh(now) && !awaitsIdentities);
        last =
                new Reading(
                        counted.or(() -> fresh).or(last::summary),
                        counted.isPresent(),
                        counted.isEmpty() && reported.isLate(now),
                        summaries,
                        statusAt(now));
        return last;
    }

    private boolean tryReserve(Instant now) {
        int pods = reported.statedPods();
        boolean isReserved =
                (needsIdentities || pods <= FEW_PODS || reported.isOverdue(now))
                        && fleet.tryReservePods(pods);
        reservedPods = isReserved ? pods : 0;
        return isReserved;
    }

    private void stopCounting() {
        own.ifPresent(SummaryWatches::close);
        own = Optional.empty();
        fleet.releasePods(reservedPods);
        reservedPods = 0;
    }

    /** Follows a change of the types that the member serves. */
    public void rediscover() {
        own.ifPresent(SummaryWatches::start);
    }

    /** Returns true if an update may change something, although no watch has fired. */
    public boolean isDue(Instant now) {
        return !statusAt(now).equals(last.status())
                || (!last.isLive() && (reported.isLate(now) || (needsIdentities && own.isEmpty())));
    }

    /** Returns true if the summary is stale, and the leader does not watch the nodes either. */
    public boolean isBlind(Instant now) {
        return isStarted && own.isEmpty() && reported.isOverdue(now);
    }

    /**
     * Reads the nodes until one is Ready. Returns true if there are some, and none is.
     *
     * @throws dev.portolan.model.cluster.MemberException if the member refuses or does not answer
     */
    public static boolean lacksReadyNode(MemberConnection connection) {
        String next = "";
        for (int page = 0; page < MAX_NODE_PAGES; page++) {
            MemberApi api = connection.api();
            Document nodes =
                    api.requireSuccess("list nodes", api.get("api/v1/nodes?limit=100" + next));
            List<JsonNode> items = nodes.items("items");
            if (items.stream()
                    .anyMatch(node ->
                            node instanceof ObjectNode object
                                    && ObjectFields.isReady(Document.wrap(object)))) {
                return false;
            }
            if (nodes.text("metadata", "continue").isEmpty()) {
                return page > 0 || !items.isEmpty();
            }
            next = "&continue=" + URLEncoder.encode(nodes.text("metadata", "continue"), UTF_8);
        }
        return true;
    }

    private SummaryStatus statusAt(Instant now) {
        SummaryStatus verdict = reported.status(now);
        return switch (verdict.reason()) {
            case Unknown, NoSummary, LeaderCounts, AddressesUnknown -> verdict;
            case AgentCounts ->
                    needsIdentities ? SummaryStatus.forAddresses(own.isPresent()) : verdict;
            case SummaryStale, SummaryInvalid, SummaryTooLarge ->
                    new SummaryStatus(
                            verdict.reason(),
                            verdict.message()
                                    + (own.isPresent()
                                            ? "; the leader watches the nodes and pods itself"
                                            : "; the last known counts stay"));
        };
    }

    /** Returns the failure of the leader's own lists, if any. */
    public Optional<ProbeFailure> listFailure() {
        return own.flatMap(watches -> watches.watches().listFailure());
    }

    public boolean hasOverflowed() {
        return own.filter(watches -> watches.watches().hasOverflowed()).isPresent();
    }

    /** Stops all watches, and forgets the summary; {@link #start} may follow. */
    @Override
    public void close() {
        stopCounting();
        configMaps.close();
        isStarted = false;
        last = Reading.NONE;
    }
}
