package dev.portolan.model.cel;

import dev.portolan.model.resource.MessageText;

/**
 * An expression that does not compile, or an evaluation that failed. The message is for the author
 * of the expression. It has no stack trace, because errors are ordinary values in CEL.
 */
public sealed class CelException extends RuntimeException permits CelException.BudgetExceeded {
    public CelException(String message) {
        super(MessageText.abbreviate(message), null, false, false);
    }

    static CelException noSuchOverload() {
        return new CelException("no such overload");
    }

    /** An evaluation that was stopped by its {@link CelBudget}. No operator absorbs this error. */
    public static final class BudgetExceeded extends CelException {
        BudgetExceeded(String message) {
            super(message);
        }
    }
}
