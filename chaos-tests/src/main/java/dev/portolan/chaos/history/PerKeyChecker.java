package dev.portolan.chaos.history;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks a history of many objects one key at a time. The history is linearizable if each object's
 * history is (Herlihy and Wing's locality; Horn and Kroening's P-compositionality), so the cost is
 * the sum of the parts instead of their product.
 *
 * @param <S> the state type of one object
 * @param <A> the model's action type
 */
public final class PerKeyChecker<S, A> {
    private final LinearizabilityChecker<S, A> checker;

    public PerKeyChecker(LinearizabilityChecker<S, A> checker) {
        this.checker = checker;
    }

    /** Returns the verdict for each key that is not linearizable or is undecided. */
    public Map<String, LinearizabilityVerdict> check(
            Map<String, List<ClientOperation<A>>> histories) {
        Map<String, LinearizabilityVerdict> anomalies = new TreeMap<>();
        histories.forEach((key, history) -> {
            LinearizabilityVerdict verdict = checker.check(history);
            if (!verdict.isLinearizable()) {
                anomalies.put(key, verdict);
            }
        });
        return anomalies;
    }
}
