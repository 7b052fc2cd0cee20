package dev.portolan.chaos.history;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks a history of many objects one key at a time. The history is linearizable if each object's history is (Herlihy and Wing's locality; Horn and Kroening's P-compositionality), so the cost is the sum of the parts instead of their product.
 * @param <S> the state type of one object
 * @param <A> the model's action type
 */
public final class PerKey<S, A> {
    private final LinearizabilityChecker<S, A> checker;

    public PerKey(LinearizabilityChecker<S, A> checker) {
        this.checker = checker;
    }

    /**
 * Returns the verdict for each key that is not linearizable or is undecided.
 */
    public Map<String, Verdict> check(Map<String, List<Operation<A>>> histories) {
        Map<String, Verdict> anomalies = new TreeMap<>();
        histories.forEach((key, history) -> {
            Verdict verdict = checker.check(history);
            if (!verdict.isLinearizable()) {
                anomalies.put(key, verdict);
            }
        });
        return anomalies;
    }
}
