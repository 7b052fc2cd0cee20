package dev.portolan.simulator.journal;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.simulator.cluster.JournalingPod;
import dev.portolan.simulator.cluster.PauseLock;
import dev.portolan.simulator.cluster.VolumePaths;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the journal writers of a simulated member's pods, which imitate databases by appending lines
 * to their volumes. Each has its own virtual thread, because the write gate, which fences
 * replicated volumes, blocks writes during a snapshot. Thread-safe.
 */
public final class PodJournals implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PodJournals.class);

    private final ClusterName member;
    private final VolumePaths paths;
    private final PauseLock pauseLock;
    private final InstantSource clock;
    private final Map<JournalingPod, WriterThread> writers = new HashMap<>();

    private final AtomicLong deniedCount = new AtomicLong();
    private volatile WriteGate gate = WriteGate.OPEN;

    public PodJournals(
            ClusterName member, VolumePaths paths, PauseLock pauseLock, InstantSource clock) {
        this.member = member;
        this.paths = paths;
        this.pauseLock = pauseLock;
        this.clock = clock;
    }

    /** Replaces the gate of all volumes, effective from the next write. */
    public void setWriteGate(WriteGate newGate) {
        gate = newGate;
    }

    /** Returns the number of writes that the gate denied. */
    public long deniedCount() {
        return deniedCount.get();
    }

    /** Starts writers for new pods, and stops those whose pod is no longer listed. */
    public synchronized void syncPods(Collection<JournalingPod> pods) {
        Set<JournalingPod> desired = Set.copyOf(pods);
        writers.entrySet()
                .removeIf(entry -> {
                    boolean removed = !desired.contains(entry.getKey());
                    if (removed) {
                        entry.getValue().stop();
                    }
                    return removed;
                });
        for (JournalingPod pod : desired) {
            writers.computeIfAbsent(pod, this::start);
        }
    }

    @Override
    public void close() {
        syncPods(Set.of());
    }

    private WriterThread start(JournalingPod pod) {
        var writer =
                new PodJournalWriter(
                        member,
                        pod.namespace(),
                        pod.claim(),
                        paths.claim(pod.namespace(), pod.claim()));
        Thread thread =
                Thread.ofVirtual()
                        .name("journal " + member + " " + pod.namespace() + "/" + pod.claim())
                        .start(() -> writeLoop(pod, writer));
        return new WriterThread(writer, thread);
    }

    private void writeLoop(JournalingPod pod, PodJournalWriter writer) {
        boolean failing = false;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    pauseLock.runStep(() -> count(writer.append(gate, clock.instant())));
                    failing = false;
                } catch (UncheckedIOException e) {
                    if (!failing) {
                        LOG.error(
                                "event=journal-failed member={} claim={}", member, pod.claim(), e);
                    }
                    failing = true;
                }
                Thread.sleep(pod.interval());
            }
        } catch (InterruptedException e) {
            LOG.debug("event=journal-ended member={} claim={}", member, pod.claim());
        }
    }

    private void count(WriteGate.Permit permit) {
        if (permit instanceof WriteGate.Denied) {
            deniedCount.incrementAndGet();
        }
    }

    private record WriterThread(PodJournalWriter writer, Thread thread) {
        void stop() {
            writer.close();
            thread.interrupt();
        }
    }
}
