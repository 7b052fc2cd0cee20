package dev.portolan.control.engines.atomix.wire;

import dev.portolan.control.raft.wire.WireCodec;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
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
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.protocol.ReconfigureResponse;
import io.atomix.protocols.raft.protocol.TransferRequest;
import io.atomix.protocols.raft.protocol.TransferResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.CloseSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.atomix.protocols.raft.storage.log.entry.KeepAliveEntry;
import io.atomix.protocols.raft.storage.log.entry.OpenSessionEntry;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Generates a random request and reply for every Atomix RPC, deterministically for a given seed.
 */
final class RandomAtomixMessages {
    static final OperationId WRITE = OperationId.command("w");
    static final String SERVICE = "log";
    static final byte[] CONFIGURATION = {1, 2, 3};
    static final AtomixRpcs MESSAGES =
            new AtomixRpcs(new AtomixEntryCodec(SERVICE, CONFIGURATION, WRITE), 1024 * 1024);

    private final RandomGenerator random;

    RandomAtomixMessages(RandomGenerator random) {
        this.random = random;
    }

    /** A message and its codec. */
    record Sample<T>(WireCodec<T> codec, T value) {
        byte[] bytes() {
            return codec.encode(value);
        }

        /** Decodes the bytes and encodes the result again. */
        byte[] roundTrip(byte[] bytes) {
            return codec.encode(codec.decode(bytes));
        }
    }

    /** Returns one sample of each message, keyed by codec name. */
    Map<String, Sample<?>> all() {
        Map<String, Sample<?>> samples = new LinkedHashMap<>();
        add(
                samples,
                AtomixRpcs.JOIN,
                new JoinRequest(member()),
                configurationResponse(JoinResponse::new));
        add(
                samples,
                AtomixRpcs.LEAVE,
                new LeaveRequest(member()),
                configurationResponse(LeaveResponse::new));
        add(
                samples,
                AtomixRpcs.CONFIGURE,
                new ConfigureRequest(
                        nonNegativeLong(), id(), nonNegativeLong(), nonNegativeLong(), members()),
                new ConfigureResponse(status(), error()));
        add(
                samples,
                AtomixRpcs.RECONFIGURE,
                new ReconfigureRequest(member(), nonNegativeLong(), nonNegativeLong()),
                configurationResponse(ReconfigureResponse::new));
        add(
                samples,
                AtomixRpcs.TRANSFER,
                TransferRequest.builder().withMember(MemberId.from(id())).build(),
                new TransferResponse(status(), error()));
        add(
                samples,
                AtomixRpcs.POLL,
                new PollRequest(nonNegativeLong(), id(), nonNegativeLong(), nonNegativeLong()),
                new PollResponse(status(), error(), nonNegativeLong(), random.nextBoolean()));
        add(
                samples,
                AtomixRpcs.VOTE,
                new VoteRequest(nonNegativeLong(), id(), nonNegativeLong(), nonNegativeLong()),
                new VoteResponse(status(), error(), nonNegativeLong(), random.nextBoolean()));
        add(
                samples,
                MESSAGES.install(),
                new InstallRequest(
                        nonNegativeLong(),
                        MemberId.from(id()),
                        nonNegativeLong(),
                        nonNegativeLong(),
                        random.nextInt(),
                        random.nextInt(Integer.MAX_VALUE),
                        bytes(2_000),
                        random.nextBoolean()),
                new InstallResponse(status(), error()));
        add(
                samples,
                MESSAGES.append(),
                new AppendRequest(
                        nonNegativeLong(),
                        id(),
                        nonNegativeLong(),
                        nonNegativeLong(),
                        entries(),
                        nonNegativeLong()),
                new AppendResponse(
                        status(),
                        error(),
                        nonNegativeLong(),
                        random.nextBoolean(),
                        nonNegativeLong()));
        return samples;
    }

    private static <Q, R> void add(
            Map<String, Sample<?>> samples, AtomixRpc<Q, R> message, Q request, R reply) {
        samples.put(message.request().name(), new Sample<>(message.request(), request));
        samples.put(message.reply().name(), new Sample<>(message.reply(), reply));
    }

    private List<RaftLogEntry> entries() {
        List<RaftLogEntry> entries = new ArrayList<>();
        entries.add(new InitializeEntry(nonNegativeLong(), time()));
        entries.add(new ConfigurationEntry(nonNegativeLong(), time(), members()));
        entries.add(
                new OpenSessionEntry(
                        nonNegativeLong(),
                        time(),
                        id(),
                        SERVICE,
                        SERVICE,
                        CONFIGURATION,
                        pick(ReadConsistency.values()),
                        nonNegativeLong(),
                        nonNegativeLong()));
        entries.add(
                new CloseSessionEntry(
                        nonNegativeLong(),
                        time(),
                        nonNegativeLong(),
                        random.nextBoolean(),
                        random.nextBoolean()));
        int sessions = random.nextInt(4);
        entries.add(
                new KeepAliveEntry(
                        nonNegativeLong(),
                        time(),
                        longs(sessions),
                        longs(sessions),
                        longs(sessions)));
        for (int i = random.nextInt(5); i >= 0; i--) {
            entries.add(
                    new CommandEntry(
                            nonNegativeLong(),
                            time(),
                            nonNegativeLong(),
                            nonNegativeLong(),
                            new PrimitiveOperation(WRITE, bytes(300))));
        }
        return entries;
    }

    private interface ConfigurationResponseFactory<R> {
        R create(
                Status status,
                @Nullable RaftError error,
                long index,
                long term,
                long time,
                Collection<RaftMember> members);
    }

    private <R> R configurationResponse(ConfigurationResponseFactory<R> factory) {
        return factory.create(
                status(), error(), nonNegativeLong(), nonNegativeLong(), time(), members());
    }

    private Status status() {
        return random.nextBoolean() ? Status.OK : Status.ERROR;
    }

    private @Nullable RaftError error() {
        return random.nextBoolean()
                ? null
                : new RaftError(pick(RaftError.Type.values()), "because of " + id());
    }

    private Collection<RaftMember> members() {
        List<RaftMember> members = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            members.add(member());
        }
        return members;
    }

    private RaftMember member() {
        return new DefaultRaftMember(
                MemberId.from(id()),
                pick(RaftMember.Type.values()),
                Instant.ofEpochSecond(
                        random.nextLong(4_000_000_000L), random.nextInt(999_999_999)));
    }

    private <E> E pick(E[] values) {
        return values[random.nextInt(values.length)];
    }

    private String id() {
        return "node-" + random.nextInt(1_000) + "é".repeat(random.nextInt(3));
    }

    private long time() {
        return random.nextLong();
    }

    private long nonNegativeLong() {
        return random.nextLong() >>> 1;
    }

    private long[] longs(int count) {
        return random.longs(count).toArray();
    }

    private byte[] bytes(int maxLength) {
        byte[] bytes = new byte[random.nextInt(maxLength)];
        random.nextBytes(bytes);
        return bytes;
    }
}
