package dev.portolan.daemon.demo;

import dev.portolan.daemon.client.ClientException;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.network.CutMode;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The interpreter of the commands that a user types into the running demo to inject faults into member clusters.
 */
final class Plug {
    static final String COMMANDS =
            """
            kill MEMBER              power it off (undo: restart MEMBER)
            pause MEMBER             freeze all its processes (undo: resume MEMBER)
            cut MEMBER               drop all its network traffic (undo: restore MEMBER)
            delay MEMBER MEMBER MS   set the round-trip time between two members
            fill MEMBER              use up its free capacity (undo: empty MEMBER)
            """;

    private final SimulatedFleet fleet;

    Plug(SimulatedFleet fleet) {
        this.fleet = fleet;
    }

    /**
 * Executes one command, and returns a confirmation, an error message or the usage text.
 */
    String pull(String line) throws InterruptedException {
        String[] words = line.strip().split("\\s+");
        try {
            return words.length == 4 && words[0].equals("delay")
                    ? delay(name(words[1]), name(words[2]), Double.parseDouble(words[3]))
                    : words.length == 2 ? act(words[0], fleet.member(name(words[1]))) : usage();
        } catch (IllegalArgumentException | IllegalStateException | ClientException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String act(String verb, SimulatedCluster member) throws InterruptedException {
        switch (verb) {
            case "kill" -> member.kill();
            case "restart" -> member.restart();
            case "pause" -> member.pause();
            case "resume" -> member.resume();
            case "fill" -> Neighbour.movesInto(member);
            case "empty" -> Neighbour.leaves(member);
            case "cut" -> fleet.network().cut(member.name(), CutMode.HANG);
            case "restore" -> fleet.network().restore(member.name());
            default -> {
                return usage();
            }
        }
        return verb + " " + member.name() + ": done";
    }

    private String delay(ClusterName one, ClusterName other, double millis) {
        fleet.network().setRoundTrip(one, other, millis);
        return "the round trip between " + one + " and " + other + " is now " + millis + " ms";
    }

    private static ClusterName name(String text) {
        return new ClusterName(text);
    }

    private String usage() {
        List<String> names = fleet.members().stream().map(member -> member.name().value()).toList();
        return "available commands:\n" + COMMANDS + "members: " + names.stream().collect(Collectors.joining(", "));
    }
}
