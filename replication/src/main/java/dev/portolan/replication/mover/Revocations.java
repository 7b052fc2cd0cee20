package dev.portolan.replication.mover;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.model.cluster.ClusterName;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/**
 * The revoked certificates of volume agents. A member's certificates are revoked together, up to a
 * time, so that none has to be known. Thread-safe.
 */
@FunctionalInterface
public interface Revocations {
    Revocations NONE = _ -> Optional.empty();

    /**
     * Returns the time before which a member's certificates were issued if they are revoked.
     *
     * @throws IOException if that is unknown; the member is then refused
     */
    Optional<Instant> revokedBefore(ClusterName member) throws IOException;

    /** Reads from the directory in which the kubelet keeps {@link AgentObjects#PEERS} current. */
    static Revocations mountedAt(Path directory) {
        return member -> {
            Path file = directory.resolve(AgentObjects.revocationKey(member));
            try {
                return Optional.of(Instant.parse(Files.readString(file)));
            } catch (NoSuchFileException e) {
                return Optional.empty();
            } catch (DateTimeParseException e) {
                throw new IOException(file + " must hold a time such as 2026-01-31T12:00:00Z", e);
            }
        };
    }
}
