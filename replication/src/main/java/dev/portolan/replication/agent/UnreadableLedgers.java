package dev.portolan.replication.agent;

import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Isolates the groups whose ledger cannot be read, so that the node's other groups run. Such a
 * group is not started: it renews no lease and admits no pod. For one thread at a time.
 */
final class UnreadableLedgers {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableLedgers.class);

    private final GroupEnvironment environment;
    private final Map<Path, String> messages = new HashMap<>();

    UnreadableLedgers(GroupEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Reads the ledger in a group's directory. Returns empty if there is none, or if it is
     * unreadable.
     */
    Optional<EpochLedger> read(Path directory) {
        try {
            return new LedgerFile(directory).read();
        } catch (ReplicationException e) {
            String message =
                    "the group stays fenced on node "
                            + environment.node()
                            + ": "
                            + e.getMessage()
                            + "; delete that file to rebuild it from this status";
            if (messages.put(directory, message) == null) {
                LOG.error("event=ledger-unreadable reason=\"{}\"", message);
                environment.gate().suspect(namespaceOf(directory));
            }
            return Optional.empty();
        }
    }

    /**
     * Returns true, and says why in the group's status, if an unreadable ledger is still in the
     * directory.
     */
    boolean report(GroupName name, Path directory) {
        String message = messages.get(directory);
        if (message == null || !Files.exists(directory.resolve(LedgerFile.NAME))) {
            return false;
        }
        // The other fields stay, because the ledger is rebuilt from them. No failover may choose
        // this copy.
        environment.updateStatusAsHost(
                name,
                stored ->
                        Optional.of(stored.status())
                                .filter(status -> !status.message().equals(message))
                                .map(status ->
                                        status.withWritable(false)
                                                .withVerified(false)
                                                .withMessage(message)));
        return true;
    }

    /** Ends the isolation, after the group was started or released. */
    void clear(Path directory) {
        if (messages.remove(directory) != null) {
            environment.gate().clearSuspicion(namespaceOf(directory));
        }
    }

    private static String namespaceOf(Path directory) {
        return String.valueOf(directory.getFileName()).replaceFirst("_.*", "");
    }
}
