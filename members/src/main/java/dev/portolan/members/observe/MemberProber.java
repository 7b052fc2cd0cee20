package dev.portolan.members.observe;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.apply.TemplateTypes;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.Signal;
import dev.portolan.members.observe.MemberWatches.Need;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * The health loop of one member. Each probe reads the agent's Lease, which tests the API server and
 * the heartbeat in one request. While the member answers, the loop keeps discovery and the
 * observer's watches current.
 *
 * <p>Watches of the Lease and of CRDs bring the next probe forward, so a new agent or kind is
 * noticed at once. One thread calls {@link #run}.
 */
public final class MemberProber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberProber.class);
    private static final String LEASE_PATH =
            "apis/coordination.k8s.io/v1/namespaces/%s/leases/%s"
                    .formatted(AgentObjects.HEARTBEAT.namespace(), AgentObjects.HEARTBEAT.name());
    private static final Duration DISCOVERY_INTERVAL = Duration.ofSeconds(60);

    /** The longest wait between probes while the member's state is changing. */
    private static final Duration SHORT_INTERVAL = Duration.ofSeconds(2);

    /** The shortest wait between probes, however often the watches fire. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    private final MemberConnection connection;
    private final FleetBoard board;
    private final MemberObserver observer;
    private final IdentityClaims identities;
    private final MembersOptions options;
    private final InstantSource clock;
    private final Supplier<Optional<MemberCluster>> stored;
    private final MemberHealth health;
    private final HeartbeatTracker heartbeats;
    private final HealthEvents events;
    private final MemberWatches watches;
    private final Signal wake = new Signal();
    private final AtomicBoolean definitionsChanged = new AtomicBoolean();

    private Instant discoveryDue = Instant.MIN;
    private boolean identified;

    /**
     * @param stored reads the MemberCluster from the local store
     * @param recorder records events about the MemberCluster
     */
    public MemberProber(
            MemberConnection connection,
            FleetBoard board,
            MemberObserver observer,
            IdentityClaims identities,
            MembersOptions options,
            InstantSource clock,
            Supplier<Optional<MemberCluster>> stored,
            HealthEvents.Recorder recorder) {
        this.connection = connection;
        this.board = board;
        this.observer = observer;
        this.identities = identities;
        this.options = options;
        this.clock = clock;
        this.stored = stored;
        Optional<MemberCluster> before = stored.get();
        health = new MemberHealth(options, before, clock.instant());
        heartbeats =
                new HeartbeatTracker(
                        options.heartbeatTimeout(),
                        before.filter(MemberCluster::isAgentReady).isPresent(),
                        clock.instant());
        events = new HealthEvents(connection.member(), before, recorder);
        watches = new MemberWatches(connection, board.cacheUsage());
        if (before.filter(member -> member.wasEverReady() && !member.isServing()).isPresent()) {
            observer.disconnect(); // the outage began under another leader
        }
    }

    /**
 * Probes until the thread is interrupted.
 * @throws InterruptedException when the thread is interrupted; the method never returns normally
 */
    public void run() throws InterruptedException {
        while (true) {
            MemberView.Health now = probe().withAgent(heartbeats.health());
            board.update(connection.member(), view -> view.withHealth(now));
            events.probed(now);
            stored.get().ifPresent(events::stored);
            Duration interval = intervalAfter(now);
            Thread.sleep(now.justReturned() ? interval : MIN_INTERVAL);
            wake.await(now.justReturned() ? Duration.ZERO : interval.minus(MIN_INTERVAL));
        }
    }

    private Duration intervalAfter(MemberView.Health now) {
        boolean steady =
                now.contact() == Contact.ANSWERING
                        && now.acceptsWrites()
                        && observer.isCurrent()
                        && !discoveryDue.equals(Instant.MIN);
        boolean slow = steady || now.reason().equals(ProbeFailure.Reason.Throttled.name());
        return slow || options.probeInterval().compareTo(SHORT_INTERVAL) < 0
                ? options.probeInterval()
                : SHORT_INTERVAL;
    }

    private MemberView.Health probe() throws InterruptedException {
        Optional<ProbeFailure> apiFailure = askApi();
        if (Thread.interrupted()) {
            throw new InterruptedException(); // an interrupted request is not a failure of the member
        }
        Optional<ProbeFailure> failure = apiFailure.or(observer::failure);
        if (failure.isEmpty()) {
            return health.succeeded(observer.isCurrent(), clock.instant());
        }
        MemberView.Health now = health.failed(failure.get(), clock.instant());
        if (apiFailure.isPresent() && !now.ready().orElse(true)) {
            // A watch may have broken silently, so restart all of them after the next successful
            // probe.
            watches.close();
            observer.disconnect();
            heartbeats.reset();
            identified = false;
            discoveryDue = Instant.MIN;
        }
        return now;
    }

    private Optional<ProbeFailure> askApi() throws InterruptedException {
        try {
            MemberApi.Answer answer = connection.api().get(LEASE_PATH);
            boolean found = answer.isSuccess() && answer.body().kind().equals("Lease");
            boolean absent = answer.code() == 404 && answer.body().kind().equals("Status");
            if (!found && !absent) {
                return Optional.of(ProbeFailure.of(answer));
            }
            boolean agentWasReady = heartbeats.health().isReady();
            heartbeats.read(renewTime(answer.body()), clock.instant());
            discoverIfDue(!agentWasReady && heartbeats.health().isReady());
            Optional<ProbeFailure> duplicate = identified ? Optional.empty() : identify();
            identified = duplicate.isEmpty();
            if (identified) {
                startWatches();
            }
            return duplicate;
        } catch (MemberException e) {
            return Optional.of(ProbeFailure.of(e));
        }
    }

    /**
 * Checks that the endpoint is the cluster that joined, and is not already another member. Runs before the watches start, so a duplicate reports no capacity and gets no writes.
 */
    private Optional<ProbeFailure> identify() throws InterruptedException {
        Optional<String> id = ClusterIdentities.read(connection);
        String known = stored.get().map(member -> member.status().clusterId()).orElse("");
        if (!known.isEmpty() && !id.equals(Optional.of(known))) {
            return Optional.of(
                    new ProbeFailure(
                            ProbeFailure.Reason.WrongCluster,
                            "the endpoint is not the cluster that joined (the UID of kube-system differs)"));
        }
        ClusterName holder =
                id.isEmpty()
                        ? connection.member()
                        : identities.claim(connection.member(), id.get());
        return holder.equals(connection.member())
                ? Optional.empty()
                : Optional.of(
                        new ProbeFailure(
                                ProbeFailure.Reason.DuplicateCluster,
                                "this cluster is already the member "
                                        + holder
                                        + " (the same UID of kube-system)"));
    }

    private Optional<Instant> renewTime(Document lease) {
        try {
            return lease.optionalText("spec", "renewTime").map(Instant::parse);
        } catch (DateTimeParseException e) {
            LOG.debug(
                    "event=lease-unreadable member={} reason=\"{}\"",
                    connection.member(),
                    e.getMessage());
            return Optional.empty();
        }
    }

    /**
 * Repeats API discovery periodically, after a CRD change, and for a new agent. An agent is installed with CRDs, which the credentials may not be allowed to watch.
 */
    private void discoverIfDue(boolean newAgent) {
        boolean changed = definitionsChanged.getAndSet(false);
        if (changed || newAgent || !clock.instant().isBefore(discoveryDue)) {
            discoveryDue = Instant.MIN;
            observer.discover();
            if (!changed) { // discovery lags behind a new CRD, so the next probe repeats it
                discoveryDue = clock.instant().plus(DISCOVERY_INTERVAL);
            }
        }
    }

    private void startWatches() {
        observer.connect();
        watches.watch(
                ResourceType.LEASES,
                ResourceWatch.Scope.only(AgentObjects.HEARTBEAT),
                Need.OPTIONAL,
                this::leaseChanged);
        watches.watch(
                ResourceType.CONFIG_MAPS,
                ResourceWatch.Scope.only(AgentObjects.REPORT),
                Need.OPTIONAL,
                this::reportChanged);
        watches.watch(
                TemplateTypes.DEFINITIONS,
                ResourceWatch.Scope.NAMES,
                Need.OPTIONAL,
                () -> {
                    definitionsChanged.set(true);
                    wake.raise();
                });
    }

    private void leaseChanged() {
        if (!board.view(connection.member()).health().agent().isReady()
                || watches.all(ResourceType.LEASES).isEmpty()) {
            wake.raise();
        }
    }

    private synchronized void reportChanged() {
        for (Document configMap : watches.all(ResourceType.CONFIG_MAPS)) {
            AgentReportReader.Result read = AgentReportReader.read(configMap);
            events.reportRead(read.problem());
            board.update(
                    connection.member(),
                    view ->
                            view.withReport(
                                    new AgentReport(
                                            LatencyJitter.filter(
                                                    view.report().latency(),
                                                    read.report().latency()),
                                            read.report().unreachable(),
                                            read.report().agent())));
        }
    }

    /**
 * Stops the watches; no agent report reaches the status cache afterwards.
 */
    @Override
    public synchronized void close() {
        watches.close();
    }
}
