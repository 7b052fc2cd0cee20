package dev.portolan.replication;

/**
 * The values of {@code ProtectedApplication.status.phase}.
 */
enum Phase {
    Protecting,
    Protected,
    FailingOver,
    FailingBack,
    Fenced
}
