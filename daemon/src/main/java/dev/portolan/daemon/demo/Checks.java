package dev.portolan.daemon.demo;

import java.util.ArrayList;
import java.util.List;

/**
 * The results of the checks in {@code portolan demo --story}. Not thread-safe.
 */
final class Checks {
    private final Narrator narrator;
    private final List<String> failed = new ArrayList<>();
    private int held;

    Checks(Narrator narrator) {
        this.narrator = narrator;
    }

    /**
 * Records and prints the result of a check. A failure does not stop the story.
 */
    void that(boolean holds, String claim) {
        if (holds) {
            held++;
        } else {
            failed.add(claim);
        }
        narrator.say((holds ? "  ok      " : "  FAILED  ") + claim);
    }

    boolean allHeld() {
        return failed.isEmpty() && held > 0;
    }

    /**
 * Returns text such as {@code 14 checks passed}, or a list of the failed checks.
 */
    String summary() {
        return failed.isEmpty()
                ? held + " checks passed"
                : failed.size()
                        + " of "
                        + (held + failed.size())
                        + " checks failed: "
                        + String.join("; ", failed);
    }
}
