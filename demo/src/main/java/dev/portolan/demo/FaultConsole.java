package dev.portolan.demo;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.network.PartitionMode;

import java.util.List;

/**
 * The interpreter of the commands that a user types into the running demo to inject faults into
 * member clusters.
 */
final class FaultConsole {
    static final String USAGE =
            """
            kill MEMBER              power it off (undo: restart MEMBER)
            pause MEMBER             freeze all its processes (undo: resume MEMBER)
            cut MEMBER               drop all its network traffic (undo: restore MEMBER)
            delay MEMBER MEMBER MS   set the round-trip time between two members
            fill MEMBER              use up its free capacity (undo: empty MEMBER)
            """;

    private final SimulatedFleet fleet;

    FaultConsole(SimulatedFleet fleet) {
        this.fleet = fleet;
    }

    /** Executes one command, and returns a confirmation, an error message or the usage text. */
    String execute(String line) throws InterruptedException {
        String[] words = line.strip().split("\\s+");
        try {
            return words.length == 4 && words[0].equals("delay")
                    ? setRoundTrip(name(words[1]), name(words[2]), Double.parseDouble(words[3]))
                    : words.length == 2
                            ? applyFault(words[0], fleet.member(name(words[1])))
                            : usage();
        } catch (IllegalArgumentException | IllegalStateException | ClientException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String applyFault(String verb, SimulatedCluster member) throws InterruptedException {
        switch (verb) {
            case "kill" -> member.kill();
            case "restart" -> member.restart();
            case "pause" -> member.pause();
            case "resume" -> member.resume();
            case "fill" -> NoisyNeighbour.deployTo(member);
            case "empty" -> NoisyNeighbour.removeFrom(member);
            case "cut" -> fleet.network().partition(member.name(), PartitionMode.HANG);
            case "restore" -> fleet.network().heal(member.name());
            default -> {
                return usage();
            }
        }
        return verb + " " + member.name() + ": done";
    }

    private String setRoundTrip(ClusterName first, ClusterName second, double millis) {
        fleet.network().setRoundTrip(first, second, millis);
        return "the round trip between " + first + " and " + second + " is now " + millis + " ms";
    }

    private static ClusterName name(String text) {
        return new ClusterName(text);
    }

    private String usage() {
        List<String> names = fleet.members().stream().map(member -> member.name().value()).toList();
        return "available commands:\n" + USAGE + "members: " + String.join(", ", names);
    }
}
