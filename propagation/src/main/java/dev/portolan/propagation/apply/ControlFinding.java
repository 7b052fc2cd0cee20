package dev.portolan.propagation.apply;

/**
 * A write to one copy that the {@link PropagationControls} or a field's owner prevent.
 *
 * @param message the reason for the wait, or the drifted paths; never a field's value
 */
public record ControlFinding(Kind kind, String message) {
    /** The control that prevents the write. The name is the reason of its event. */
    public enum Kind {
        Suspended,
        WaitingToStart,
        /** A stray, which no recorded cause removes, has no template. */
        UnknownCopy,
        /** A stray has a template, but nothing places that in its member. */
        UnplacedCopy,
        /** Another client has written the object, with Portolan's labels. */
        NotACopy,
        Drifted,
        /** The member has filled a value that the manifest leaves empty. */
        FilledByMember,

        /** Orphaned pods run on in a member that gets no share. */
        PodsOrphaned
    }

    public boolean isStray() {
        return kind == Kind.UnknownCopy || kind == Kind.UnplacedCopy;
    }
}
