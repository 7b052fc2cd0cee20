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

/** The JVMs in Portolan's pods: the control nodes in {@link #HOST}, and those in the members. */
record LabProcesses(LabFederation lab) {
    static final String HOST = "host";
    static final List<String> CONTROL_NODES = List.of("portolan-0", "portolan-1", "portolan-2");
    private static final List<String> MEMBER_NODES =
            List.of("alpha", "beta", "gamma", "gamma/gamma-2");

    /** A warning, an error, or a failure that is logged as information because it is retried. */
    private static final Pattern FAILURE =
            Pattern.compile("(\\S+) (?:WARN|ERROR|INFO +\\S+ event=\\S+-failed) .*");

    /** Returns names such as {@code portolan-1} and {@code beta volume-agent}. */
    Set<String> names() {
        return processes().keySet();
    }

    void kill(String name) {
        assertThat(processes().get(name)).matches(ProcessHandle::destroyForcibly);
    }

    void sampleInto(ResourceHistory history) throws IOException {
        String leader = lab.leaderName();
        for (var process : processes().entrySet()) {
            String name = process.getKey();
            long pid = process.getValue().pid();
            boolean isControlNode = CONTROL_NODES.contains(name);
            String data =
                    isControlNode
                            ? "var/lib/portolan"
                            : name.endsWith("volume-agent") ? "var/lib/portolan-volumes" : "tmp";
            history.add(
                    name,
                    name.equals(leader),
                    ResourceSample.measure(
                            pid,
                            Path.of("/proc/" + pid, "root", data),
                            isControlNode
                                    ? series(name).size()
                                    : 0)); // The agents serve no metrics.
        }
    }

    List<String> series(String controlNode) {
        return lab.member(HOST)
                .run(
                        "get",
                        "--raw",
                        "/api/v1/namespaces/portolan/pods/" + controlNode + ":9153/proxy/metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** Returns the failures that any of the processes has logged, each after its node. */
    List<String> failuresSince(Instant start) {
        List<String> failures = new ArrayList<>();
        for (String node : nodes()) {
            String logs = logsOn(node);
            // Until the volume agents come, gamma's second node may run none of the pods.
            assertThat(node.startsWith("gamma") || !logs.isEmpty()).as("logs on " + node).isTrue();
            FAILURE.matcher(logs)
                    .results()
                    .filter(line -> OffsetDateTime.parse(line.group(1)).toInstant().isAfter(start))
                    .forEach(line -> failures.add(node + ": " + line.group()));
        }
        return failures;
    }

    /** Includes the files that the kubelet has rotated. */
    private static String logsOn(String node) {
        String read = "find \"$0\"/var/log/pods -path '*/pods/portolan*.log*' -exec zcat -f {} +";
        String directory = LabLayout.clusterDirectory(node).toString();
        return CommandResult.run(List.of("sh", "-c", read, directory), "").success();
    }

    private Map<String, ProcessHandle> processes() {
        Map<String, ProcessHandle> found = new TreeMap<>();
        for (String node : nodes()) {
            String pid = LabFederation.read(LabLayout.clusterDirectory(node).resolve("pid"));
            for (ProcessHandle process :
                    ProcessHandle.of(Long.parseLong(pid.strip()))
                            .orElseThrow()
                            .descendants()
                            .toList()) {
                List<String> arguments = List.of(process.info().arguments().orElse(new String[0]));
                int jar = arguments.indexOf("/opt/portolan/portolan.jar");
                if (jar >= 0) {
                    found.put(nameOf(process, node, arguments.get(jar + 1)), process);
                }
            }
        }
        assertThat(found)
                .as("the control nodes, the volume agents, and each member's agent and resolver")
                .hasSize(
                        CONTROL_NODES.size()
                                + MEMBER_NODES.size()
                                + 2 * LabFederation.MEMBERS.size());
        return found;
    }

    private static String nameOf(ProcessHandle process, String node, String command) {
        return switch (command) {
            case "daemon" ->
                    LabFederation.read(Path.of("/proc/" + process.pid(), "root/etc/hostname"))
                            .strip();
            case "volume-agent" -> node + " " + command;
            default -> node.replaceAll("/.*", "") + " " + command; // not bound to a node
        };
    }

    private static List<String> nodes() {
        List<String> nodes = new ArrayList<>(MEMBER_NODES);
        nodes.add(HOST);
        return nodes;
    }
}
