package dev.portolan.control.membership;

import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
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

/**
 * The response to a {@link Question}, with its wire encoding.
 */
public sealed interface Answer {
    WireCodec<Answer> CODEC = new WireCodec<>("membership response", Answer::write, Answer::read);

    record Seen(View view) implements Answer {}

    record Became(Outcome outcome) implements Answer {}

    /**
 * The receiver is not the leader, and the request had no effect.
 */
    record NotLeading() implements Answer {}

    private static void write(WireWriter out, Answer answer) {
        switch (answer) {
            case Seen seen -> {
                out.tag(1);
                out.text(seen.view().seenBy().value());
                out.integer(seen.view().nodes().size());
                seen.view().nodes().forEach(node -> node(out, node));
            }
            case Became became -> {
                switch (became.outcome()) {
                    case Done done -> {
                        out.tag(2);
                        out.text(done.node().value());
                    }
                    case Refused refused -> {
                        out.tag(3);
                        out.tag(refused.reason().ordinal());
                        out.text(refused.why());
                    }
                }
            }
            case NotLeading nothing -> out.tag(4);
        }
    }

    private static Answer read(WireReader in) {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> {
                NodeName seenBy = new NodeName(in.text());
                int count = in.count(2);
                List<Node> nodes = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    nodes.add(node(in));
                }
                yield new Seen(new View(seenBy, nodes));
            }
            case 2 -> new Became(new Done(new NodeName(in.text())));
            case 3 -> new Became(new Refused(in.choice(Refused.Reason.values()), in.text()));
            case 4 -> new NotLeading();
            default -> throw in.malformed("unknown response type " + tag);
        };
    }

    private static void node(WireWriter out, Node node) {
        address(out, node.address());
        out.tag(node.role().ordinal());
        out.flag(node.progress().isPresent());
        node.progress()
                .ifPresent(progress -> {
                    out.number(progress.behind());
                    out.number(progress.silent().toNanos());
                });
    }

    private static Node node(WireReader in) {
        NodeAddress address = address(in);
        Role role = in.choice(ControlCluster.Role.values());
        return new Node(
                address,
                role,
                in.flag()
                        ? Optional.of(new Progress(in.number(), Duration.ofNanos(in.number())))
                        : Optional.empty());
    }

    static void address(WireWriter out, NodeAddress address) {
        out.text(address.node().value());
        out.text(address.host());
        out.integer(address.port());
    }

    static NodeAddress address(WireReader in) {
        return new NodeAddress(new NodeName(in.text()), in.text(), in.integer());
    }
}
