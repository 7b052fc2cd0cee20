package dev.portolan.control.placement;

import dev.portolan.control.placement.RebalanceSteps.Next;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.rebalance.Move;
import dev.portolan.model.rebalance.Rebalance;
import dev.portolan.model.rebalance.RebalanceAdvice;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The controller for {@link Rebalance} objects. On the leader, it polls them once per second and commits the next wave of moves. Like any scheduling decision, a move is checked against capacity at commit, recorded as an event, and added to the placement's history.
 */
public final class RebalanceDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RebalanceDriver.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    private final ResourceStore store;
    private final PlanCommitter committer;
    private final Leadership leadership;
    private final EventSink events;
    private final RebalanceAdvice advice;
    private final InstantSource clock;
    private final SetAsideEvents setAside;
    private final Thread thread;

    private RebalanceDriver(
            ResourceStore store,
            PlanCommitter committer,
            Leadership leadership,
            EventSink events,
            RebalanceAdvice advice,
            InstantSource clock) {
        this.store = store;
        this.committer = committer;
        this.leadership = leadership;
        this.events = events;
        this.setAside =
                new SetAsideEvents(
                        events,
                        (key, cause) -> LOG.warn("event=set_aside object=\"{}\"", key, cause));
        this.advice = advice;
        this.clock = clock;
        this.thread = Thread.ofVirtual().name("rebalance").unstarted(this::run);
    }

    public static RebalanceDriver start(
            ResourceStore store,
            PlanCommitter committer,
            Leadership leadership,
            EventSink events,
            RebalanceAdvice advice,
            InstantSource clock) {
        RebalanceDriver driver =
                new RebalanceDriver(store, committer, leadership, events, advice, clock);
        driver.thread.start();
        return driver;
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            if (!thread.join(CLOSE_PATIENCE)) {
                LOG.warn("event=rebalance_lingers");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(PAUSE);
                try {
                    leadership.leading().ifPresent(this::look);
                } catch (StoreException e) {
                    LOG.info("event=rebalance_later message=\"{}\"", e.getMessage());
                } catch (RuntimeException e) {
                    LOG.error("event=rebalance_failed", e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(Term term) {
        for (StoredObject object :
                store.list(ResourceType.REBALANCES, Namespace.NONE, ReadLevel.LOCAL).items()) {
            try {
                advance(object, term);
            } catch (StoreException e) {
                throw e;
            } catch (RuntimeException e) {
                setAside.report(object, e);
            }
        }
    }

    private void advance(StoredObject object, Term term) {
        Instant now = clock.instant();
        Optional<Next> next =
                RebalanceSteps.of(
                        Rebalance.read(object.content()), this::placement, advice::propose, now);
        if (next.isPresent() && isWritten(object, next.get().status())) {
            LOG.info(
                    "event=rebalance name={} phase={} wave={} message=\"{}\"",
                    object.key().name(),
                    next.get().status().phase(),
                    next.get().status().waves(),
                    next.get().status().message());
            move(next.get().moves(), object.key().name(), term, now);
        }
    }

    private Optional<Placement> placement(String name) {
        int slash = name.indexOf('/');
        ResourceKey key =
                new ResourceKey(
                        ResourceType.PLACEMENTS,
                        Namespace.of(name.substring(0, slash)),
                        name.substring(slash + 1));
        return store.get(key, ReadLevel.LOCAL).map(object -> Placement.read(object.content()));
    }

    private boolean isWritten(StoredObject object, Rebalance.Status status) {
        return store.write(
                        Write.update(
                                object.key(),
                                object.content()
                                        .edit(root -> root.set("status", Json.tree(status))),
                                object.revision()))
                instanceof WriteOutcome.Written;
    }

    private void move(List<Move> moves, String by, Term term, Instant now) {
        Map<ResourceKey, List<Move>> byPlacement = new LinkedHashMap<>();
        moves.forEach(move ->
                byPlacement
                        .computeIfAbsent(Placement.key(move.workload()), key -> new ArrayList<>())
                        .add(move));
        byPlacement.forEach((key, its) ->
                store.get(key, ReadLevel.LOCAL)
                        .ifPresent(stored -> move(stored, its, by, term, now)));
    }

    private void move(StoredObject stored, List<Move> moves, String by, Term term, Instant now) {
        Placement placement = Placement.read(stored.content());
        Map<ClusterName, Integer> shares = new TreeMap<>();
        placement.spec().clusters().forEach(s -> shares.put(s.cluster(), s.replicas()));
        StringBuilder reason = new StringBuilder("rebalance ").append(by).append(":");
        for (Move move : moves) {
            move.from().ifPresent(from -> shares.merge(from, -move.replicas(), Integer::sum));
            shares.merge(move.to(), move.replicas(), Integer::sum);
            reason.append(' ').append(move.replicas());
            move.from().ifPresent(from -> reason.append(" from ").append(from));
            reason.append(" to ").append(move.to()).append(',');
        }
        reason.setLength(reason.length() - 1);
        if (shares.values().stream().anyMatch(replicas -> replicas < 0)) {
            return; // The placement changed after the moves were proposed.
        }
        List<ClusterReplicas> clusters =
                shares.entrySet().stream()
                        .filter(entry -> entry.getValue() > 0)
                        .map(entry -> new ClusterReplicas(entry.getKey(), entry.getValue()))
                        .toList();
        template(placement)
                .ifPresent(template -> {
                    PlanCommitter.Outcome outcome =
                            committer.commit(
                                    new PlanCommitter.Commit(
                                            stored.key(),
                                            PlacementWriter.moved(
                                                            stored,
                                                            clusters,
                                                            reason.toString(),
                                                            now)
                                                    .content(),
                                            Optional.of(stored.revision()),
                                            template.key(),
                                            template.revision(),
                                            term));
                    LOG.info(
                            "event=moved placement={} reason=\"{}\" outcome={}",
                            stored.key(),
                            reason,
                            outcome);
                    if (outcome instanceof PlanCommitter.Committed) {
                        events.record(
                                template, EventSink.Severity.Normal, "Moved", reason.toString());
                    }
                });
    }

    private Optional<StoredObject> template(Placement placement) {
        return store.types().stream()
                .flatMap(type ->
                        store
                                .get(
                                        new ResourceKey(
                                                type,
                                                placement.namespace(),
                                                placement.spec().workload().name()),
                                        ReadLevel.LOCAL)
                                .stream())
                .filter(object ->
                        object.content().kind().equals(placement.spec().workload().kind())
                                && object.content()
                                        .apiVersion()
                                        .equals(placement.spec().workload().apiVersion()))
                .findFirst();
    }
}
