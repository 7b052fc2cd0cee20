package dev.portolan.dns.expression;

import java.util.Optional;

/**
 * A compiled subexpression: a static type and a closure that computes the value.
 * @param constant the value, if it is known at compile time
 */
record Node<C>(Kind kind, Work<C> work, Optional<Object> constant) {
    /**
 * Computes the value of a node.
 */
    @FunctionalInterface
    interface Work<C> {
        Object in(Scope<C> scope);
    }

    static <C> Node<C> always(Object value) {
        return new Node<>(Kind.of(value), scope -> value, Optional.of(value));
    }

    static <C> Node<C> of(Kind kind, Work<C> work) {
        return new Node<>(kind, work, Optional.empty());
    }

    Object value(Scope<C> scope) {
        return work.in(scope);
    }

    /**
 * Evaluates the node as a condition.
 * @throws ExpressionException if the value is not a boolean
 */
    boolean isTrue(Scope<C> scope) {
        if (work.in(scope) instanceof Boolean truth) {
            return truth;
        }
        throw new ExpressionException("expected a boolean");
    }
}
