package dev.portolan.replication;

/**
 * The values of {@code ProtectedApplication.status.phase}.
 */
enum ProtectionPhase {
    Protecting,
    Protected,
    FailingOver,
    FailingBack,
    Fenced
}
