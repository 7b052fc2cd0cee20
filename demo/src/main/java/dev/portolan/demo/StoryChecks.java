package dev.portolan.demo;

import java.util.ArrayList;
import java.util.List;

/** The results of the checks in {@code portolan demo --story}. Not thread-safe. */
final class StoryChecks {
    private final DemoNarrator narrator;
    private final List<String> failures = new ArrayList<>();
    private int passedCount;

    StoryChecks(DemoNarrator narrator) {
        this.narrator = narrator;
    }

    /** Records and prints the result of a check. A failure does not stop the story. */
    void check(boolean passed, String description) {
        if (passed) {
            passedCount++;
        } else {
            failures.add(description);
        }
        narrator.printStep((passed ? "  ok      " : "  FAILED  ") + description);
    }

    boolean allPassed() {
        return failures.isEmpty() && passedCount > 0;
    }

    /** Returns text such as {@code 14 checks passed}, or a list of the failed checks. */
    String summary() {
        return failures.isEmpty()
                ? passedCount + " checks passed"
                : failures.size()
                        + " of "
                        + (passedCount + failures.size())
                        + " checks failed: "
                        + String.join("; ", failures);
    }
}
