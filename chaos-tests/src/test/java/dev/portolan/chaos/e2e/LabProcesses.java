package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.control.ResourceHistory;
import dev.portolan.chaos.control.ResourceSample;
import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Portolan's processes in the lab: the control nodes, and the JVMs in the members' pods. */
record LabProcesses(LabFederation lab) {
    private static final List<String> NODES = List.of("alpha", "beta", "gamma", "gamma/gamma-2");

    /** A warning, an error, or a failure that is logged as information because it is retried. */
    private static final Pattern FAILURE =
            Pattern.compile("(\\S+) (?:WARN|ERROR|INFO +\\S+ event=\\S+-failed) .*");

    /** Returns names such as {@code control-1} and {@code beta volume-agent}. */
    Set<String> names() {
        return pids().keySet();
    }

    void sampleInto(ResourceHistory history) throws IOException {
        for (var process : pids().entrySet()) {
            String name = process.getKey();
            long pid = process.getValue();
            if (name.startsWith("control-")) {
                int node = Integer.parseInt(name.replace("control-", ""));
                Path data = LabFederation.nodeDirectory(node).resolve("data");
                history.add(name, ResourceSample.measure(pid, data, series(node).size()));
            } else { // The agents serve no metrics.
                String data = name.endsWith("volume-agent") ? "var/lib/portolan-volumes" : "tmp";
                history.add(
                        name,
                        ResourceSample.measure(pid, Path.of("/proc/" + pid, "root", data), 0));
            }
        }
    }

    List<String> series(int node) {
        return lab.control(node)
                .run("get", "--raw", "/metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Returns the failures that any of the processes has logged, each after its place. */
    List<String> failuresSince(Instant start) {
        Map<String, String> logs = new TreeMap<>();
        for (int node = 1; node <= lab.controlNodes(); node++) {
            logs.put("control-" + node, lab.controlLog(node));
        }
        for (String node : NODES) {
            String read =
                    "find \"$0\"/var/log/pods -path '*/portolan-system_*' -name '*.log' -exec cat"
                            + " {} +";
            logs.put(
                    node,
                    CommandResult.run(List.of("sh", "-c", read, directoryOf(node)), "").success());
        }
        List<String> failures = new ArrayList<>();
        logs.forEach((place, log) ->
                FAILURE.matcher(log)
                        .results()
                        .filter(line ->
                                OffsetDateTime.parse(line.group(1)).toInstant().isAfter(start))
                        .forEach(line -> failures.add(place + ": " + line.group())));
        return failures;
    }

    private Map<String, Long> pids() {
        Map<String, Long> pids = new TreeMap<>();
        for (int node = 1; node <= lab.controlNodes(); node++) {
            pids.put("control-" + node, pidIn(LabFederation.nodeDirectory(node)));
        }
        for (String node : NODES) {
            for (ProcessHandle process :
                    ProcessHandle.of(pidIn(Path.of(directoryOf(node))))
                            .orElseThrow()
                            .descendants()
                            .toList()) {
                List<String> arguments = List.of(process.info().arguments().orElse(new String[0]));
                int jar = arguments.indexOf("/opt/portolan/portolan.jar");
                if (jar >= 0) {
                    String command = arguments.get(jar + 1);
                    // Only the volume agent is bound to a node.
                    String place =
                            command.equals("volume-agent") ? node : node.replaceAll("/.*", "");
                    pids.put(place + " " + command, process.pid());
                }
            }
        }
        assertThat(pids)
                .as("the control nodes, the volume agents, and each member's agent and resolver")
                .hasSize(lab.controlNodes() + NODES.size() + 2 * LabFederation.MEMBERS.size());
        return pids;
    }

    private static String directoryOf(String node) {
        return LabLayout.clusterDirectory(node).toString();
    }

    private static long pidIn(Path directory) {
        return Long.parseLong(LabFederation.read(directory.resolve("pid")).strip());
    }
}
