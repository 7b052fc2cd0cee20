package dev.portolan.replication.node;

import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.PodFence;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Freezes pods for snapshots. A pod that uses several volume groups stays frozen until the last of
 * their snapshots has ended, and for as long as the {@link Watchdog} pauses it. Thread-safe.
 */
final class CgroupFreezer {
    private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(5);

    /** Guarded by this. */
    private final Map<PodCgroup, Integer> freezeCounts = new HashMap<>();

    private final Watchdog watchdog;

    CgroupFreezer(Watchdog watchdog) {
        this.watchdog = watchdog;
    }

    PodFence.Frozen freeze(List<PodCgroup> pods) {
        synchronized (this) {
            pods.forEach(pod -> freezeCounts.merge(pod, 1, Integer::sum));
        }

        try {
            NodeWait.until(FREEZE_TIMEOUT, "the pods did not freeze", () -> tryFreeze(pods));
            List<Long> processes = new ArrayList<>();
            for (PodCgroup pod : pods) {
                processes.addAll(pod.processes());
            }
            return new PodFence.Frozen() {
                @Override
                public List<Long> processes() {
                    return processes;
                }

                @Override
                public void close() {
                    thaw(pods);
                }
            };
        } catch (IOException e) {
            thaw(pods);
            throw new ReplicationException("cannot pause the application for a snapshot", e);
        }
    }

    /** Repeats the request, because a cgroup v1 can stay FREEZING while processes join it. */
    private static boolean tryFreeze(List<PodCgroup> pods) throws IOException {
        boolean frozen = true;
        for (PodCgroup pod : pods) {
            pod.setFrozen(true);
            frozen &= pod.isFrozen();
        }
        return frozen;
    }

    private synchronized void thaw(List<PodCgroup> pods) {
        pods.forEach(pod -> freezeCounts.computeIfPresent(pod, (_, n) -> n == 1 ? null : n - 1));
        // An interrupt would close the file channel before the write, and leave the pods frozen.
        boolean interrupted = Thread.interrupted();
        try {
            thawUnlessInUse(pods);
        } catch (IOException e) {
            throw new ReplicationException("cannot resume the application after a snapshot", e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Thaws pods that no snapshot has frozen, such as those of an agent that died in one. */
    synchronized void thawUnlessInUse(Collection<PodCgroup> pods) throws IOException {
        for (PodCgroup pod : pods) {
            if (!freezeCounts.containsKey(pod)
                    && pod.isFreezeRequested()
                    && !watchdog.pauses(pod)) {
                pod.setFrozen(false);
            }
        }
    }
}
