package dev.portolan.interpreters.cel;

import java.util.function.Supplier;

/**
 * The work and memory that several evaluations may use together.
 *
 * <p>One unit is one operation, one element that is visited, or ten characters, much as in
 * Kubernetes. Work is charged before it is done, so the budget bounds time without a clock, and
 * equal input always gives an equal result. Not thread-safe.
 */
public final class CelBudget {
    /** Kubernetes' limit for one evaluation of one expression. */
    public static final long EXPRESSION_UNITS = 1_000_000;

    /** Kubernetes' limit for all rules of a custom resource, or of an admission policy. */
    public static final long REQUEST_UNITS = 10_000_000;

    private static final long MAX_ALLOCATED_BYTES = 32L << 20;
    private static final int CHARACTERS_PER_UNIT = 10;
    private static final int BYTES_PER_ELEMENT = 32;

    private final long totalUnits;
    private long spentUnits;
    private long allocatedBytes;

    /** The value of {@link #spentUnits} at which the current evaluation stops. */
    private long stopAtUnits;

    /** Creates a budget. No single evaluation gets more than {@link #EXPRESSION_UNITS} of it. */
    public CelBudget(long totalUnits) {
        this.totalUnits = totalUnits;
        this.stopAtUnits = totalUnits;
    }

    public long spentUnits() {
        return spentUnits;
    }

    /** Returns true if every further evaluation will fail. */
    public boolean isExhausted() {
        return spentUnits > totalUnits || allocatedBytes > MAX_ALLOCATED_BYTES;
    }

    /**
     * Charges for work that is about to be done.
     *
     * @throws CelException.BudgetExceeded if the budget does not cover it
     */
    public void charge(long units) {
        if (units > stopAtUnits - spentUnits) {
            spentUnits = Math.max(spentUnits, stopAtUnits + 1);
            throw new CelException.BudgetExceeded(
                    "operation cancelled: actual cost limit exceeded");
        }
        spentUnits += units;
    }

    void chargeText(long characters) {
        charge(characters / CHARACTERS_PER_UNIT);
    }

    void allocateText(long characters) {
        chargeText(characters);
        allocate(characters * Character.BYTES);
    }

    void allocateElements(long count) {
        charge(count);
        allocate(count * BYTES_PER_ELEMENT);
    }

    private void allocate(long bytes) {
        allocatedBytes += bytes;
        if (allocatedBytes > MAX_ALLOCATED_BYTES) {
            throw new CelException.BudgetExceeded("operation cancelled: memory limit exceeded");
        }
    }

    /** Runs one evaluation. It may be nested in another one, which needs a lazy variable. */
    <T> T limitToOneExpression(Supplier<T> evaluation) {
        long outer = stopAtUnits;
        stopAtUnits = Math.min(outer, spentUnits + EXPRESSION_UNITS);
        try {
            allocate(0);
            charge(1);
            return evaluation.get();
        } finally {
            stopAtUnits = outer;
        }
    }
}
