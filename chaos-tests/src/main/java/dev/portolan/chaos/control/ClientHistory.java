package dev.portolan.chaos.control;

import dev.portolan.chaos.history.AppendOnlyListModel;
import dev.portolan.chaos.history.ClientOperation;
import dev.portolan.chaos.history.RegisterModel;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The operations and outcomes that all clients of one round observed. Thread-safe. */
final class ClientHistory {
    /** An acknowledged write, with the start and end of its call by {@link System#nanoTime}. */
    record AcknowledgedWrite(
            String key, String value, long revision, long invokedNanos, long returnedNanos) {}

    private final Map<String, ConcurrentLinkedQueue<ClientOperation<RegisterModel.Action>>>
            registers = new ConcurrentHashMap<>();
    private final Map<String, ConcurrentLinkedQueue<ClientOperation<AppendOnlyListModel.Action>>>
            lists = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<AcknowledgedWrite> acknowledged =
            new ConcurrentLinkedQueue<>();

    void addRegisterOperation(String key, ClientOperation<RegisterModel.Action> operation) {
        registers.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>()).add(operation);
    }

    void addListOperation(String key, ClientOperation<AppendOnlyListModel.Action> operation) {
        lists.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>()).add(operation);
    }

    void addAcknowledged(AcknowledgedWrite write) {
        acknowledged.add(write);
    }

    Map<String, List<ClientOperation<RegisterModel.Action>>> registers() {
        return snapshot(registers);
    }

    Map<String, List<ClientOperation<AppendOnlyListModel.Action>>> lists() {
        return snapshot(lists);
    }

    List<AcknowledgedWrite> acknowledged() {
        return new ArrayList<>(acknowledged);
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    private static <T> Map<String, List<T>> snapshot(Map<String, ConcurrentLinkedQueue<T>> queues) {
        Map<String, List<T>> copy = new HashMap<>();
        queues.forEach((key, queue) -> copy.put(key, new ArrayList<>(queue)));
        return copy;
    }
}
