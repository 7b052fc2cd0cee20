package dev.portolan.control.engines.atomix.wire;

import dev.portolan.control.engines.atomix.wire.AtomixFields.ResponseStatus;
import dev.portolan.control.raft.peer.MessageKind;
import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;

import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigurationResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.protocol.ReconfigureResponse;
import io.atomix.protocols.raft.protocol.TransferRequest;
import io.atomix.protocols.raft.protocol.TransferResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The RPCs between Atomix servers, each with its wire code, size limits and codecs. {@code POLL} is
 * Atomix's name for PreVote.
 */
public final class AtomixRpcs {
    /** The size limit of messages that carry neither entries nor snapshot data. */
    private static final int MAX_SMALL_MESSAGE_BYTES = 16 * 1024;

    public static final AtomixRpc<JoinRequest, JoinResponse> JOIN =
            smallRpc(
                    1,
                    "join",
                    (out, request) -> AtomixFields.writeMember(out, request.member()),
                    in -> new JoinRequest(AtomixFields.readMember(in)),
                    AtomixRpcs::writeConfigurationResponse,
                    in -> readConfigurationResponse(in, JoinResponse::new));
    public static final AtomixRpc<LeaveRequest, LeaveResponse> LEAVE =
            smallRpc(
                    2,
                    "leave",
                    (out, request) -> AtomixFields.writeMember(out, request.member()),
                    in -> new LeaveRequest(AtomixFields.readMember(in)),
                    AtomixRpcs::writeConfigurationResponse,
                    in -> readConfigurationResponse(in, LeaveResponse::new));
    public static final AtomixRpc<ConfigureRequest, ConfigureResponse> CONFIGURE =
            smallRpc(
                    3,
                    "configure",
                    AtomixRpcs::writeConfigure,
                    AtomixRpcs::readConfigure,
                    AtomixRpcs::writeStatus,
                    in -> readStatusResponse(in, ConfigureResponse::new));
    public static final AtomixRpc<ReconfigureRequest, ReconfigureResponse> RECONFIGURE =
            smallRpc(
                    4,
                    "reconfigure",
                    (out, request) -> {
                        AtomixFields.writeMember(out, request.member());
                        out.writeLong(request.index());
                        out.writeLong(request.term());
                    },
                    in ->
                            new ReconfigureRequest(
                                    AtomixFields.readMember(in),
                                    in.readNonNegativeLong(),
                                    in.readNonNegativeLong()),
                    AtomixRpcs::writeConfigurationResponse,
                    in -> readConfigurationResponse(in, ReconfigureResponse::new));
    public static final AtomixRpc<TransferRequest, TransferResponse> TRANSFER =
            smallRpc(
                    6,
                    "transfer",
                    (out, request) -> AtomixFields.writeMemberId(out, request.member()),
                    in ->
                            TransferRequest.builder()
                                    .withMember(AtomixFields.readMemberId(in))
                                    .build(),
                    AtomixRpcs::writeStatus,
                    in -> readStatusResponse(in, TransferResponse::new));
    public static final AtomixRpc<PollRequest, PollResponse> POLL =
            smallRpc(
                    7,
                    "poll",
                    (out, request) -> {
                        out.writeLong(request.term());
                        AtomixFields.writeMemberId(out, request.candidate());
                        out.writeLong(request.lastLogIndex());
                        out.writeLong(request.lastLogTerm());
                    },
                    in ->
                            new PollRequest(
                                    in.readNonNegativeLong(),
                                    in.readString(),
                                    in.readNonNegativeLong(),
                                    in.readNonNegativeLong()),
                    (out, reply) -> {
                        writeStatus(out, reply);
                        out.writeLong(reply.term());
                        out.writeBoolean(reply.accepted());
                    },
                    in -> {
                        ResponseStatus header = ResponseStatus.read(in);
                        return new PollResponse(
                                header.status(), header.error(), in.readLong(), in.readBoolean());
                    });
    public static final AtomixRpc<VoteRequest, VoteResponse> VOTE =
            smallRpc(
                    8,
                    "vote",
                    (out, request) -> {
                        out.writeLong(request.term());
                        AtomixFields.writeMemberId(out, request.candidate());
                        out.writeLong(request.lastLogIndex());
                        out.writeLong(request.lastLogTerm());
                    },
                    in ->
                            new VoteRequest(
                                    in.readNonNegativeLong(),
                                    in.readString(),
                                    in.readNonNegativeLong(),
                                    in.readNonNegativeLong()),
                    (out, reply) -> {
                        writeStatus(out, reply);
                        out.writeLong(reply.term());
                        out.writeBoolean(reply.voted());
                    },
                    in -> {
                        ResponseStatus header = ResponseStatus.read(in);
                        return new VoteResponse(
                                header.status(), header.error(), in.readLong(), in.readBoolean());
                    });

    private final AtomixRpc<InstallRequest, InstallResponse> install;
    private final AtomixRpc<AppendRequest, AppendResponse> append;

    /**
     * @param entries the codec for log entries
     * @param maxBulkBytes the size limit of a request with entries or a snapshot chunk
     */
    public AtomixRpcs(AtomixEntryCodec entries, int maxBulkBytes) {
        this.install =
                new AtomixRpc<>(
                        new MessageKind(5, "install", maxBulkBytes, MAX_SMALL_MESSAGE_BYTES),
                        new WireCodec<>(
                                "install request",
                                AtomixRpcs::writeInstall,
                                AtomixRpcs::readInstall),
                        new WireCodec<>(
                                "install reply",
                                AtomixRpcs::writeStatus,
                                in -> readStatusResponse(in, InstallResponse::new)));
        this.append =
                new AtomixRpc<>(
                        new MessageKind(9, "append", maxBulkBytes, MAX_SMALL_MESSAGE_BYTES),
                        new WireCodec<>(
                                "append request",
                                (out, request) -> writeAppend(out, request, entries),
                                in -> readAppend(in, entries)),
                        new WireCodec<>(
                                "append reply",
                                AtomixRpcs::writeAppendResponse,
                                AtomixRpcs::readAppendResponse));
    }

    public AtomixRpc<InstallRequest, InstallResponse> install() {
        return install;
    }

    public AtomixRpc<AppendRequest, AppendResponse> append() {
        return append;
    }

    private interface Writer<T> extends BiConsumer<WireWriter, T> {}

    private static <Q, R> AtomixRpc<Q, R> smallRpc(
            int code,
            String name,
            Writer<Q> writeRequest,
            Function<WireReader, Q> readRequest,
            Writer<R> writeReply,
            Function<WireReader, R> readReply) {
        return new AtomixRpc<>(
                new MessageKind(code, name, MAX_SMALL_MESSAGE_BYTES, MAX_SMALL_MESSAGE_BYTES),
                new WireCodec<>(name + " request", writeRequest, readRequest),
                new WireCodec<>(name + " reply", writeReply, readReply));
    }

    private static void writeAppend(
            WireWriter out, AppendRequest request, AtomixEntryCodec entryCodec) {
        out.writeLong(request.term());
        AtomixFields.writeMemberId(out, request.leader());
        out.writeLong(request.prevLogIndex());
        out.writeLong(request.prevLogTerm());
        out.writeLong(request.commitIndex());
        out.writeInt(request.entries().size());
        request.entries().forEach(entry -> entryCodec.write(out, entry));
    }

    private static AppendRequest readAppend(WireReader in, AtomixEntryCodec codec) {
        long term = in.readNonNegativeLong();
        String leader = in.readString();
        long previousIndex = in.readNonNegativeLong();
        long previousTerm = in.readNonNegativeLong();
        long commitIndex = in.readNonNegativeLong();
        int count = in.readCount(AtomixEntryCodec.MIN_ENTRY_BYTES);
        List<RaftLogEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(codec.read(in));
        }
        return new AppendRequest(term, leader, previousIndex, previousTerm, entries, commitIndex);
    }

    private static void writeAppendResponse(WireWriter out, AppendResponse reply) {
        writeStatus(out, reply);
        out.writeLong(reply.term());
        out.writeBoolean(reply.succeeded());
        out.writeLong(reply.lastLogIndex());
    }

    private static AppendResponse readAppendResponse(WireReader in) {
        ResponseStatus header = ResponseStatus.read(in);
        return new AppendResponse(
                header.status(), header.error(), in.readLong(), in.readBoolean(), in.readLong());
    }

    private static void writeInstall(WireWriter out, InstallRequest request) {
        out.writeLong(request.term());
        AtomixFields.writeMemberId(out, request.leader());
        out.writeLong(request.snapshotIndex());
        out.writeLong(request.snapshotTimestamp());
        out.writeInt(request.snapshotVersion());
        out.writeInt(request.chunkOffset());
        out.writeBoolean(request.complete());
        out.writeBytes(request.data());
    }

    private static InstallRequest readInstall(WireReader in) {
        long term = in.readNonNegativeLong();
        var leader = AtomixFields.readMemberId(in);
        long index = in.readNonNegativeLong();
        long timestamp = in.readNonNegativeLong();
        int version = in.readInt();
        int offset = in.readInt();
        if (offset < 0) {
            throw in.malformed("negative snapshot chunk offset " + offset);
        }
        boolean complete = in.readBoolean();
        return new InstallRequest(
                term, leader, index, timestamp, version, offset, in.readBytes(), complete);
    }

    private static void writeConfigure(WireWriter out, ConfigureRequest request) {
        out.writeLong(request.term());
        AtomixFields.writeMemberId(out, request.leader());
        out.writeLong(request.index());
        out.writeLong(request.timestamp());
        AtomixFields.writeMembers(out, request.members());
    }

    private static ConfigureRequest readConfigure(WireReader in) {
        return new ConfigureRequest(
                in.readNonNegativeLong(),
                in.readString(),
                in.readNonNegativeLong(),
                in.readNonNegativeLong(),
                AtomixFields.readMembers(in));
    }

    private static void writeStatus(WireWriter out, RaftResponse reply) {
        ResponseStatus.of(reply).write(out);
    }

    private static <R> R readStatusResponse(
            WireReader in, BiFunction<RaftResponse.Status, RaftError, R> factory) {
        ResponseStatus header = ResponseStatus.read(in);
        return factory.apply(header.status(), header.error());
    }

    private static void writeConfigurationResponse(WireWriter out, ConfigurationResponse reply) {
        writeStatus(out, reply);
        out.writeLong(reply.index());
        out.writeLong(reply.term());
        out.writeLong(reply.timestamp());
        AtomixFields.writeMembers(out, reply.members());
    }

    /** The constructor shared by the responses to membership changes. */
    private interface ConfigurationResponseFactory<R> {
        R create(
                RaftResponse.Status status,
                @Nullable RaftError error,
                long index,
                long term,
                long timestamp,
                Collection<RaftMember> members);
    }

    private static <R> R readConfigurationResponse(
            WireReader in, ConfigurationResponseFactory<R> factory) {
        ResponseStatus header = ResponseStatus.read(in);
        return factory.create(
                header.status(),
                header.error(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                AtomixFields.readMembers(in));
    }
}
