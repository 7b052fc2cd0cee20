package dev.portolan.dns.expression;

import java.util.Optional;

/**
 * A compiled subexpression: a static type and a closure that computes the value.
 *
 * @param constant the value, if it is known at compile time
 */
record ExpressionNode<C>(ValueKind kind, Evaluator<C> evaluator, Optional<Object> constant) {
    /** Computes the value of a node. */
    @FunctionalInterface
    interface Evaluator<C> {
        Object evaluate(EvaluationScope<C> scope);
    }

    static <C> ExpressionNode<C> ofConstant(Object value) {
        return new ExpressionNode<>(ValueKind.of(value), scope -> value, Optional.of(value));
    }

    static <C> ExpressionNode<C> of(ValueKind kind, Evaluator<C> evaluator) {
        return new ExpressionNode<>(kind, evaluator, Optional.empty());
    }

    Object evaluate(EvaluationScope<C> scope) {
        return evaluator.evaluate(scope);
    }

    /**
     * Evaluates the node as a condition.
     *
     * @throws ExpressionException if the value is not a boolean
     */
    boolean isTrue(EvaluationScope<C> scope) {
        if (evaluator.evaluate(scope) instanceof Boolean bool) {
            return bool;
        }
        throw new ExpressionException("expected a boolean");
    }
}
