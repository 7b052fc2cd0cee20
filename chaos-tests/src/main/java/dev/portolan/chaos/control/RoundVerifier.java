package dev.portolan.chaos.control;

import dev.portolan.chaos.history.AppendOnlyListModel;
import dev.portolan.chaos.history.LinearizabilityChecker;
import dev.portolan.chaos.history.PerKeyChecker;
import dev.portolan.chaos.history.RegisterModel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the invariants that must hold at the end of every round, whichever fault was injected.
 * Does no I/O.
 */
final class RoundVerifier {
    /** The number of examples reported for each kind of anomaly. */
    private static final int MAX_EXAMPLES = 3;

    private final ClientHistory history;
    private final Map<Integer, Map<String, ChaosCluster.StoredValue>> contents;
    private final List<String> anomalies = new ArrayList<>();

    /**
     * Creates a verifier.
     *
     * @param contents each node's state after it has caught up
     */
    RoundVerifier(
            ClientHistory history, Map<Integer, Map<String, ChaosCluster.StoredValue>> contents) {
        this.history = history;
        this.contents = Map.copyOf(contents);
    }

    List<String> findAnomalies() {
        checkDurability();
        checkConvergence();
        checkRevisionOrder();
        checkLinearizability();
        return anomalies;
    }

    private void checkDurability() {
        contents.forEach((node, content) -> {
            List<String> lost = new ArrayList<>();
            Map<String, ClientHistory.AcknowledgedWrite> newest = new HashMap<>();
            for (ClientHistory.AcknowledgedWrite write : history.acknowledged()) {
                newest.merge(write.key(), write, (a, b) -> a.revision() > b.revision() ? a : b);
            }
            newest.forEach((key, write) -> {
                ChaosCluster.StoredValue stored = content.get(key);
                if (!reflectsWrite(stored, write)) {
                    lost.add(write + " is stored as " + stored);
                }
            });
            report("node " + node + " lost acknowledged writes", lost);
        });
    }

    /**
     * Returns true if a stored value is consistent with the key's newest acknowledged write. A
     * shared key may have a higher revision, from a later write whose response was lost.
     */
    private static boolean reflectsWrite(
            ChaosCluster.@Nullable StoredValue stored, ClientHistory.AcknowledgedWrite newest) {
        if (stored == null) {
            return false;
        }
        if (stored.revision() == newest.revision()) {
            return stored.value().equals(newest.value());
        }
        return stored.revision() > newest.revision() && !newest.key().startsWith("unique");
    }

    private void checkConvergence() {
        List<String> differences = new ArrayList<>();
        contents.forEach((node, content) ->
                contents.forEach((other, otherContent) ->
                        content.forEach((key, stored) -> {
                            var otherStored = otherContent.get(key);
                            if (!stored.equals(otherStored)) {
                                differences.add(
                                        "%s is %s at node %d and %s at node %d"
                                                .formatted(key, stored, node, otherStored, other));
                            }
                        })));
        report("nodes disagree", differences);
    }

    /** Checks that a write invoked after another was acknowledged has a higher revision. */
    private void checkRevisionOrder() {
        List<String> outOfOrder = new ArrayList<>();
        List<ClientHistory.AcknowledgedWrite> byInvocation = history.acknowledged();
        byInvocation.sort(Comparator.comparingLong(ClientHistory.AcknowledgedWrite::invokedNanos));
        List<ClientHistory.AcknowledgedWrite> byReturn = history.acknowledged();
        byReturn.sort(Comparator.comparingLong(ClientHistory.AcknowledgedWrite::returnedNanos));
        long highestRevision = 0;
        int completed = 0;
        for (ClientHistory.AcknowledgedWrite write : byInvocation) {
            while (byReturn.get(completed).returnedNanos() < write.invokedNanos()) {
                highestRevision = Math.max(highestRevision, byReturn.get(completed++).revision());
            }
            if (write.revision() <= highestRevision) {
                outOfOrder.add(
                        write + " began after revision " + highestRevision + " was acknowledged");
            }
        }
        report("revisions violate real-time order", outOfOrder);
    }

    private void checkLinearizability() {
        List<String> failures = new ArrayList<>();
        new PerKeyChecker<>(new LinearizabilityChecker<>(new RegisterModel()))
                .check(history.registers())
                .forEach((key, verdict) -> failures.add(key + ": " + verdict));
        new PerKeyChecker<>(new LinearizabilityChecker<>(new AppendOnlyListModel()))
                .check(history.lists())
                .forEach((key, verdict) -> failures.add(key + ": " + verdict));
        report("histories not shown to be linearizable", failures);
    }

    private void report(String summary, List<String> cases) {
        if (!cases.isEmpty()) {
            String examples = String.join("; ", cases.stream().limit(MAX_EXAMPLES).toList());
            anomalies.add("%s (%d): %s".formatted(summary, cases.size(), examples));
        }
    }
}
