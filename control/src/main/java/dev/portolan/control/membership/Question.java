package dev.portolan.control.membership;

import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * An administrative request that a control node forwards to the leader, with its wire encoding.
 */
public sealed interface Question {
    WireCodec<Question> CODEC =
            new WireCodec<>("membership request", Question::write, Question::read);

    /**
 * Returns the node that the request names, if any.
 */
    default Optional<NodeName> about() {
        return switch (this) {
            case Look look -> Optional.empty();
            case Add add -> Optional.of(add.node().node());
            case Remove remove -> Optional.of(remove.node());
            case Transfer transfer -> transfer.to();
        };
    }

    record Look() implements Question {}

    record Add(NodeAddress node) implements Question {}

    record Remove(NodeName node, boolean force) implements Question {}

    record Transfer(Optional<NodeName> to) implements Question {}

    private static void write(WireWriter out, Question question) {
        switch (question) {
            case Look look -> out.tag(1);
            case Add add -> {
                out.tag(2);
                Answer.address(out, add.node());
            }
            case Remove remove -> {
                out.tag(3);
                out.text(remove.node().value());
                out.flag(remove.force());
            }
            case Transfer transfer -> {
                out.tag(4);
                out.text(transfer.to().map(NodeName::value).orElse(""));
            }
        }
    }

    private static Question read(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> new Look();
            case 2 -> new Add(Answer.address(in));
            case 3 -> new Remove(new NodeName(in.text()), in.flag());
            case 4 ->
                    new Transfer(
                            Optional.of(in.text())
                                    .filter(name -> !name.isEmpty())
                                    .map(NodeName::new));
            default -> throw in.malformed("unknown request type " + tag);
        };
    }
}
