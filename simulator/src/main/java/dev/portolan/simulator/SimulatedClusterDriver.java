package dev.portolan.simulator;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.simulator.cluster.ControllerLoop;
import dev.portolan.simulator.cluster.JournalingPod;
import dev.portolan.simulator.cluster.PauseLock;
import dev.portolan.simulator.journal.PodJournals;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs the controllers of a simulated member cluster in real time. One virtual thread wakes on
 * store changes, on requeue times, and on a periodic tick.
 */
final class SimulatedClusterDriver implements AutoCloseable {
    static final long TICK_MILLIS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(SimulatedClusterDriver.class);

    /** The types that the agents update several times a second. */
    private static final Set<ResourceType> AGENT_TYPES =
            Set.of(ResourceType.LEASES, ResourceType.CONFIG_MAPS, ResourceType.VOLUME_GROUPS);

    private final ClusterName member;
    private final ResourceStore store;
    private final ControllerLoop controllers;
    private final PodJournals journals;
    private final PauseLock pauseLock;
    private final InstantSource clock;
    private final List<Runnable> tickListeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean changed = new AtomicBoolean(true);
    private Instant controllersDue = Instant.MAX; // driver thread only
    private Instant nextTick = Instant.EPOCH; // driver thread only
    private Duration sleepTime = Duration.ZERO; // driver thread only
    private volatile ResourceStore.@Nullable Subscription watch;
    private volatile @Nullable Thread thread;
    private volatile boolean runsControllers = true;

    SimulatedClusterDriver(
            ClusterName member,
            ResourceStore store,
            ControllerLoop controllers,
            PodJournals journals,
            PauseLock pauseLock,
            InstantSource clock) {
        this.member = member;
        this.store = store;
        this.controllers = controllers;
        this.journals = journals;
        this.pauseLock = pauseLock;
        this.clock = clock;
    }

    void onTick(Runnable listener) {
        tickListeners.add(listener);
    }

    void setControllersRunning(boolean running) {
        runsControllers = running;
    }

    void start() {
        startWatch();
        thread = Thread.ofVirtual().name("member " + member).start(this::run);
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
        if (thread != null) {
            thread.interrupt();
        }
    }

    private void run() {
        try {
            while (true) {
                pauseLock.runStep(this::step);
                LockSupport.parkNanos(this, sleepTime.toNanos());
            }
        } catch (InterruptedException e) {
            LOG.debug("event=member-driver-ended member={}", member);
        }
    }

    /**
     * Runs the controllers, starts or stops journal writers, and calls the tick listeners if due.
     */
    private void step() {
        Instant now = clock.instant();
        Instant next = now.plusMillis(TICK_MILLIS);
        try {
            if (runsControllers && (changed.getAndSet(false) || !now.isBefore(controllersDue))) {
                controllersDue = controllers.step(now).orElse(Instant.MAX);
                journals.syncPods(JournalingPod.listFrom(store));
            }
            if (runsControllers && controllersDue.isBefore(next)) {
                next = controllersDue;
            }
            if (!now.isBefore(nextTick)) {
                nextTick = now.plusMillis(TICK_MILLIS);
                tickListeners.forEach(Runnable::run);
            }
        } catch (RuntimeException e) {
            // An invalid object must not stop the driver. The next change or tick retries.
            LOG.error("event=member-step-failed member={}", member, e);
            changed.set(true);
        }
        sleepTime = Duration.between(now, next);
    }

    private void startWatch() {
        watch =
                store.watch(
                        List.of(),
                        Namespace.NONE,
                        store.revision(),
                        new WatchListener() {
                            @Override
                            public void onEvents(List<WatchEvent> events) {
                                if (!events.stream()
                                        .allMatch(SimulatedClusterDriver::isAgentUpdate)) {
                                    wake();
                                }
                            }

                            @Override
                            public void onClosed(StoreException reason) {
                                // Missed events are harmless, because every step lists all objects.
                                if (reason.reason() == StoreException.Reason.EXPIRED) {
                                    startWatch();
                                    wake();
                                }
                            }
                        });
    }

    /** Returns true for an update that changes no field that a controller reads. */
    private static boolean isAgentUpdate(WatchEvent event) {
        Document object = event.object().content();
        return event.type() == WatchEvent.Type.MODIFIED
                && AGENT_TYPES.contains(event.object().key().type())
                && !object.has("metadata", "deletionTimestamp")
                && event.previous()
                        .map(StoredObject::content)
                        .filter(before ->
                                before.at("metadata", "ownerReferences")
                                        .equals(object.at("metadata", "ownerReferences")))
                        .filter(before ->
                                before.at("spec", "claims").equals(object.at("spec", "claims")))
                        .isPresent();
    }

    private void wake() {
        changed.set(true);
        LockSupport.unpark(thread);
    }
}
