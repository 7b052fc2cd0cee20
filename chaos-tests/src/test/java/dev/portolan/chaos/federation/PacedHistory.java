package dev.portolan.chaos.federation;

import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.ReplicationOptions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A seed's random story in a form that the lab can repeat: the federation comes to rest after each
 * act. The simulation checks its invariants as in any story.
 */
final class PacedHistory {
    /** The time without a change after which a request has had its effect. */
    private static final int REQUEST_REST_SECONDS = 20;

    /** The same for an act that starts the timers of leases and of failure detection. */
    private static final int FAULT_REST_SECONDS = 80;

    /** The wait after a member has become unusable. It outlasts the replacement of its replicas. */
    private static final Duration UNUSABLE_WAIT =
            ReplicationOptions.DEFAULTS.replaceAfter().plusSeconds(20);

    /**
     * The time for which a Removal outlives its copies. A backup waits for it, or else a race would
     * decide whether a restore still has the cause.
     */
    static final Duration REMOVAL_WAIT = MembersOptions.DEFAULTS.resyncInterval().multipliedBy(2);

    private static final int POLL_SECONDS = 5;

    /**
     * Outages are far shorter or far longer than any timeout, so that no race decides their effect.
     */
    private static final int SHORT_OUTAGE_SECONDS = 5;

    static final int LONG_OUTAGE_SECONDS = 120;

    private static final Set<VirtualMember.Fault> LAB_FAULTS =
            Set.of(
                    VirtualMember.Fault.POWER_OFF,
                    VirtualMember.Fault.ISOLATED,
                    VirtualMember.Fault.CUT_FROM_CONTROL);

    private static final Set<RecoveryOperation.Type> MOVES =
            Set.of(
                    RecoveryOperation.Type.Failover,
                    RecoveryOperation.Type.Relocate,
                    RecoveryOperation.Type.Failback);

    /** The kinds whose names derive from UIDs or times. */
    private static final Set<ResourceType> GENERATED_TYPES =
            Set.of(
                    ResourceType.REMOVALS,
                    ResourceType.EVENTS,
                    ResourceType.CONTROLLER_REVISIONS,
                    ResourceType.REPLICA_SETS);

    /**
     * An act, with the simulation's responses, a wait after them, and its facts at the rest, if one
     * follows.
     */
    record Step(
            Act act,
            List<RecordingEndpoint.Request> requests,
            Duration pause,
            Optional<Set<String>> facts) {}

    private final List<Step> steps = new ArrayList<>();
    private final List<RecordingEndpoint.Request> requests = new ArrayList<>();
    private final VirtualFederation federation;
    private final Observer observer;

    private PacedHistory(long seed, Path directory) {
        federation = new VirtualFederation(seed, directory);
        federation.interceptRequests(leader -> new RecordingEndpoint(leader, requests));
        observer =
                new Observer(
                        type -> federation.leader().list(type, Namespace.NONE),
                        name -> type -> list(federation.member(name), type));
    }

    /**
     * Plays the opening, {@code length} random acts with a restore after two thirds of them, and a
     * resume.
     */
    static List<Step> simulate(long seed, int length, Path directory) {
        var history = new PacedHistory(seed, directory);
        var random = new RandomActs(seed, history.federation);
        // The other applications start while the protected one copies its volume.
        Stream.of("orders", "web", "cache").map(Act.Apply::new).forEach(history::playWithoutRest);
        history.play(new Act.Apply("queue"));
        history.play(new Act.BackUp());
        for (int index = 0; index < length; index++) {
            if (index == 2 * length / 3 && restores(history.steps) == 0) {
                history.play(new Act.Restore(1));
            }
            history.play(
                    Stream.generate(random::next)
                            .filter(PacedHistory::isPlayable)
                            .map(PacedHistory::withClearTiming)
                            .findFirst()
                            .orElseThrow());
        }
        history.play(new Act.Resume());
        return history.steps;
    }

    static long restores(List<Step> steps) {
        return steps.stream().filter(step -> step.act() instanceof Act.Restore).count();
    }

    /** Returns the kinds of acts in a history. Each fault and each type of recovery is a kind. */
    static List<String> kinds(List<Step> steps) {
        return steps.stream().map(step -> kindOf(step.act())).distinct().sorted().toList();
    }

    private static String kindOf(Act act) {
        return switch (act) {
            case Act.Outage outage -> outage.fault().name();
            case Act.Recover recover -> recover.type().name();
            default -> act.getClass().getSimpleName();
        };
    }

    /** The module's README lists the other acts. */
    private static boolean isPlayable(Act act) {
        return switch (act) {
            case Act.Apply apply -> !Manifests.OPTIONAL_APPLICATIONS.contains(apply.name());
            case Act.Recover recover -> MOVES.contains(recover.type());
            case Act.Outage outage -> LAB_FAULTS.contains(outage.fault());
            case Act.Delete delete -> mayChange(delete.key());
            case Act.Edit edit -> mayChange(edit.key()) && isModelled(edit);
            case Act.Create _,
                    Act.UnlabelMembers _,
                    Act.Approve _,
                    Act.BackUp _,
                    Act.Restore _,
                    Act.RollBackDisks _,
                    Act.Rehearse _,
                    Act.ChangeLeader _,
                    Act.Pause _,
                    Act.TakeOver _,
                    Act.Resume _,
                    Act.Overrule _,
                    Act.AdoptStrays _,
                    Act.DeleteStrays _ ->
                    true;
            default -> false;
        };
    }

    /**
     * Spares the lab's installation, which the next history needs, and the protected application.
     */
    private static boolean mayChange(ResourceKey key) {
        return !GENERATED_TYPES.contains(key.type())
                && !key.equals(Manifests.PROTECTED)
                && !key.equals(Manifests.workload(Manifests.PROTECTED.name()))
                && (Observer.NAMESPACES.contains(key.namespace())
                        || Manifests.MEMBERS.contains(key.name())
                        || key.name().equals(Manifests.APPS.name()));
    }

    /** A simulated member runs any pod, and accepts any address and credentials. */
    private static boolean isModelled(Act.Edit edit) {
        return !edit.key().namespace().equals(Namespace.SYSTEM)
                && Stream.of(
                                "/spec/template/spec",
                                "/spec/endpoint",
                                "/spec/mode",
                                "/spec/gateway",
                                "/spec/podNetwork",
                                "/spec/volumeGateImage")
                        .noneMatch(edit.pointer()::startsWith);
    }

    private static Act withClearTiming(Act act) {
        return switch (act) {
            case Act.Outage(String member, VirtualMember.Fault fault, int seconds) ->
                    new Act.Outage(
                            member,
                            fault,
                            seconds < 30 && fault != VirtualMember.Fault.POWER_OFF
                                    ? SHORT_OUTAGE_SECONDS
                                    : LONG_OUTAGE_SECONDS);
            default -> act;
        };
    }

    private void playWithoutRest(Act act) {
        requests.clear();
        federation.play(act);
        steps.add(new Step(act, List.copyOf(requests), Duration.ZERO, Optional.empty()));
    }

    private void play(Act act) {
        if (act instanceof Act.BackUp
                && !federation.leader().list(ResourceType.REMOVALS, Namespace.NONE).isEmpty()) {
            federation.play(new Act.Wait((int) REMOVAL_WAIT.toSeconds()));
        }
        requests.clear();
        federation.play(act);
        boolean startsTimers =
                (requests.isEmpty() && !(act instanceof Act.BackUp || act instanceof Act.Edit))
                        || act instanceof Act.Recover
                        || requests.stream()
                                .anyMatch(request ->
                                        request.path()
                                                .matches(
                                                        ".*/(memberclusters|controlstates|secrets).*"));
        Set<String> facts = rest(startsTimers ? FAULT_REST_SECONDS : REQUEST_REST_SECONDS);
        Set<String> earlier = steps.getLast().facts().orElse(Set.of());
        Duration pause = Duration.ZERO;
        // The rests of the simulation are longer, so a timer would end there at an earlier act.
        if (facts.stream()
                .anyMatch(fact -> fact.endsWith("ready=false") && !earlier.contains(fact))) {
            pause = UNUSABLE_WAIT;
            federation.play(new Act.Wait((int) pause.toSeconds()));
            facts = rest(REQUEST_REST_SECONDS);
        }
        steps.add(new Step(act, List.copyOf(requests), pause, Optional.of(facts)));
    }

    /** Returns the facts once they have not changed for some time. */
    private Set<String> rest(int seconds) {
        Set<String> facts = Set.of();
        for (int quiet = 0; quiet < seconds; ) {
            federation.play(new Act.Wait(POLL_SECONDS));
            Set<String> before = facts;
            facts = observer.facts(steps.size(), writers());
            quiet = facts.equals(before) && federation.isFaultFree() ? quiet + POLL_SECONDS : 0;
        }
        return facts;
    }

    /** A simulated pod has no gate. In a fenced member, a real one is killed and waits there. */
    private List<StoredObject> list(VirtualMember member, ResourceType type) {
        return type.equals(ResourceType.PODS) && federation.agents.isFenced(member.name)
                ? member.list(type).stream().map(PacedHistory::fenced).toList()
                : member.list(type);
    }

    private static StoredObject fenced(StoredObject pod) {
        if (!pod.key().namespace().equals(Manifests.PROTECTED.namespace())) {
            return pod;
        }
        return new StoredObject(
                pod.key(),
                pod.revision(),
                pod.revision(),
                pod.content().edit(root -> root.withObject("/status").put("phase", "Pending")));
    }

    /** A simulated agent writes even without a pod. */
    private List<ClusterName> writers() {
        return federation.agents.writers().stream()
                .filter(name ->
                        LossChecks.runningPods(
                                        List.of(federation.member(name.value())),
                                        Manifests.PROTECTED.name())
                                > 0)
                .toList();
    }
}
