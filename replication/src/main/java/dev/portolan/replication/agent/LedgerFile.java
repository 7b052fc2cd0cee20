package dev.portolan.replication.agent;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DurableFileOps;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file that stores an {@link EpochLedger}: a member's role and fencing token for one volume
 * group, which must survive a restart. Writes replace the file atomically.
 */
final class LedgerFile {
    static final String NAME = "ledger.json";
    private final Path file;

    LedgerFile(Path directory) {
        file = directory.resolve(NAME);
    }

    Optional<EpochLedger> read() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            EpochLedger ledger =
                    Json.read(Document.parse(Files.readAllBytes(file)).node(), EpochLedger.class);
            if (ledger.group().isEmpty()
                    || ledger.epochSeen() == null
                    || !GroupName.parse(ledger.group()).namespace().equals(ledger.namespace())) {
                throw new IllegalArgumentException("it lacks the group or the epoch");
            }
            return Optional.of(ledger);
        } catch (IOException | DocumentException | IllegalArgumentException e) {
            throw new ReplicationException("cannot read " + file, e);
        }
    }

    /** Writes the ledger and returns once it is durable. */
    void write(EpochLedger ledger) {
        try {
            DurableFileOps.replaceAtomically(file, Json.document(ledger).toBytes());
        } catch (IOException e) {
            throw new ReplicationException("cannot write " + file, e);
        }
    }
}
