package dev.portolan.model.outcome;

/**
 * The result of one test method, summed over its invocations.
 *
 * @param millis the wall time, with the setup that preceded the method
 * @param missing the reason why the method skipped or ran only some of its cases, or empty
 */
record Outcome(int passed, int failed, int skipped, long millis, String missing) {
    static final Outcome NONE = new Outcome(0, 0, 0, 0, "");
    static final Outcome PASSED = new Outcome(1, 0, 0, 0, "");
    static final Outcome FAILED = new Outcome(0, 1, 0, 0, "");

    Outcome {
        missing = missing.replaceAll("\\s+", " ").strip();
    }

    static Outcome skipped(String reason) {
        return new Outcome(0, 0, 1, 0, reason);
    }

    Outcome plus(Outcome other) {
        return new Outcome(
                passed + other.passed,
                failed + other.failed,
                skipped + other.skipped,
                millis + other.millis,
                missing.isEmpty() ? other.missing : missing);
    }

    /** Returns true if a further run could show nothing new. */
    boolean isComplete() {
        return failed == 0 && skipped == 0 && missing.isEmpty();
    }
}
