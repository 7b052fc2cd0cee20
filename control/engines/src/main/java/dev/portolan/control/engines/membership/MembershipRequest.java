package dev.portolan.control.engines.membership;

import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.Optional;

/** An administrative request that a control node forwards to the leader, with its wire encoding. */
public sealed interface MembershipRequest {
    WireCodec<MembershipRequest> CODEC =
            new WireCodec<>(
                    "membership request", MembershipRequest::write, MembershipRequest::read);

    /** Returns the node that the request names, if any. */
    default Optional<NodeName> target() {
        return switch (this) {
            case ListNodes listNodes -> Optional.empty();
            case Add add -> Optional.of(add.node().node());
            case Remove remove -> Optional.of(remove.node());
            case Transfer transfer -> transfer.to();
        };
    }

    record ListNodes() implements MembershipRequest {}

    record Add(NodeAddress node) implements MembershipRequest {}

    record Remove(NodeName node, boolean force) implements MembershipRequest {}

    record Transfer(Optional<NodeName> to) implements MembershipRequest {}

    private static void write(WireWriter out, MembershipRequest request) {
        switch (request) {
            case ListNodes listNodes -> out.writeByte(1);
            case Add add -> {
                out.writeByte(2);
                MembershipResponse.writeAddress(out, add.node());
            }
            case Remove remove -> {
                out.writeByte(3);
                out.writeString(remove.node().value());
                out.writeBoolean(remove.force());
            }
            case Transfer transfer -> {
                out.writeByte(4);
                out.writeString(transfer.to().map(NodeName::value).orElse(""));
            }
        }
    }

    private static MembershipRequest read(WireReader in) {
        int tag = in.readByte();
        return switch (tag) {
            case 1 -> new ListNodes();
            case 2 -> new Add(MembershipResponse.readAddress(in));
            case 3 -> new Remove(new NodeName(in.readString()), in.readBoolean());
            case 4 ->
                    new Transfer(
                            Optional.of(in.readString())
                                    .filter(name -> !name.isEmpty())
                                    .map(NodeName::new));
            default -> throw in.malformed("unknown request type " + tag);
        };
    }
}
