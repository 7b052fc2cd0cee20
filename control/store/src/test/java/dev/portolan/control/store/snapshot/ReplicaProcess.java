package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.Term;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A replica that runs in its own JVM for {@link CrossJvmDeterminismIT}. Loads the newest snapshot
 * in a directory, if any, applies the remaining commands from a file, and writes a final snapshot.
 */
final class ReplicaProcess {
    private ReplicaProcess() {}

    /**
     * @param arguments the snapshot directory and the command file
     */
    public static void main(String[] arguments) throws IOException {
        SnapshotDirectory files = SnapshotDirectory.open(Path.of(arguments[0]));
        List<byte[]> commands = readCommands(Path.of(arguments[1]));
        LogIndex snapshotIndex =
                files.indexes().isEmpty() ? LogIndex.NONE : files.indexes().getLast();
        FederationState state =
                snapshotIndex.equals(LogIndex.NONE)
                        ? FederationState.empty()
                        : files.read(snapshotIndex, SnapshotCodec::read);
        for (byte[] command : commands.subList((int) snapshotIndex.value(), commands.size())) {
            state = state.apply(new Term(1), CommandCodec.decode(command)).next();
        }
        FederationState finalState = state;
        files.write(
                new LogIndex(commands.size()), target -> SnapshotCodec.write(finalState, target));
    }

    static void writeCommands(Path file, List<byte[]> commands) throws IOException {
        try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
            for (byte[] command : commands) {
                out.writeInt(command.length);
                out.write(command);
            }
        }
    }

    private static List<byte[]> readCommands(Path file) throws IOException {
        List<byte[]> commands = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            while (in.available() > 0) {
                commands.add(in.readNBytes(in.readInt()));
            }
        }
        return commands;
    }
}
