package dev.portolan.model.policy;

import java.util.List;

/**
 * The response to drift, a change that someone makes to a copy in its member.
 *
 * @param ignore the fields that are set when a copy is created, and then left to the member
 */
public record DriftRule(Mode mode, List<FieldPointer> ignore) {
    public static final DriftRule CORRECT = new DriftRule(Mode.Correct, List.of());
    public static final int MAX_IGNORED_FIELDS = 32;

    /** The response to drift in the fields that are not ignored. */
    public enum Mode {
        /** The template's value is written again. */
        Correct,
        /** The drift is reported, and stays until the copy is next updated. */
        Report
    }

    public DriftRule {
        mode = mode == null ? Mode.Correct : mode;
        ignore = List.copyOf(ignore);
    }
}
