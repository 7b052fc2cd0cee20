package dev.portolan.chaos.federation;

import dev.portolan.chaos.federation.UserIntent.Consent;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The invariants about claims and pods, which judge every change in a member by the {@link
 * UserIntent}.
 */
final class LossChecks {
    /** The time that a change of a template takes to reach a healthy member. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(5);

    private final List<VirtualMember> members;
    private final UserIntent intent;
    private final WriteLedger ledger;
    private final Function<ResourceKey, Optional<Document>> templates;

    /** The calm time at which each claim was created. */
    private final Map<Map.Entry<ClusterName, ResourceKey>, Duration> claims = new HashMap<>();

    LossChecks(
            List<VirtualMember> members,
            UserIntent intent,
            WriteLedger ledger,
            Function<ResourceKey, Optional<Document>> templates) {
        this.members = members;
        this.intent = intent;
        this.ledger = ledger;
        this.templates = templates;
    }

    void check(VirtualMember member, WatchEvent change) {
        ResourceKey key = change.object().key();
        boolean isGone = change.type() == WatchEvent.Type.DELETED;
        if (key.type().equals(ResourceType.VOLUME_CLAIMS)) {
            var claim = Map.entry(member.name, key);
            claims.putIfAbsent(claim, intent.calmTime());
            if (isGone && !wasGivenUp(key, claims.remove(claim).minus(PROPAGATION_TIME))) {
                throw new Violation(
                        Violation.Invariant.DATA_STAYS,
                        "%s is deleted in %s, and nobody has asked for that"
                                .formatted(key, member.name));
            }
        } else if (key.type().equals(ResourceType.PODS)
                && change.previous().filter(LossChecks::isRunning).isPresent()
                && (isGone || ObjectFields.isTerminating(change.object().content()))
                && !mayStop(member, applicationOf(change.object()))) {
            throw new Violation(
                    Violation.Invariant.PODS_RUN,
                    "%s stops in %s without a cause".formatted(key, member.name));
        }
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
    private boolean mayStop(VirtualMember member, String application) {
        if (application.equals(Manifests.PROTECTED.name()) && ledger.isFenced(member.name)) {
            return true;
        }
        if (!Manifests.APPLICATIONS.contains(application)
                || intent.allows(application, Consent.STOP)) {
            return true;
        }
        if (!application.equals("web")) {
            return intent.allows(application, Consent.MOVE);
        }
        return templates
                .apply(Manifests.workload(application))
                .filter(template ->
                        runningPods(members, application) >= Manifests.replicasOf(template))
                .isPresent();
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
