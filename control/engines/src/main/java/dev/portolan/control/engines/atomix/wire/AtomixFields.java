package dev.portolan.control.engines.atomix.wire;

import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.protocol.RaftResponse;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Codecs for the fields that several Atomix messages share: members, arrays of longs, and the
 * response status.
 */
final class AtomixFields {
    private static final EnumWireCodec<RaftMember.Type> MEMBER_TYPES =
            new EnumWireCodec<>(
                    List.of(
                            RaftMember.Type.INACTIVE,
                            RaftMember.Type.PASSIVE,
                            RaftMember.Type.PROMOTABLE,
                            RaftMember.Type.ACTIVE));
    private static final EnumWireCodec<RaftError.Type> ERRORS =
            new EnumWireCodec<>(
                    List.of(
                            RaftError.Type.NO_LEADER,
                            RaftError.Type.QUERY_FAILURE,
                            RaftError.Type.COMMAND_FAILURE,
                            RaftError.Type.APPLICATION_ERROR,
                            RaftError.Type.ILLEGAL_MEMBER_STATE,
                            RaftError.Type.UNKNOWN_CLIENT,
                            RaftError.Type.UNKNOWN_SESSION,
                            RaftError.Type.UNKNOWN_SERVICE,
                            RaftError.Type.CLOSED_SESSION,
                            RaftError.Type.PROTOCOL_ERROR,
                            RaftError.Type.CONFIGURATION_ERROR,
                            RaftError.Type.UNAVAILABLE));

    /** The size of a member with an empty name: name length, type and timestamp. */
    private static final int MIN_MEMBER_BYTES = Short.BYTES + 1 + Long.BYTES + Integer.BYTES;

    private static final int MAX_MEMBERS = 64;

    private AtomixFields() {}

    /**
     * The status that starts every response.
     *
     * @param error the failure, if Atomix reported one
     */
    record ResponseStatus(RaftResponse.Status status, @Nullable RaftError error) {
        static ResponseStatus of(RaftResponse response) {
            return new ResponseStatus(response.status(), response.error());
        }

        void write(WireWriter out) {
            out.writeBoolean(status == RaftResponse.Status.OK);
            out.writeBoolean(error != null);
            if (error != null) {
                ERRORS.write(out, error.type());
                String message = error.message();
                out.writeString(message == null ? "" : truncate(message));
            }
        }

        static ResponseStatus read(WireReader in) {
            RaftResponse.Status status =
                    in.readBoolean() ? RaftResponse.Status.OK : RaftResponse.Status.ERROR;
            if (!in.readBoolean()) {
                return new ResponseStatus(status, null);
            }
            return new ResponseStatus(status, new RaftError(ERRORS.read(in), in.readString()));
        }

        private static String truncate(String message) {
            int maxChars = WireReader.MAX_STRING_BYTES / 4;
            return message.length() > maxChars ? message.substring(0, maxChars) : message;
        }
    }

    static void writeMemberId(WireWriter out, MemberId id) {
        out.writeString(id.id());
    }

    static MemberId readMemberId(WireReader in) {
        return MemberId.from(in.readString());
    }

    static void writeMember(WireWriter out, RaftMember member) {
        writeMemberId(out, member.memberId());
        MEMBER_TYPES.write(out, member.getType());
        Instant updated = member.getLastUpdated();
        out.writeLong(updated.getEpochSecond());
        out.writeInt(updated.getNano());
    }

    static RaftMember readMember(WireReader in) {
        return new DefaultRaftMember(
                readMemberId(in),
                MEMBER_TYPES.read(in),
                Instant.ofEpochSecond(in.readLong(), in.readInt()));
    }

    /** Writes a list of members; null is written as an empty list. */
    static void writeMembers(WireWriter out, @Nullable Collection<RaftMember> members) {
        Collection<RaftMember> membersOrEmpty = members == null ? List.of() : members;
        out.writeInt(membersOrEmpty.size());
        membersOrEmpty.forEach(member -> writeMember(out, member));
    }

    static Collection<RaftMember> readMembers(WireReader in) {
        int count = in.readCount(MIN_MEMBER_BYTES);
        if (count > MAX_MEMBERS) {
            throw in.malformed(count + " members; a cluster has at most " + MAX_MEMBERS);
        }
        List<RaftMember> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(readMember(in));
        }
        return members;
    }

    static void writeLongs(WireWriter out, long[] numbers) {
        out.writeInt(numbers.length);
        for (long number : numbers) {
            out.writeLong(number);
        }
    }

    static long[] readLongs(WireReader in) {
        long[] numbers = new long[in.readCount(Long.BYTES)];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.readLong();
        }
        return numbers;
    }
}
