package dev.portolan.scheduler.loop;

import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A queue of scheduling dry runs (previews) that serves namespaces round-robin. Previews run on the
 * scheduling loop's thread, so one namespace could otherwise delay all others. Per-user limits do
 * not prevent that: every ProtectedApplication (a workload with replicated volumes) causes periodic
 * previews that count against no user. Not thread-safe.
 */
final class PreviewQueue {
    private final Map<Namespace, Deque<Request>> queues = new LinkedHashMap<>();

    /** A manifest to preview. The caller cancels {@code result} when it stops waiting. */
    record Request(Document manifest, CompletableFuture<PlacementPreview.Result> result) {}

    void add(Request request) {
        queues.computeIfAbsent(request.manifest().namespace(), _ -> new ArrayDeque<>())
                .add(request);
    }

    boolean isEmpty() {
        return queues.isEmpty();
    }

    /** Removes and returns the oldest preview of each namespace that is still awaited. */
    List<Request> nextRound() {
        List<Request> round = new ArrayList<>();
        for (Deque<Request> queue : queues.values()) {
            queue.removeIf(request -> request.result().isDone());
            if (!queue.isEmpty()) {
                round.add(queue.remove());
            }
        }
        queues.values().removeIf(Deque::isEmpty);
        return round;
    }
}
