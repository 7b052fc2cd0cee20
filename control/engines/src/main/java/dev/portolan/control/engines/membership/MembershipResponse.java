package dev.portolan.control.engines.membership;

import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.ControlCluster.Done;
import dev.portolan.model.control.ControlCluster.Node;
import dev.portolan.model.control.ControlCluster.Outcome;
import dev.portolan.model.control.ControlCluster.Progress;
import dev.portolan.model.control.ControlCluster.Refused;
import dev.portolan.model.control.ControlCluster.Role;
import dev.portolan.model.control.ControlCluster.View;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The response to a {@link MembershipRequest}, with its wire encoding. */
public sealed interface MembershipResponse {
    WireCodec<MembershipResponse> CODEC =
            new WireCodec<>(
                    "membership response", MembershipResponse::write, MembershipResponse::read);

    record NodeList(View view) implements MembershipResponse {}

    record ChangeResult(Outcome outcome) implements MembershipResponse {}

    /** The receiver is not the leader, and the request had no effect. */
    record NotLeader() implements MembershipResponse {}

    private static void write(WireWriter out, MembershipResponse response) {
        switch (response) {
            case NodeList nodeList -> {
                out.writeByte(1);
                out.writeString(nodeList.view().seenBy().value());
                out.writeInt(nodeList.view().nodes().size());
                nodeList.view().nodes().forEach(node -> writeNode(out, node));
            }
            case ChangeResult changeResult -> {
                switch (changeResult.outcome()) {
                    case Done done -> {
                        out.writeByte(2);
                        out.writeString(done.node().value());
                    }
                    case Refused refused -> {
                        out.writeByte(3);
                        out.writeByte(refused.reason().ordinal());
                        out.writeString(refused.message());
                    }
                }
            }
            case NotLeader notLeader -> out.writeByte(4);
        }
    }

    private static MembershipResponse read(WireReader in) {
        int tag = in.readByte();
        return switch (tag) {
            case 1 -> {
                NodeName seenBy = new NodeName(in.readString());
                int count = in.readCount(2);
                List<Node> nodes = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    nodes.add(readNode(in));
                }
                yield new NodeList(new View(seenBy, nodes));
            }
            case 2 -> new ChangeResult(new Done(new NodeName(in.readString())));
            case 3 ->
                    new ChangeResult(
                            new Refused(in.readEnum(Refused.Reason.values()), in.readString()));
            case 4 -> new NotLeader();
            default -> throw in.malformed("unknown response type " + tag);
        };
    }

    private static void writeNode(WireWriter out, Node node) {
        writeAddress(out, node.address());
        out.writeByte(node.role().ordinal());
        out.writeBoolean(node.progress().isPresent());
        node.progress()
                .ifPresent(progress -> {
                    out.writeLong(progress.lagEntries());
                    out.writeLong(progress.sinceLastContact().toNanos());
                });
    }

    private static Node readNode(WireReader in) {
        NodeAddress address = readAddress(in);
        Role role = in.readEnum(ControlCluster.Role.values());
        return new Node(
                address,
                role,
                in.readBoolean()
                        ? Optional.of(new Progress(in.readLong(), Duration.ofNanos(in.readLong())))
                        : Optional.empty());
    }

    static void writeAddress(WireWriter out, NodeAddress address) {
        out.writeString(address.node().value());
        out.writeString(address.host());
        out.writeInt(address.port());
    }

    static NodeAddress readAddress(WireReader in) {
        return new NodeAddress(new NodeName(in.readString()), in.readString(), in.readInt());
    }
}
