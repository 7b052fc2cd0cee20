package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.ObjectReferences;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Simulates the kubelets of all nodes. A scheduled pod starts once its claims are bound, its
 * required ConfigMaps and Secrets exist and its start delay has elapsed; it then gets an IP and
 * becomes ready. A terminating pod is removed after the stop delay. A pod whose restart policy is
 * not {@code Always} succeeds after its run time.
 */
final class SimulatedKubelet implements SimulatedController {
    /** Overrides the start delay, in milliseconds. */
    static final String START_DELAY_ANNOTATION = "simulator.portolan.dev/start-delay-ms";

    /** Overrides the run time of a pod that runs to completion, in milliseconds. */
    static final String RUN_TIME_ANNOTATION = "simulator.portolan.dev/run-ms";

    /** If set to {@code "false"}, the pod runs but never becomes ready. */
    static final String READY_ANNOTATION = "simulator.portolan.dev/ready";

    /** An image whose name contains this word cannot be pulled. */
    private static final String MISSING_IMAGE = "missing";

    private static final int FIRST_HOST = 2;
    private static final int HOSTS_PER_NODE = 253;

    /** The default time from scheduling to readiness: short, but visible in the demo. */
    private static final Duration START_DELAY = Duration.ofSeconds(1);

    /** The time from a running pod's deletion until it is gone. */
    private static final Duration STOP_DELAY = Duration.ofMillis(500);

    /** The default run time of a pod that completes, such as a Job's. */
    private static final Duration RUN_TIME = Duration.ofSeconds(1);

    @Override
    public void reconcileAll(ControllerPass pass) {
        Map<String, StoredObject> nodes =
                pass.snapshot().list(ResourceType.NODES).stream()
                        .collect(Collectors.toMap(node -> node.key().name(), Function.identity()));
        List<StoredObject> pods = pass.snapshot().list(ResourceType.PODS);
        Set<String> usedIps =
                pods.stream()
                        .filter(pod -> !PodFields.isTerminal(pod))
                        .map(PodFields::podIp)
                        .collect(Collectors.toCollection(HashSet::new));
        for (StoredObject pod : pods) {
            StoredObject node = nodes.get(PodFields.nodeName(pod));
            if (ControllerWrites.isTerminating(pod)) {
                stop(pod, pass);
            } else if (PodFields.isRunning(pod)) {
                completeIfDue(pod, pass);
            } else if (node != null && !PodFields.isTerminal(pod)) {
                start(pod, node, usedIps, pass);
            }
        }
    }

    /** Requests the writes that restart every running pod after a power loss. */
    static void afterPowerLoss(ControllerPass pass) {
        for (StoredObject pod : pass.snapshot().list(ResourceType.PODS)) {
            if (PodFields.isRunning(pod)) {
                pass.updateStatus(
                        pod,
                        status -> {
                            status.put("phase", "Pending").remove("startTime");
                            setReady(status, false, "ContainersNotReady", pass.now());
                            status.withArray("containerStatuses")
                                    .forEach(SimulatedKubelet::countRestart);
                        });
            }
        }
    }

    private static void stop(StoredObject pod, ControllerPass pass) {
        Instant due =
                Instant.parse(pod.content().text("metadata", "deletionTimestamp")).plus(STOP_DELAY);
        boolean stopped = !PodFields.isRunning(pod) || !pass.now().isBefore(due);
        if (!stopped) {
            pass.requeueAt(due);
        } else if (pod.content().items("metadata", "finalizers").isEmpty()) {
            pass.remove(pod);
        }
    }

    private static void start(
            StoredObject pod, StoredObject node, Set<String> usedIps, ControllerPass pass) {
        Optional<Instant> started = PodFields.startedAt(pod);
        if (started.isEmpty()) {
            pass.update(pod, root -> markCreating(root, pod, node, pass.now()));
            return;
        }
        if (!claimsAreBound(pod, pass.snapshot()) || !hasConfiguration(pod, pass.snapshot())) {
            return;
        }
        Instant due = started.get().plus(startDelay(pod));
        if (pass.now().isBefore(due)) {
            pass.requeueAt(due);
            return;
        }
        if (pod.content().items("spec", "containers").stream()
                .anyMatch(SimulatedKubelet::lacksImage)) {
            pass.update(pod, SimulatedKubelet::markPullFailed);
            return;
        }
        String address = allocatePodIp(pod, node, usedIps);
        usedIps.add(address);
        pass.update(pod, root -> markRunning(root, pod, address, pass.now()));
    }

    private static Duration startDelay(StoredObject pod) {
        return PodFields.annotatedDuration(pod, START_DELAY_ANNOTATION, START_DELAY);
    }

    private static boolean claimsAreBound(StoredObject pod, ControllerSnapshot snapshot) {
        Namespace namespace = pod.key().namespace();
        return PodFields.claimsByVolume(pod).values().stream()
                .allMatch(claim ->
                        snapshot.get(ResourceType.VOLUME_CLAIMS, namespace, claim)
                                .filter(found -> !ControllerWrites.isTerminating(found))
                                .map(found -> found.content().text("status", "phase"))
                                .orElse("")
                                .equals("Bound"));
    }

    /** Only the first start waits, because a real pod that has run keeps the phase Running. */
    private static boolean hasConfiguration(StoredObject pod, ControllerSnapshot snapshot) {
        if (restartCounts(pod).values().stream().anyMatch(count -> count > 0)) {
            return true;
        }
        Document workload =
                pod.content()
                        .edit(root ->
                                root.putObject("spec")
                                        .set("template", pod.content().mutableCopy()));
        return Sets.difference(
                        ObjectReferences.configurationOf(workload),
                        ObjectReferences.optionalConfigurationOf(workload))
                .stream()
                .allMatch(key -> snapshot.get(key.type(), key.namespace(), key.name()).isPresent());
    }

    private static void completeIfDue(StoredObject pod, ControllerPass pass) {
        String restartPolicy = pod.content().text("spec", "restartPolicy");
        if (restartPolicy.isEmpty() || restartPolicy.equals("Always")) {
            return;
        }
        Instant due =
                PodFields.startedAt(pod)
                        .orElse(pass.now())
                        .plus(startDelay(pod))
                        .plus(PodFields.annotatedDuration(pod, RUN_TIME_ANNOTATION, RUN_TIME));
        if (pass.now().isBefore(due)) {
            pass.requeueAt(due);
        } else {
            pass.update(pod, root -> markSucceeded(root, pass.now()));
        }
    }

    private static void markCreating(
            ObjectNode root, StoredObject pod, StoredObject node, Instant now) {
        ObjectNode status = root.withObject("/status");
        status.put("phase", "Pending");
        status.put("hostIP", nodeAddress(node));
        status.put("startTime", now.truncatedTo(ChronoUnit.MILLIS).toString());
        PodFields.setCondition(status, "PodScheduled", true, "", "", now);
        PodFields.setCondition(status, "Initialized", true, "", "", now);
        setReady(status, false, "ContainersNotReady", now);
        Map<String, Integer> restarts = restartCounts(pod);
        ArrayNode containers = status.putArray("containerStatuses");
        for (JsonNode container : pod.content().items("spec", "containers")) {
            String name = container.path("name").asText();
            String image = container.path("image").asText();
            containers
                    .addObject()
                    .put("name", name)
                    .put("image", image)
                    .put("imageID", "simulated://" + image)
                    .put("ready", false)
                    .put("started", false)
                    .put("restartCount", restarts.getOrDefault(name, 0))
                    .putObject("state")
                    .putObject("waiting")
                    .put("reason", "ContainerCreating");
        }
    }

    private static boolean lacksImage(JsonNode container) {
        return container.path("image").asText().contains(MISSING_IMAGE);
    }

    private static void markPullFailed(ObjectNode root) {
        for (JsonNode container : root.at("/status/containerStatuses")) {
            if (lacksImage(container)) {
                ((ObjectNode) container)
                        .withObject("/state/waiting")
                        .put("reason", "ImagePullBackOff");
            }
        }
    }

    private static void markRunning(
            ObjectNode root, StoredObject pod, String address, Instant now) {
        boolean ready = !"false".equals(pod.content().annotations().get(READY_ANNOTATION));
        ObjectNode status = root.withObject("/status");
        status.put("phase", "Running").put("podIP", address);
        status.putArray("podIPs").addObject().put("ip", address);
        setReady(status, ready, "ContainersNotReady", now);
        status.withArray("containerStatuses")
                .forEach(container ->
                        ((ObjectNode) container)
                                .put("ready", ready)
                                .put("started", true)
                                .putObject("state")
                                .putObject("running")
                                .put("startedAt", ControllerWrites.timestamp(now)));
    }

    private static void markSucceeded(ObjectNode root, Instant now) {
        ObjectNode status = root.withObject("/status");
        status.put("phase", "Succeeded");
        setReady(status, false, "PodCompleted", now);
        status.withArray("containerStatuses")
                .forEach(container ->
                        ((ObjectNode) container)
                                .put("ready", false)
                                .put("started", false)
                                .putObject("state")
                                .putObject("terminated")
                                .put("exitCode", 0)
                                .put("reason", "Completed")
                                .put("finishedAt", ControllerWrites.timestamp(now)));
    }

    private static void setReady(ObjectNode status, boolean ready, String reason, Instant now) {
        for (String type : new String[] {"ContainersReady", "Ready"}) {
            PodFields.setCondition(status, type, ready, ready ? "" : reason, "", now);
        }
    }

    private static Map<String, Integer> restartCounts(StoredObject pod) {
        return pod.content().items("status", "containerStatuses").stream()
                .collect(
                        Collectors.toMap(
                                status -> status.path("name").asText(),
                                status -> status.path("restartCount").asInt(),
                                Math::max));
    }

    private static void countRestart(JsonNode status) {
        ((ObjectNode) status)
                .put("restartCount", status.path("restartCount").asInt() + 1)
                .put("ready", false)
                .put("started", false);
    }

    /**
     * Returns a free IP in the node's pod CIDR. The search starts at a hash of the pod's UID, to
     * make early reuse unlikely.
     */
    private static String allocatePodIp(StoredObject pod, StoredObject node, Set<String> usedIps) {
        if (pod.content().at("spec", "hostNetwork").asBoolean()) {
            return nodeAddress(node);
        }
        String podCidr = node.content().text("spec", "podCIDR");
        String prefix = podCidr.substring(0, podCidr.lastIndexOf('.') + 1);
        int start = Math.floorMod(pod.content().uid().hashCode(), HOSTS_PER_NODE);
        for (int i = 0; i < HOSTS_PER_NODE; i++) {
            String candidate = prefix + (FIRST_HOST + (start + i) % HOSTS_PER_NODE);
            if (!usedIps.contains(candidate)) {
                return candidate;
            }
        }
        throw new IllegalStateException(
                node.key() + " has no free address in " + podCidr + " for " + pod.key());
    }

    private static String nodeAddress(StoredObject node) {
        return node.content().items("status", "addresses").stream()
                .filter(address -> address.path("type").asText().equals("InternalIP"))
                .map(address -> address.path("address").asText())
                .findFirst()
                .orElse("");
    }
}
