package dev.portolan.interpreters.cel;

import dev.cel.common.ast.CelExpr;

/**
 * An expression that does not compile, or an evaluation that failed. The message is for the author
 * of the expression. It has no stack trace, because errors are ordinary values in CEL.
 */
public sealed class CelException extends RuntimeException {
    private static final int MAX_CODE_POINTS = 1_000;

    public CelException(String message) {
        super(abbreviate(message), null, false, false);
    }

    private static String abbreviate(String message) {
        return message.length() <= 2 * MAX_CODE_POINTS
                ? message
                : message.substring(0, message.offsetByCodePoints(0, MAX_CODE_POINTS)) + "...";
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

    /** The selection of a missing field. Its message is that of Kubernetes, which names no path. */
    public static final class NoSuchField extends CelException {
        private final transient CelExpr.CelSelect selection;

        NoSuchField(CelExpr.CelSelect selection) {
            super("no such key: " + selection.field());
            this.selection = selection;
        }

        /** Returns the field as the expression writes it, such as {@code job.template.spec}. */
        public String path() {
            return pathOf(selection);
        }

        private static String pathOf(CelExpr.CelSelect select) {
            CelExpr operand = select.operand();
            String parent =
                    switch (operand.getKind()) {
                        case SELECT -> pathOf(operand.select());
                        case IDENT -> operand.ident().name();
                        default -> "";
                    };
            return parent + "." + select.field();
        }
    }
}
