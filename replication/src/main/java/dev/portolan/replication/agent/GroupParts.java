package dev.portolan.replication.agent;

import java.nio.file.Path;

/**
 * The parts of a {@link GroupAgent} that its {@link ReplicationEngine} works with.
 *
 * @param directory the group's directory on this node
 */
record GroupParts(
        Path directory,
        GroupWriteGate gate,
        DurableLedger ledger,
        GroupVolumes volumes,
        GroupPods pods,
        LocalGenerations generations,
        ImportedGeneration imported,
        GenerationReplicator replicator,
        GroupBackups backups) {}
