package dev.portolan.control.raft;

import dev.portolan.control.raft.RaftMessage.Excluded.Reason;
import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;

import java.util.ArrayList;
import java.util.List;

/** The wire encoding of a {@link RaftMessage}. Never reuse a type code. */
public final class RaftMessageCodec {
    /** The size limit of one message. The leader splits entries across messages as needed. */
    public static final int MAX_MESSAGE_BYTES = 4 * 1024 * 1024;

    public static final WireCodec<RaftMessage> CODEC =
            new WireCodec<>("Raft message", RaftMessageCodec::write, RaftMessageCodec::read);

    private static final int REQUEST_VOTE = 1;
    private static final int REQUEST_VOTE_RESPONSE = 2;
    private static final int APPEND_ENTRIES = 3;
    private static final int APPEND_ENTRIES_RESPONSE = 4;
    private static final int INSTALL_SNAPSHOT = 5;
    private static final int TIMEOUT_NOW = 6;
    private static final int EXCLUDED = 7;
    private static final int RECEIVE_IN_PROGRESS = 8;

    /** The size of an entry's kind, term and payload length. */
    private static final int MIN_ENTRY_BYTES = 1 + Long.BYTES + Integer.BYTES;

    private RaftMessageCodec() {}

    private static void write(WireWriter out, RaftMessage message) {
        switch (message) {
            case RaftMessage.RequestVote request -> {
                out.writeByte(REQUEST_VOTE);
                out.writeLong(request.term());
                writePosition(out, request.lastLog());
                out.writeBoolean(request.preVote());
                out.writeBoolean(request.leadershipTransfer());
                out.writeLong(request.diskId());
            }
            case RaftMessage.RequestVoteResponse vote -> {
                out.writeByte(REQUEST_VOTE_RESPONSE);
                out.writeLong(vote.term());
                out.writeBoolean(vote.preVote());
                out.writeBoolean(vote.voteGranted());
                out.writeLong(vote.diskId());
            }
            case RaftMessage.AppendEntries request -> {
                out.writeByte(APPEND_ENTRIES);
                out.writeLong(request.term());
                out.writeLong(request.sequence());
                writePosition(out, request.prevLog());
                out.writeLong(request.leaderCommit());
                out.writeInt(request.entries().size());
                for (LogEntry entry : request.entries()) {
                    out.writeByte(entry.kind().ordinal());
                    out.writeLong(entry.term());
                    out.writeBytes(entry.payload());
                }
            }
            case RaftMessage.AppendEntriesResponse response -> {
                out.writeByte(APPEND_ENTRIES_RESPONSE);
                out.writeLong(response.term());
                out.writeLong(response.sequence());
                out.writeBoolean(response.success());
                out.writeLong(response.index());
                out.writeLong(response.diskId());
            }
            case RaftMessage.ReceiveInProgress receiveInProgress -> {
                out.writeByte(RECEIVE_IN_PROGRESS);
                out.writeLong(receiveInProgress.term());
                out.writeLong(receiveInProgress.diskId());
            }
            case RaftMessage.InstallSnapshot install -> {
                out.writeByte(INSTALL_SNAPSHOT);
                out.writeLong(install.term());
                out.writeLong(install.sequence());
                writeSnapshot(out, install.snapshot());
            }
            case RaftMessage.TimeoutNow timeoutNow -> {
                out.writeByte(TIMEOUT_NOW);
                out.writeLong(timeoutNow.term());
            }
            case RaftMessage.Excluded exclusion -> {
                out.writeByte(EXCLUDED);
                out.writeLong(exclusion.term());
                out.writeLong(exclusion.commitIndex());
                out.writeByte(exclusion.reason().ordinal());
            }
        }
    }

    private static RaftMessage read(WireReader in) {
        int tag = in.readByte();
        long term = in.readNonNegativeLong();
        return switch (tag) {
            case REQUEST_VOTE ->
                    new RaftMessage.RequestVote(
                            term,
                            readPosition(in),
                            in.readBoolean(),
                            in.readBoolean(),
                            in.readLong());
            case REQUEST_VOTE_RESPONSE ->
                    new RaftMessage.RequestVoteResponse(
                            term, in.readBoolean(), in.readBoolean(), in.readLong());
            case APPEND_ENTRIES -> readAppendEntries(in, term);
            case APPEND_ENTRIES_RESPONSE ->
                    new RaftMessage.AppendEntriesResponse(
                            term,
                            in.readNonNegativeLong(),
                            in.readBoolean(),
                            in.readNonNegativeLong(),
                            in.readLong());
            case RECEIVE_IN_PROGRESS -> new RaftMessage.ReceiveInProgress(term, in.readLong());
            case INSTALL_SNAPSHOT ->
                    new RaftMessage.InstallSnapshot(
                            term, in.readNonNegativeLong(), readSnapshot(in));
            case TIMEOUT_NOW -> new RaftMessage.TimeoutNow(term);
            case EXCLUDED ->
                    new RaftMessage.Excluded(
                            term, in.readNonNegativeLong(), in.readEnum(Reason.values()));
            default -> throw in.malformed("unknown message type " + tag);
        };
    }

    private static RaftMessage readAppendEntries(WireReader in, long term) {
        long sequence = in.readNonNegativeLong();
        LogPosition prevLog = readPosition(in);
        long leaderCommit = in.readNonNegativeLong();
        int count = in.readCount(MIN_ENTRY_BYTES);
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            LogEntry.Kind kind = in.readEnum(LogEntry.Kind.values());
            LogPosition position = new LogPosition(prevLog.index() + i, in.readNonNegativeLong());
            entries.add(new LogEntry(position, kind, in.readBytes()));
        }
        return new RaftMessage.AppendEntries(term, sequence, prevLog, entries, leaderCommit);
    }

    /** Encodes a snapshot. InstallSnapshot and the journal's snapshot files share this format. */
    public static void writeSnapshot(WireWriter out, RaftSnapshot snapshot) {
        writePosition(out, snapshot.lastIncluded());
        out.writeBytes(RaftMembership.CODEC.encode(snapshot.membership()));
        out.writeBytes(snapshot.data());
    }

    /** Decodes the format of {@link #writeSnapshot}. */
    public static RaftSnapshot readSnapshot(WireReader in) {
        return new RaftSnapshot(
                readPosition(in), RaftMembership.CODEC.decode(in.readBytes()), in.readBytes());
    }

    private static void writePosition(WireWriter out, LogPosition position) {
        out.writeLong(position.index());
        out.writeLong(position.term());
    }

    private static LogPosition readPosition(WireReader in) {
        return new LogPosition(in.readNonNegativeLong(), in.readNonNegativeLong());
    }
}
