package dev.portolan.model.policy;

/**
 * A CEL expression was not evaluated because it costs too much. Its result is unknown, not false.
 */
public final class ExpressionCostException extends RuntimeException {
    ExpressionCostException(String message) {
        super(message);
    }
}
