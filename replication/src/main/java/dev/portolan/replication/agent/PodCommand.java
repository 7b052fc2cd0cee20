package dev.portolan.replication.agent;

import java.time.Duration;
import java.util.List;

/**
 * A command to run in a pod, as with {@code kubectl exec}.
 *
 * @param container empty for the pod's only container
 */
public record PodCommand(String container, List<String> arguments, Duration timeout) {
    public PodCommand {
        arguments = List.copyOf(arguments);
    }
}
