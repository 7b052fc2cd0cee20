package dev.portolan.simulator.cluster;

import com.google.common.collect.Comparators;

import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The controller manager of a simulated member cluster: runs all controllers in turn and executes
 * their effects until the state converges. The caller supplies the time. Not thread-safe.
 */
public final class ControllerLoop {
    /**
     * A change normally converges in a few rounds. Work beyond this limit continues in the next
     * step.
     */
    private static final int MAX_ROUNDS = 64;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ControllerLoop.class);

    private final String member;
    private final ResourceStore store;
    private final List<SimulatedController> controllers;
    private final VolumeDirectories directories;
    private Optional<Revision> convergedRevision = Optional.empty();
    private Optional<Instant> requeueAt = Optional.empty();
    private boolean retryNeeded;

    /**
     * @param paths the location of the volumes
     * @param loadBalancerPrefix the first three octets of load balancer addresses
     */
    public ControllerLoop(
            SimulatedMemberSpec spec,
            ResourceStore store,
            VolumePaths paths,
            String loadBalancerPrefix) {
        this.member = spec.name().value();
        this.store = store;
        this.directories = new VolumeDirectories(paths);
        this.controllers =
                List.of(
                        new SimulatedNamespaceController(),
                        new SimulatedGarbageCollector(),
                        new DeploymentController(),
                        new ReplicaSetController(),
                        new StatefulSetController(),
                        new DaemonSetController(),
                        new JobController(),
                        new VolumeController(spec.storageClasses(), paths),
                        new VolumeSnapshotController(),
                        new PodScheduler(),
                        new SimulatedKubelet(),
                        new ServiceController(spec.serviceCidrPrefix(), loadBalancerPrefix),
                        new EndpointSliceController());
    }

    /**
     * Runs the controllers until nothing is left to do at {@code now}.
     *
     * @return the time of the next scheduled work, if any
     */
    public Optional<Instant> step(Instant now) {
        boolean due = requeueAt.isPresent() && !now.isBefore(requeueAt.get());
        if (!due && convergedRevision.equals(Optional.of(store.revision()))) {
            return requeueAt;
        }
        convergedRevision = Optional.empty();
        for (int round = 0; round < MAX_ROUNDS && convergedRevision.isEmpty(); round++) {
            runRound(now);
        }
        return convergedRevision.isPresent() ? requeueAt : Optional.of(now);
    }

    /** Marks all running pods as restarting, as after a power loss. */
    public void afterPowerLoss(Instant now) {
        var pass = new ControllerPass(ControllerSnapshot.of(store), now);
        SimulatedKubelet.afterPowerLoss(pass);
        execute(SimulatedKubelet.class, pass);
    }

    /** Runs each controller once. Each sees the writes of the previous ones. */
    private void runRound(Instant now) {
        Revision before = store.revision();
        boolean changed = false;
        retryNeeded = false;
        Instant next = Instant.MAX;
        ControllerSnapshot snapshot = ControllerSnapshot.of(store);
        for (SimulatedController controller : controllers) {
            if (!store.revision().equals(snapshot.revision())) {
                snapshot = ControllerSnapshot.of(store);
            }
            var pass = new ControllerPass(snapshot, now);
            controller.reconcileAll(pass);
            changed |= execute(controller.getClass(), pass);
            next = Comparators.min(next, pass.requeueTime());
        }
        requeueAt =
                Optional.of(retryNeeded ? now.plus(RETRY_DELAY) : next)
                        .filter(Instant.MAX::isAfter);
        if (!changed && store.revision().equals(before)) {
            convergedRevision = Optional.of(before);
        }
    }

    private boolean execute(Class<?> controller, ControllerPass pass) {
        boolean changed = false;
        for (ControllerEffect effect : pass.effects()) {
            try {
                changed |= execute(effect);
            } catch (IOException e) {
                LOG.error(
                        "event=effect-failed member={} controller={} effect={}",
                        member,
                        controller.getSimpleName(),
                        effect,
                        e);
                // Later effects depend on this one, so skip them and retry all.
                retryNeeded = true;
                return changed;
            }
        }
        return changed;
    }

    private boolean execute(ControllerEffect effect) throws IOException {
        switch (effect) {
            case ControllerEffect.StoreWrite put -> {
                return write(put.write());
            }
            case ControllerEffect.CreateVolume create -> directories.create(create);
            case ControllerEffect.DeleteVolume delete -> directories.remove(delete);
            case ControllerEffect.TakeSnapshot take -> directories.takeSnapshot(take);
            case ControllerEffect.RestoreSnapshot restore -> directories.restore(restore);
            case ControllerEffect.DeleteSnapshot delete -> directories.remove(delete);
        }
        return false;
    }

    /**
     * Returns true if the write succeeded. After a conflict, the next round decides from fresh
     * state.
     */
    private boolean write(Write write) {
        try {
            return store.write(write) instanceof WriteOutcome.Written;
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.CLOSED) {
                LOG.error("event=write-failed member={} key={}", member, write.key(), e);
            }
            return false;
        }
    }
}
