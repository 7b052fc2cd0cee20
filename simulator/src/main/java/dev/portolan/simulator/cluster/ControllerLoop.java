package dev.portolan.simulator.cluster;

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
 * The controller manager of a simulated member cluster: runs all controllers in turn and executes their effects until the state converges. The caller supplies the time. Not thread-safe.
 */
public final class ControllerLoop {
    /**
 * A change normally converges in a few rounds. Work beyond this limit continues in the next step.
 */
    private static final int MAX_ROUNDS = 64;

    private static final Duration RETRY = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(ControllerLoop.class);

    private final String member;
    private final ResourceStore store;
    private final List<Controller> controllers;
    private final VolumeFolders folders;
    private Optional<Revision> settled = Optional.empty();
    private Optional<Instant> wakeAt = Optional.empty();
    private boolean retry;

    /**
 * @param paths the location of the volumes
 * @param outsidePrefix the first three octets of load balancer addresses
 */
    public ControllerLoop(
            MemberPlan plan,
            ResourceStore store,
            VolumePaths paths,
            String outsidePrefix,
            PodTimings timings) {
        this.member = plan.name().value();
        this.store = store;
        this.folders = new VolumeFolders(paths);
        this.controllers =
                List.of(
                        new NamespaceController(),
                        new GarbageCollector(),
                        new DeploymentController(),
                        new ReplicaSetController(),
                        new StatefulSetController(),
                        new DaemonSetController(),
                        new JobController(),
                        new VolumeController(plan.storageClasses(), paths),
                        new SnapshotController(),
                        new PodScheduler(),
                        new Kubelet(timings),
                        new ServiceController(plan.serviceNetwork(), outsidePrefix),
                        new EndpointSliceController());
    }

    /**
 * Runs the controllers until nothing is left to do at {@code now}.
 * @return the time of the next scheduled work, if any
 */
    public Optional<Instant> step(Instant now) {
        boolean due = wakeAt.isPresent() && !now.isBefore(wakeAt.get());
        if (!due && settled.equals(Optional.of(store.revision()))) {
            return wakeAt;
        }
        settled = Optional.empty();
        for (int round = 0; round < MAX_ROUNDS && settled.isEmpty(); round++) {
            round(now);
        }
        return settled.isPresent() ? wakeAt : Optional.of(now);
    }

    /**
 * Marks all running pods as restarting, as after a power loss.
 */
    public void afterPowerLoss(Instant now) {
        Kubelet.afterPowerLoss(ClusterSnapshot.of(store), now).forEach(this::write);
    }

    /**
 * Runs each controller once. Each sees the writes of the previous ones.
 */
    private void round(Instant now) {
        Revision before = store.revision();
        boolean changed = false;
        retry = false;
        wakeAt = Optional.empty();
        ClusterSnapshot snapshot = ClusterSnapshot.of(store);
        for (Controller controller : controllers) {
            if (!store.revision().equals(snapshot.revision())) {
                snapshot = ClusterSnapshot.of(store);
            }
            Step step = controller.step(snapshot, now);
            changed |= carryOut(controller, step);
            if (wakeAt.isEmpty() || step.wakeAt().map(wakeAt.get()::isAfter).orElse(false)) {
                wakeAt = step.wakeAt().or(() -> wakeAt);
            }
        }
        if (retry) {
            wakeAt = Optional.of(now.plus(RETRY));
        }
        if (!changed && store.revision().equals(before)) {
            settled = Optional.of(before);
        }
    }

    private boolean carryOut(Controller controller, Step step) {
        boolean changed = false;
        for (Effect effect : step.effects()) {
            try {
                changed |= carryOut(effect);
            } catch (IOException e) {
                log.error(
                        "event=effect_failed member={} controller={} effect={}",
                        member,
                        controller.getClass().getSimpleName(),
                        effect,
                        e);
                // Later effects depend on this one, so skip them and retry all.
                retry = true;
                return changed;
            }
        }
        return changed;
    }

    private boolean carryOut(Effect effect) throws IOException {
        switch (effect) {
            case Effect.Put put -> {
                return write(put.write());
            }
            case Effect.MakeFolder make -> folders.make(make);
            case Effect.DropFolder drop -> folders.drop(drop);
            case Effect.CutSnapshot cut -> folders.cut(cut);
            case Effect.RestoreSnapshot restore -> folders.restore(restore);
            case Effect.DropSnapshot drop -> folders.drop(drop);
        }
        return false;
    }

    /**
 * Returns true if the write succeeded. After a conflict, the next round decides from fresh state.
 */
    private boolean write(Write write) {
        try {
            return store.write(write) instanceof WriteOutcome.Written;
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.CLOSED) {
                log.error("event=write_failed member={} key={}", member, write.key(), e);
            }
            return false;
        }
    }
}
