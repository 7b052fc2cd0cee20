package dev.portolan.model.workload;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import dev.portolan.model.cluster.NodePool;

import java.util.List;

/** One condition on a node's labels: Kubernetes' {@code NodeSelectorRequirement}. */
public record NodeRequirement(
        @JsonSetter(nulls = Nulls.SET) String key, Operator operator, List<String> values) {
    public enum Operator {
        In,
        NotIn,
        Exists,
        DoesNotExist,
        Gt,
        Lt
    }

    public NodeRequirement {
        if (key == null || operator == null) {
            throw new IllegalArgumentException(
                    "a node selector requirement needs a key and an operator");
        }
        values = List.copyOf(values);
    }

    static NodeRequirement equalTo(String key, String value) {
        return new NodeRequirement(key, Operator.In, List.of(value));
    }

    /** Returns false only if it is certain that no node of the pool meets the requirement. */
    boolean mayMatch(NodePool pool) {
        boolean matchesAbsence = operator == Operator.NotIn || operator == Operator.DoesNotExist;
        return (matchesAbsence && !pool.labels().containsKey(key))
                || pool.mayHave(key, this::matches);
    }

    private boolean matches(String value) {
        return switch (operator) {
            case In -> values.contains(value);
            case NotIn -> !values.contains(value);
            case Exists -> true;
            case DoesNotExist -> false;
            case Gt -> compareToBound(value) > 0;
            case Lt -> compareToBound(value) < 0;
        };
    }

    /** Returns 0 unless both sides are integers: in Kubernetes, neither Gt nor Lt matches then. */
    private int compareToBound(String value) {
        try {
            return values.size() == 1
                    ? Long.compare(Long.parseLong(value), Long.parseLong(values.getFirst()))
                    : 0;
        } catch (NumberFormatException _) {
            return 0;
        }
    }

    String display() {
        String listed = String.join(", ", values);
        return switch (operator) {
            case In -> values.size() == 1 ? key + "=" + listed : key + " in (" + listed + ")";
            case NotIn -> key + " not in (" + listed + ")";
            case Exists -> "any " + key;
            case DoesNotExist -> "no " + key;
            case Gt -> key + " > " + listed;
            case Lt -> key + " < " + listed;
        };
    }
}
