package dev.portolan.replication.node;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.PodCommand;
import dev.portolan.replication.agent.PodFence;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Fences unmodified pods on a Linux node. A {@link GateContainer} keeps a pod from starting until
 * it is armed in the {@link Watchdog}. When the lease ends, the watchdog kills the whole pod with
 * its sandbox, so the kubelet can restart it only through the gate.
 */
public final class NodePodFence implements PodFence {
    private static final Logger LOG = LoggerFactory.getLogger(NodePodFence.class);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    private final NodeApi api;
    private final LocalPods pods;
    private final Watchdog watchdog;
    private final HolderPod holder;
    private final CgroupFreezer freezer;

    /** The groups that have admitted each waiting gate process. Guarded by this. */
    private final Map<Long, Set<GroupClaims>> admissions = new HashMap<>();

    private final Map<GroupName, String> armFailures = new ConcurrentHashMap<>();

    /** Groups that are being stopped, whose deadline must not be extended. Guarded by this. */
    private final Set<GroupName> stopping = new HashSet<>();

    /**
     * @param image an image that holds the gate's program, for pods that keep claims mounted
     */
    public NodePodFence(NodeApi api, LocalPods pods, Watchdog watchdog, String node, String image) {
        this.api = api;
        this.pods = pods;
        this.watchdog = watchdog;
        holder = new HolderPod(node, image);
        freezer = new CgroupFreezer(watchdog);
    }

    @Override
    public Pods inspect(GroupClaims group) {
        if (!pods.isKnown()) {
            return new Pods(
                    /* present= */ false,
                    /* idle= */ false,
                    /* waiting= */ false,
                    /* running= */ false,
                    "");
        }
        List<LocalPod> found = pods.using(group);
        return new Pods(
                !found.isEmpty(),
                found.stream().noneMatch(LocalPod::mayWrite),
                found.stream().anyMatch(pod -> pod.gate().isPresent()),
                found.stream().anyMatch(LocalPod::isRunning),
                found.stream()
                        .flatMap(pod -> pod.reasonUnguarded(group.claims()).stream())
                        .sorted()
                        .findFirst()
                        .or(() -> Optional.ofNullable(armFailures.get(group.name())))
                        .orElse(""));
    }

    @Override
    public Optional<String> deviceFailure() {
        return watchdog.deviceFailure();
    }

    @Override
    public void extend(GroupClaims group, Supplier<Allowance> remaining) {
        arm(group, pods.using(group), remaining);
    }

    @Override
    public synchronized void admit(GroupClaims group, Supplier<Allowance> remaining) {
        // The gates are found before the pods are armed. If the watchdog fires in between, it kills
        // them, and the signal reaches nothing.
        List<LocalPod> found = pods.using(group);
        if (!arm(group, found, remaining)) {
            return;
        }
        admissions.keySet().removeIf(gate -> ProcessHandle.of(gate).isEmpty());
        for (LocalPod pod : found) {
            pod.gate().ifPresent(gate -> admit(group, pod, gate));
        }
    }

    private void admit(GroupClaims group, LocalPod pod, long gate) {
        Set<GroupClaims> admitted = admissions.computeIfAbsent(gate, _ -> new HashSet<>());
        admitted.add(group);
        boolean unanimous =
                api.listGroups().stream()
                        .filter(other ->
                                LocalPod.usesAny(
                                        pod.object(), other.namespace(), other.spec().claims()))
                        .map(GroupClaims::of)
                        .allMatch(admitted::contains);
        if (unanimous) {
            try {
                pods.markAdmitted(gate);
                watchdog.admit(gate);
            } catch (IOException e) {
                throw new ReplicationException("cannot admit " + pod.key(), e);
            }
            LOG.info("event=pod-admitted group={} pod={}", group.name(), pod.object().name());
        }
    }

    /**
     * Arms the gated pods, and returns false if no time remains. Killing another pod would fence
     * nothing, because the kubelet would restart it.
     */
    private synchronized boolean arm(
            GroupClaims group, List<LocalPod> found, Supplier<Allowance> remaining) {
        try {
            Duration now = Watchdog.uptime();
            Allowance left = remaining.get();
            if (!left.lease().isPositive() || stopping.contains(group.name())) {
                return false;
            }
            Set<PodCgroup> guarded = new LinkedHashSet<>(watchdog.armed(group.name()));
            found.stream()
                    .filter(LocalPod::isGated)
                    .forEach(pod -> pod.cgroup().ifPresent(guarded::add));
            Set<PodCgroup> pausing = new LinkedHashSet<>(guarded);
            if (left.writes().filter(time -> !time.isPositive()).isPresent()) {
                // A frozen pod could neither mount the claims for the snapshot that ends the pause,
                // nor terminate.
                found.stream()
                        .filter(pod -> !pod.mayWrite())
                        .forEach(pod -> pod.cgroup().ifPresent(pausing::remove));
                watchdog.kill(
                        group.name(),
                        cgroups(
                                found,
                                pod -> pod.isTerminating() && pod.isGated() && pod.mayWrite()));
            }
            watchdog.arm(
                    group.name(),
                    now.plus(left.lease()),
                    guarded,
                    left.writes().map(time -> new Watchdog.Pause(now.plus(time), pausing)));
            watchdog.hold(group.name(), List.of());
            armFailures.remove(group.name());
            freezer.thawUnlessInUse(guarded);
            freezer.thawUnlessInUse(cgroups(found, pod -> !pod.isGated()));
            return true;
        } catch (IOException e) {
            armFailures.put(group.name(), "the watchdog cannot be armed: " + e.getMessage());
            throw new ReplicationException("cannot arm the watchdog for " + group.name(), e);
        }
    }

    private static List<PodCgroup> cgroups(List<LocalPod> found, Predicate<LocalPod> filter) {
        return found.stream().filter(filter).flatMap(pod -> pod.cgroup().stream()).toList();
    }

    @Override
    public synchronized void expire(GroupClaims group) {
        try {
            if (!watchdog.isDone(group.name())) {
                watchdog.expire(group.name());
                return;
            }
            List<PodCgroup> unguarded =
                    cgroups(pods.using(group), pod -> pod.mayWrite() && !pod.startsWithGate());
            if (!watchdog.held(group.name()).containsAll(unguarded)) {
                LOG.warn(
                        "event=pods-frozen group={} pods={} reason=\"they can write before any"
                                + " gate, and the lease has ended\"",
                        group.name(),
                        unguarded.size());
                watchdog.hold(group.name(), unguarded);
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot stop the pods of " + group.name(), e);
        }
    }

    @Override
    public boolean drain(GroupClaims group) {
        List<LocalPod> running = pods.using(group).stream().filter(LocalPod::isRunning).toList();
        for (LocalPod pod : running) {
            if (!pod.isTerminating()) {
                LOG.info(
                        "event=pod-drained group={} pod={} reason=\"planned move\"",
                        group.name(),
                        pod.object().name());
                api.delete(pod.key(), pod.object().uid());
            }
        }
        return running.isEmpty() && pods.isKnown();
    }

    @Override
    public void stop(GroupClaims group) {
        try {
            expireNow(group);
            NodeWait.until(
                    KILL_TIMEOUT,
                    "their processes did not end",
                    "if they wait for network storage, restart the node, or end the mount with"
                            + " umount --force and mount it again",
                    () -> watchdog.isDone(group.name()));
            freezer.thawUnlessInUse(cgroups(pods.using(group), _ -> true));
        } catch (IOException e) {
            throw new ReplicationException("cannot stop the pods of " + group.name(), e);
        } finally {
            synchronized (this) {
                stopping.remove(group.name());
            }
        }
    }

    private synchronized void expireNow(GroupClaims group) throws IOException {
        stopping.add(group.name());
        admissions
                .values()
                .forEach(groups -> groups.removeIf(other -> other.name().equals(group.name())));
        Set<PodCgroup> targets = new LinkedHashSet<>(watchdog.armed(group.name()));
        for (LocalPod pod : pods.using(group)) {
            pod.cgroup().ifPresent(pod.mayWrite() ? targets::add : targets::remove);
        }
        if (!targets.isEmpty()) {
            LOG.warn(
                    "event=pods-killed group={} pods={} reason=\"this member may no longer write\"",
                    group.name(),
                    targets.size());
        }
        // The watchdog thaws a pod when it kills it.
        targets.addAll(watchdog.held(group.name()));
        watchdog.hold(group.name(), List.of());
        watchdog.arm(group.name(), Duration.ZERO, targets, Optional.empty());
    }

    @Override
    public Optional<String> exec(GroupClaims group, PodCommand command) {
        if (!pods.isKnown()) {
            throw new ReplicationException("the node's pods have not been listed yet");
        }
        List<LocalPod> running = pods.using(group).stream().filter(LocalPod::mayWrite).toList();
        List<String> failures = new ArrayList<>();
        for (LocalPod pod : running) {
            api.exec(pod.key(), command)
                    .ifPresent(reason ->
                            failures.add("in pod " + pod.object().name() + ", " + reason));
        }
        return running.isEmpty() ? Optional.of("no pod is running") : failures.stream().findFirst();
    }

    @Override
    public Frozen freeze(GroupClaims group) {
        return freezer.freeze(cgroups(pods.using(group), LocalPod::mayWrite));
    }

    @Override
    public void keepMounted(GroupClaims group, boolean needed) {
        List<LocalPod> holders =
                pods.using(group).stream()
                        .filter(pod -> pod.key().equals(holder.key(group)))
                        .toList();
        if (needed && holders.isEmpty()) {
            api.create(holder.key(group), holder.manifest(group, claim -> isBlock(group, claim)));
        } else if (!needed) {
            holders.stream()
                    .filter(pod -> !pod.isTerminating())
                    .forEach(pod -> api.delete(pod.key(), pod.object().uid()));
        }
    }

    private boolean isBlock(GroupClaims group, String claim) {
        return api.get(new ResourceKey(ResourceType.VOLUME_CLAIMS, group.name().namespace(), claim))
                .filter(found -> found.text("spec", "volumeMode").equals("Block"))
                .isPresent();
    }

    @Override
    public void release(GroupClaims group) {
        try {
            synchronized (this) {
                freezer.thawUnlessInUse(watchdog.disarm(group.name()));
                armFailures.remove(group.name());
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot disarm the watchdog for " + group.name(), e);
        }
        keepMounted(group, false);
    }
}
