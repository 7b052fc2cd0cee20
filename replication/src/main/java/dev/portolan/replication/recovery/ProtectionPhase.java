package dev.portolan.replication.recovery;

/** The values of {@code ProtectedApplication.status.phase}. */
public enum ProtectionPhase {
    Protecting,
    Protected,
    FailingOver,
    FailingBack,
    Fenced
}
