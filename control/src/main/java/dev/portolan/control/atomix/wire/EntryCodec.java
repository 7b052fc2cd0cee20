package dev.portolan.control.atomix.wire;

import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;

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
 * The wire format of Atomix log entries. The log has one service and one operation, so the decoder supplies them locally. The same goes for the service configuration, which Atomix would deserialize with Kryo.
 */
public final class EntryCodec {
    private static final int INITIALIZE = 1;
    private static final int CONFIGURATION = 2;
    private static final int OPEN_SESSION = 3;
    private static final int CLOSE_SESSION = 4;
    private static final int KEEP_ALIVE = 5;
    private static final int COMMAND = 6;
    private static final Numbered<ReadConsistency> READS =
            new Numbered<>(
                    List.of(
                            ReadConsistency.SEQUENTIAL,
                            ReadConsistency.LINEARIZABLE_LEASE,
                            ReadConsistency.LINEARIZABLE));

    /**
 * The size of the header: type, term and timestamp.
 */
    static final int SMALLEST = 1 + 2 * Long.BYTES;

    private final String service;
    private final byte[] configuration;
    private final OperationId write;

    /**
 * @param service the name of the log's only service
 * @param configuration the service configuration in Atomix's serialized form
 * @param write the only operation written to the log
 */
    public EntryCodec(String service, byte[] configuration, OperationId write) {
        this.service = service;
        this.configuration = configuration.clone();
        this.write = write;
    }

    void write(WireWriter out, RaftLogEntry entry) {
        switch (entry) {
            case InitializeEntry begun -> head(out, INITIALIZE, begun);
            case ConfigurationEntry configured -> {
                head(out, CONFIGURATION, configured);
                Parts.members(out, configured.members());
            }
            case OpenSessionEntry opened -> {
                head(out, OPEN_SESSION, opened);
                check(opened.serviceName());
                check(opened.serviceType());
                out.text(opened.memberId());
                READS.write(out, opened.readConsistency());
                out.number(opened.minTimeout());
                out.number(opened.maxTimeout());
            }
            case CloseSessionEntry closed -> {
                head(out, CLOSE_SESSION, closed);
                out.number(closed.session());
                out.flag(closed.expired());
                out.flag(closed.delete());
            }
            case KeepAliveEntry kept -> {
                head(out, KEEP_ALIVE, kept);
                Parts.numbers(out, kept.sessionIds());
                Parts.numbers(out, kept.commandSequenceNumbers());
                Parts.numbers(out, kept.eventIndexes());
            }
            case CommandEntry command -> {
                head(out, COMMAND, command);
                if (!command.operation().id().id().equals(write.id())) {
                    throw new IllegalArgumentException(
                            "unsupported operation in log entry: " + command.operation().id());
                }
                out.number(command.session());
                out.number(command.sequenceNumber());
                out.bytes(command.operation().value());
            }
            default ->
                    throw new IllegalArgumentException(
                            "unsupported log entry: " + entry);
        }
    }

    RaftLogEntry read(WireReader in) {
        int type = in.tag();
        long term = in.natural();
        long time = in.number();
        return switch (type) {
            case INITIALIZE -> new InitializeEntry(term, time);
            case CONFIGURATION -> new ConfigurationEntry(term, time, Parts.members(in));
            case OPEN_SESSION ->
                    new OpenSessionEntry(
                            term,
                            time,
                            in.text(),
                            service,
                            service,
                            configuration.clone(),
                            READS.read(in),
                            in.number(),
                            in.number());
            case CLOSE_SESSION ->
                    new CloseSessionEntry(term, time, in.natural(), in.flag(), in.flag());
            case KEEP_ALIVE -> keepAlive(in, term, time);
            case COMMAND ->
                    new CommandEntry(
                            term,
                            time,
                            in.natural(),
                            in.natural(),
                            new PrimitiveOperation(write, in.bytes()));
            default -> throw in.malformed("unknown entry type " + type);
        };
    }

    private static KeepAliveEntry keepAlive(WireReader in, long term, long time) {
        long[] sessions = Parts.numbers(in);
        long[] commands = Parts.numbers(in);
        long[] events = Parts.numbers(in);
        if (commands.length != sessions.length || events.length != sessions.length) {
            throw in.malformed("the arrays of a keep-alive entry differ in length");
        }
        return new KeepAliveEntry(term, time, sessions, commands, events);
    }

    private static void head(WireWriter out, int type, TimestampedEntry entry) {
        out.tag(type);
        out.number(entry.term());
        out.number(entry.timestamp());
    }

    private void check(String named) {
        if (!named.equals(service)) {
            throw new IllegalArgumentException("unknown service in log entry: " + named);
        }
    }
}
