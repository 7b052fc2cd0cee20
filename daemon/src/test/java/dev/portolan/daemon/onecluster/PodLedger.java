package dev.portolan.daemon.onecluster;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Table;

import io.fabric8.kubernetes.api.model.Pod;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The ready pods of one side of a comparison, by their label {@code app}. A pod counts before any
 * controller can know that it is ready, so a slow watch cannot invent an outage. Thread-safe.
 */
final class PodLedger {
    private static final Logger LOG = LoggerFactory.getLogger(PodLedger.class);

    private final Table<String, String, Pod> readyByAppAndUid = HashBasedTable.create();
    private final Map<String, Integer> fewestReady = new HashMap<>();
    private final ListMultimap<String, String> stopped = ArrayListMultimap.create();

    private final String side;

    PodLedger(String side) {
        this.side = side;
    }

    synchronized void onReady(Pod pod) {
        log("ready", pod);
        readyByAppAndUid.put(appOf(pod), pod.getMetadata().getUid(), pod);
    }

    synchronized void onStopped(Pod pod) {
        String app = appOf(pod);
        if (readyByAppAndUid.remove(app, pod.getMetadata().getUid()) != null) {
            log("stopped", pod);
            fewestReady.merge(app, ready(app), Math::min);
            stopped.put(app, pod.getMetadata().getName());
        }
    }

    private void log(String change, Pod pod) {
        LOG.info(
                "event=pod-{} side={} pod={} node={} image={}",
                change,
                side,
                pod.getMetadata().getName(),
                pod.getSpec().getNodeName(),
                imageOf(pod));
    }

    /** Forgets which pods have stopped. */
    synchronized void startRound() {
        stopped.clear();
        fewestReady.clear();
    }

    synchronized int ready(String app) {
        return readyByAppAndUid.row(app).size();
    }

    /** Returns the application of each ready pod on a node. */
    synchronized List<String> appsOn(String node) {
        return readyByAppAndUid.values().stream()
                .filter(pod -> node.equals(pod.getSpec().getNodeName()))
                .map(PodLedger::appOf)
                .toList();
    }

    /** Returns the image of each ready pod. */
    synchronized List<String> images(String app) {
        return readyByAppAndUid.row(app).values().stream().map(PodLedger::imageOf).toList();
    }

    /** Returns the fewest ready pods that a stop has left in this round. */
    synchronized int fewestReady(String app) {
        return fewestReady.getOrDefault(app, ready(app));
    }

    /** Returns the names of the ready pods that have stopped in this round, in order. */
    synchronized List<String> stopped(String app) {
        return List.copyOf(stopped.get(app));
    }

    static String imageOf(Pod pod) {
        return pod.getSpec().getContainers().getFirst().getImage();
    }

    static String appOf(Pod pod) {
        return pod.getMetadata().getLabels().get("app");
    }
}
