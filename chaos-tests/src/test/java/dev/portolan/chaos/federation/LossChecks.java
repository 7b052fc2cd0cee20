package dev.portolan.chaos.federation;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.chaos.federation.UserIntent.Consent;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.StrayCopy;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeDrill;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The invariants about claims and pods, which judge every change in a member by the {@link
 * UserIntent}.
 */
final class LossChecks {
    /** The time that a change of a template takes to reach a healthy member. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(5);

    private static final Duration STRAY_REPORT_TIME = Duration.ofSeconds(30);

    private final List<VirtualMember> members;
    private final UserIntent intent;
    private final VirtualAgents agents;
    private final Operator operator;
    private final Set<Map.Entry<ClusterName, ResourceKey>> seenStrays = new HashSet<>();

    /** The number of changes to the pod template of each member's copy of an application. */
    private final Multiset<Map.Entry<ClusterName, String>> templateChanges = HashMultiset.create();

    private final Map<Map.Entry<ClusterName, String>, Revision> lastTemplateChange =
            new HashMap<>();

    /** The number of times that the control cluster had lost state when each copy was created. */
    private final Map<Map.Entry<ClusterName, TemplateRef>, Integer> lossesBeforeCopy =
            new HashMap<>();

    private final Set<Map.Entry<ClusterName, ResourceKey>> rehearsedCopies = new HashSet<>();

    /** The calm time at which each claim was created. */
    private final Map<Map.Entry<ClusterName, ResourceKey>, Duration> claims = new HashMap<>();

    LossChecks(
            List<VirtualMember> members,
            UserIntent intent,
            VirtualAgents agents,
            Operator operator) {
        this.members = members;
        this.intent = intent;
        this.agents = agents;
        this.operator = operator;
    }

    /** Learns of reported losses, and of what the operator's autoscalers ask for. */
    void observeControl(WatchEvent change) {
        ResourceKey key = change.object().key();
        Document object = change.object().content();
        if (key.equals(Manifests.PROTECTED)) {
            agents.recordStatus(ProtectedApplication.read(object).status());
            if (!object.has("status", "primary") && intent.protectionEnds() > 0) {
                // A new protection cannot look for newer data in a cluster that the operator has
                // removed.
                members.stream()
                        .filter(member -> operator.get(MemberCluster.key(member.name)).isEmpty())
                        .forEach(member -> agents.recordObsoleteVolume(member.name));
            }
        } else if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            if (change.type() == WatchEvent.Type.ADDED) {
                intent.recordJoin();
            }
            checkStrays(MemberCluster.read(object));
        } else if (key.type().equals(ResourceType.RECOVERY_OPERATIONS)
                && object.text("spec", "type").equals("Restore")
                && object.text("status", "phase").equals("Succeeded")) {
            agents.recordSuccessOfRestore(
                    operator.list(ResourceType.MEMBER_CLUSTERS).stream()
                            .map(member -> new ClusterName(member.key().name()))
                            .toList());
        } else if (key.type().equals(ResourceType.PLACEMENTS)) {
            allowSurplusOfStrays(change);
        } else if (Manifests.WORKLOAD_TYPES.contains(key.type())
                && change.previous()
                        .filter(old ->
                                Manifests.replicasOf(old.content()) != Manifests.replicasOf(object))
                        .isPresent()
                && isAutoscaled(key)) {
            operator.consent.scale(change.previous().orElseThrow().content(), object);
        }
    }

    /**
     * A stray that gets a share again loses the pods beyond it, which the template does not ask
     * for.
     */
    private void allowSurplusOfStrays(WatchEvent change) {
        Placement placement = Placement.read(change.object().content());
        String application = placement.spec().workload().name();
        List<ClusterName> before =
                change.previous()
                        .map(old -> Placement.read(old.content()).members())
                        .orElse(List.of());
        for (ClusterReplicas share : placement.spec().clusters()) {
            if (!before.contains(share.cluster())
                    && seenStrays.stream()
                            .anyMatch(stray ->
                                    stray.getKey().equals(share.cluster())
                                            && stray.getValue().name().equals(application))) {
                long running =
                        runningPods(
                                members.stream()
                                        .filter(member -> member.name.equals(share.cluster()))
                                        .toList(),
                                application);
                // A stray's ordinals may run in another member by now.
                int kept = placement.spec().ordinals().isEmpty() ? share.replicas() : 0;
                intent.allowScaleDown(application, (int) Math.max(0, running - kept));
            }
        }
    }

    /**
     * Only lost state makes strays. A workload shows at once, and a dependency when no pod uses it.
     */
    private void checkStrays(MemberCluster member) {
        for (StrayCopy stray : member.status().strays()) {
            var copy = Map.entry(member.name(), stray.key());
            boolean isLate =
                    seenStrays.add(copy)
                            && Manifests.WORKLOAD_TYPES.contains(stray.key().type())
                            && intent.calmTimeSinceLossOfState().compareTo(STRAY_REPORT_TIME) > 0;
            if (isLate
                    || (lossesBeforeCopy.getOrDefault(
                                            Map.entry(member.name(), stray.template()), -1)
                                    == intent.lossesOfState()
                            && !rehearsedCopies.contains(copy))) {
                throw new Violation(
                        Violation.Invariant.NO_COPY_IS_FORGOTTEN,
                        "%s is a stray in %s, and no loss of state explains that"
                                .formatted(stray.key(), member.name()));
            }
        }
    }

    /** Records a copy from the state of a second control cluster, which the first may not know. */
    void recordWriteOfRehearsal(ClusterName member, ResourceKey key) {
        rehearsedCopies.add(Map.entry(member, key));
    }

    private boolean isAutoscaled(ResourceKey workload) {
        return Stream.of(ResourceType.AUTOSCALERS, ResourceType.SCALING_SCHEDULES)
                .flatMap(type -> operator.list(type).stream())
                .anyMatch(scaler ->
                        scaler.content()
                                .text("spec", "scaleTargetRef", "name")
                                .equals(workload.name()));
    }

    void check(VirtualMember member, WatchEvent change) {
        ResourceKey key = change.object().key();
        boolean isGone = change.type() == WatchEvent.Type.DELETED;
        if (Commands.isManaged(change.object())) {
            lossesBeforeCopy.put(
                    copyOf(member, change.object()),
                    change.previous()
                            .map(old -> lossesBeforeCopy.getOrDefault(copyOf(member, old), -1))
                            .orElse(intent.lossesOfState()));
        }
        if (key.type().equals(ResourceType.VOLUME_CLAIMS)
                && !change.object().content().labels().containsKey(VolumeDrill.LABEL)) {
            var claim = Map.entry(member.name, key);
            claims.putIfAbsent(claim, intent.calmTime());
            if (isGone
                    && !wasGivenUp(key, claims.remove(claim).minus(PROPAGATION_TIME))
                    && !intent.takeGivenUp(member.name, key)) {
                throw new Violation(
                        Violation.Invariant.DATA_STAYS,
                        "%s is deleted in %s, and nobody has asked for that"
                                .formatted(key, member.name));
            }
        } else if (Manifests.WORKLOAD_TYPES.contains(key.type())) {
            observeCopy(member, change);
        } else if (key.type().equals(ResourceType.PODS)
                && change.previous().filter(LossChecks::isRunning).isPresent()
                && (isGone || ObjectFields.isTerminating(change.object().content()))
                && !mayStop(member, change.object())) {
            throw new Violation(
                    Violation.Invariant.PODS_RUN,
                    "%s stops in %s without a cause".formatted(key, member.name));
        }
    }

    private static Map.Entry<ClusterName, TemplateRef> copyOf(
            VirtualMember member, StoredObject copy) {
        return Map.entry(member.name, ManagedMetadata.templateOf(copy.key(), copy.content()));
    }

    private void observeCopy(VirtualMember member, WatchEvent change) {
        ResourceKey key = change.object().key();
        if (change.type() == WatchEvent.Type.ADDED
                && operator.get(key).filter(LossChecks::isComplete).isPresent()) {
            throw new Violation(
                    Violation.Invariant.FINISHED_STAYS_FINISHED,
                    key + " starts again in " + member.name);
        }
        if (change.previous().filter(old -> hasOtherPods(old, change.object())).isEmpty()) {
            return;
        }
        if (!intent.allows(key.name(), Consent.STOP)) {
            templateChanges.add(Map.entry(member.name, key.name()));
        }
        lastTemplateChange.put(Map.entry(member.name, key.name()), change.revision());
    }

    /** A simulated member stores no defaults, so spelling them out changes no pod. */
    private static boolean hasOtherPods(StoredObject before, StoredObject after) {
        ServedKind kind = KindRegistry.member().byType(after.key().type()).orElseThrow();
        return !before.content()
                        .at("spec", "template")
                        .equals(after.content().at("spec", "template"))
                && !KindDefaults.served(kind, before.content())
                        .at("spec", "template")
                        .equals(KindDefaults.served(kind, after.content()).at("spec", "template"));
    }

    static boolean isComplete(Document job) {
        return ObjectFields.conditionStatus(job, "Complete").equals("True");
    }

    /**
     * Returns true if a pod is older than its copy's template, and edits account for every change
     * of that.
     */
    private boolean isReplacedByRollout(VirtualMember member, StoredObject pod) {
        var copy = Map.entry(member.name, applicationOf(pod));
        return lastTemplateChange.getOrDefault(copy, pod.created()).compareTo(pod.created()) > 0
                && templateChanges.count(copy) <= intent.allowedTemplateChanges(applicationOf(pod))
                && member.get(Manifests.workload(applicationOf(pod)))
                        .filter(found -> Manifests.replicasOf(found.content()) > 0)
                        .isPresent();
    }

    private boolean wasGivenUp(ResourceKey claim, Duration since) {
        if (intent.askedSince(since, claim, UserIntent.Version::isDeleted)
                || intent.askedSince(
                        since,
                        ResourceKey.of(ResourceType.NAMESPACES, claim.namespace().name()),
                        UserIntent.Version::isDeleted)) {
            return true;
        }
        return Manifests.APPLICATIONS.stream()
                .filter(application -> claim.name().startsWith("data-" + application + "-"))
                .anyMatch(application ->
                        intent.askedSince(
                                since,
                                Manifests.workload(application),
                                version -> retentionDeletes(version, Manifests.ordinalOf(claim))));
    }

    private static boolean retentionDeletes(UserIntent.Version version, int ordinal) {
        Document statefulSet = version.content();
        int index = ordinal - statefulSet.at("spec", "ordinals", "start").asInt();
        return statefulSet
                        .text(
                                "spec",
                                "persistentVolumeClaimRetentionPolicy",
                                version.isDeleted() ? "whenDeleted" : "whenScaled")
                        .equals("Delete")
                && (version.isDeleted() || index < 0 || index >= Manifests.replicasOf(statefulSet));
    }

    /** A divided workload without volumes must move without a gap; any other may stop first. */
    private boolean mayStop(VirtualMember member, StoredObject pod) {
        String application = applicationOf(pod);
        if (application.equals(Manifests.PROTECTED.name()) && agents.isFenced(member.name)) {
            return true;
        }
        if (!Manifests.APPLICATIONS.contains(application)
                || intent.allows(application, Consent.STOP)
                || isReplacedByRollout(member, pod)) {
            return true;
        }
        if (!application.equals("web")) {
            return intent.allows(application, Consent.MOVE) || intent.takeSurplusPod(application);
        }
        return operator.get(Manifests.workload(application))
                        .filter(template ->
                                runningPods(members, application) + restartingPods(application)
                                        >= Manifests.replicasOf(template))
                        .isPresent()
                || intent.takeSurplusPod(application);
    }

    /** Counts the pods whose restart after a loss of power no control node can have seen. */
    private long restartingPods(String application) {
        return members.stream()
                .filter(VirtualMember::hasJustBooted)
                .flatMap(member -> member.list(ResourceType.PODS).stream())
                .filter(pod ->
                        applicationOf(pod).equals(application)
                                && !isRunning(pod)
                                && !ObjectFields.isTerminating(pod.content()))
                .count();
    }

    static long runningPods(List<VirtualMember> members, String application) {
        return members.stream()
                .flatMap(member -> member.list(ResourceType.PODS).stream())
                .filter(pod -> isRunning(pod) && applicationOf(pod).equals(application))
                .count();
    }

    private static boolean isRunning(StoredObject pod) {
        return pod.content().text("status", "phase").equals("Running")
                && !ObjectFields.isTerminating(pod.content());
    }

    private static String applicationOf(StoredObject pod) {
        return pod.content().text("metadata", "labels", "app");
    }
}
