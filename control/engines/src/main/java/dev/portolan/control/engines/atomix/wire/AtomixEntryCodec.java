package dev.portolan.control.engines.atomix.wire;

import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;

import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.storage.log.entry.CloseSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.protocols.raft.storage.log.entry.OpenSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.log.entry.TimestampedEntry;

import java.util.List;

/**
 * The wire format of Atomix log entries. The log has one service and one operation, so the decoder
 * supplies them locally. The same goes for the service configuration, which Atomix would
 * deserialize with Kryo.
 */
public final class AtomixEntryCodec {
    private static final int INITIALIZE = 1;
    private static final int CONFIGURATION = 2;
    private static final int OPEN_SESSION = 3;
    private static final int CLOSE_SESSION = 4;
    private static final int KEEP_ALIVE = 5;
    private static final int COMMAND = 6;
    private static final EnumWireCodec<ReadConsistency> READ_CONSISTENCIES =
            new EnumWireCodec<>(
                    List.of(
                            ReadConsistency.SEQUENTIAL,
                            ReadConsistency.LINEARIZABLE_LEASE,
                            ReadConsistency.LINEARIZABLE));

    /** The size of the header: type, term and timestamp. */
    static final int MIN_ENTRY_BYTES = 1 + 2 * Long.BYTES;

    private final String serviceName;
    private final byte[] configuration;
    private final OperationId writeOperation;

    /**
     * @param serviceName the name of the log's only service
     * @param configuration the service configuration in Atomix's serialized form
     * @param writeOperation the only operation written to the log
     */
    public AtomixEntryCodec(String serviceName, byte[] configuration, OperationId writeOperation) {
        this.serviceName = serviceName;
        this.configuration = configuration.clone();
        this.writeOperation = writeOperation;
    }

    void write(WireWriter out, RaftLogEntry entry) {
        switch (entry) {
            case InitializeEntry initialize -> writeHeader(out, INITIALIZE, initialize);
            case ConfigurationEntry membership -> {
                writeHeader(out, CONFIGURATION, membership);
                AtomixFields.writeMembers(out, membership.members());
            }
            case OpenSessionEntry openSession -> {
                writeHeader(out, OPEN_SESSION, openSession);
                requireKnownService(openSession.serviceName());
                requireKnownService(openSession.serviceType());
                out.writeString(openSession.memberId());
                READ_CONSISTENCIES.write(out, openSession.readConsistency());
                out.writeLong(openSession.minTimeout());
                out.writeLong(openSession.maxTimeout());
            }
            case CloseSessionEntry closeSession -> {
                writeHeader(out, CLOSE_SESSION, closeSession);
                out.writeLong(closeSession.session());
                out.writeBoolean(closeSession.expired());
                out.writeBoolean(closeSession.delete());
            }
            case KeepAliveEntry keepAlive -> {
                writeHeader(out, KEEP_ALIVE, keepAlive);
                AtomixFields.writeLongs(out, keepAlive.sessionIds());
                AtomixFields.writeLongs(out, keepAlive.commandSequenceNumbers());
                AtomixFields.writeLongs(out, keepAlive.eventIndexes());
            }
            case CommandEntry command -> {
                writeHeader(out, COMMAND, command);
                if (!command.operation().id().id().equals(writeOperation.id())) {
                    throw new IllegalArgumentException(
                            "unsupported operation in log entry: " + command.operation().id());
                }
                out.writeLong(command.session());
                out.writeLong(command.sequenceNumber());
                out.writeBytes(command.operation().value());
            }
            default -> throw new IllegalArgumentException("unsupported log entry: " + entry);
        }
    }

    RaftLogEntry read(WireReader in) {
        int type = in.readByte();
        long term = in.readNonNegativeLong();
        long timestamp = in.readLong();
        return switch (type) {
            case INITIALIZE -> new InitializeEntry(term, timestamp);
            case CONFIGURATION ->
                    new ConfigurationEntry(term, timestamp, AtomixFields.readMembers(in));
            case OPEN_SESSION ->
                    new OpenSessionEntry(
                            term,
                            timestamp,
                            in.readString(),
                            serviceName,
                            serviceName,
                            configuration.clone(),
                            READ_CONSISTENCIES.read(in),
                            in.readLong(),
                            in.readLong());
            case CLOSE_SESSION ->
                    new CloseSessionEntry(
                            term,
                            timestamp,
                            in.readNonNegativeLong(),
                            in.readBoolean(),
                            in.readBoolean());
            case KEEP_ALIVE -> readKeepAlive(in, term, timestamp);
            case COMMAND ->
                    new CommandEntry(
                            term,
                            timestamp,
                            in.readNonNegativeLong(),
                            in.readNonNegativeLong(),
                            new PrimitiveOperation(writeOperation, in.readBytes()));
            default -> throw in.malformed("unknown entry type " + type);
        };
    }

    private static KeepAliveEntry readKeepAlive(WireReader in, long term, long timestamp) {
        long[] sessions = AtomixFields.readLongs(in);
        long[] commands = AtomixFields.readLongs(in);
        long[] events = AtomixFields.readLongs(in);
        if (commands.length != sessions.length || events.length != sessions.length) {
            throw in.malformed("the arrays of a keep-alive entry differ in length");
        }
        return new KeepAliveEntry(term, timestamp, sessions, commands, events);
    }

    private static void writeHeader(WireWriter out, int type, TimestampedEntry entry) {
        out.writeByte(type);
        out.writeLong(entry.term());
        out.writeLong(entry.timestamp());
    }

    private void requireKnownService(String name) {
        if (!name.equals(serviceName)) {
            throw new IllegalArgumentException("unknown service in log entry: " + name);
        }
    }
}
