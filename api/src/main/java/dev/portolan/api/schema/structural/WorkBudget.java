package dev.portolan.api.schema.structural;

import dev.portolan.interpreters.cel.BoundedRegex;
import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;

/**
 * The work that one request may still cause. A schema and an object are each limited in size, but
 * applying one to the other can cost the product of their sizes. Not thread-safe.
 */
public final class WorkBudget {
    /** A step takes about as long as checking one value, so this is about a second. */
    private static final long MAX_STEPS = 3_000_000;

    /** Limits the heap that defaults add to one object. */
    private static final long MAX_DEFAULT_BYTES = 16 * 1024 * 1024;

    private final CelBudget steps = new CelBudget(MAX_STEPS);
    private long remainingDefaultBytes;

    public WorkBudget() {
        this(MAX_DEFAULT_BYTES);
    }

    /** Creates a budget with a lower limit on the size of defaults. */
    public WorkBudget(long maxDefaultBytes) {
        this.remainingDefaultBytes = Math.min(maxDefaultBytes, MAX_DEFAULT_BYTES);
    }

    /** The failure of work that exceeds its budget. */
    public static final class ExceededException extends RuntimeException {
        ExceededException(String message) {
            super(message);
        }
    }

    void spend(long amount) {
        try {
            steps.charge(amount);
        } catch (CelException.BudgetExceeded e) {
            throw tooManySteps();
        }
    }

    /**
     * Returns true if a part of the text matches an RE2 pattern.
     *
     * @throws CelException if the pattern is malformed or too large
     */
    boolean matches(String pattern, String text) {
        try {
            return BoundedRegex.compile(pattern, steps).isFoundIn(text, steps);
        } catch (CelException.BudgetExceeded e) {
            throw tooManySteps();
        }
    }

    private static ExceededException tooManySteps() {
        return new ExceededException(
                "the validation takes more than "
                        + MAX_STEPS
                        + " steps; make the object smaller or the schema simpler");
    }

    void addDefault(long bytes) {
        remainingDefaultBytes -= bytes;
        if (remainingDefaultBytes < 0) {
            throw new ExceededException("the defaults of the schema make the object too large");
        }
    }
}
