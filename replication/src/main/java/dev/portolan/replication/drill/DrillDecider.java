package dev.portolan.replication.drill;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.DrillOptions;
import dev.portolan.model.volume.DrillResult;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RecoveryOperation.Status;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.GenerationLineage;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when a drill starts and ends, from the control cluster's view alone, so that it also ends
 * while its member is unreachable. {@link DrillProgress} decides the steps in between. The copy may
 * exist only while the operation is Running. Pure.
 */
public final class DrillDecider {
    private DrillDecider() {}

    /**
     * Returns the operation's next status, or empty if that depends on the objects in the member.
     *
     * @param workload the application's workload in the control cluster
     * @param other the name of another drill of the application that is running
     */
    public static Optional<Status> decide(
            RecoveryOperation drill,
            ApplicationView view,
            Optional<Document> workload,
            Optional<String> other,
            Instant now) {
        Status status = drill.status();
        if (status.phase() == RecoveryOperation.Phase.Pending) {
            if (other.isPresent()) {
                String message =
                        "the drill " + other.get() + " is still running; wait for it, or delete it";
                return Optional.of(status.failed("Conflict", message, now));
            }
            return checkApplication(drill, view, workload, now)
                    .or(() -> Optional.of(chooseTarget(drill, view, now)));
        }
        boolean superseded = isMoving(view) || !view.grantedEpochs().equals(status.startEpochs());
        if (status.drill().isPresent()) {
            DrillResult result = status.drill().get();
            return Optional.of(
                    superseded ? end(status, result, now) : conclude(drill, result, now));
        }
        if (superseded) {
            return Optional.of(
                    status.failed(
                            "Superseded",
                            "the application is failing over or moving, or its volume groups"
                                    + " changed",
                            now));
        }
        if (workload.isEmpty()) {
            return Optional.of(status.failed("Aborted", "the workload was deleted", now));
        }
        Optional<String> barrier = drill.drillMember().flatMap(member -> barrierTo(member, view));
        if (barrier.isPresent()) {
            return Optional.of(status.failed("InvalidTarget", barrier.get(), now));
        }
        Instant deadline =
                status.startTime().orElseThrow().plusSeconds(options(drill).timeoutSeconds());
        return now.isAfter(deadline)
                ? Optional.of(
                        finish(drill, Optional.empty(), Optional.empty(), status.message(), now))
                : Optional.empty();
    }

    /** A drill runs the tenant's newest code, so it goes only where the workload may. */
    private static Optional<String> barrierTo(ClusterName member, ApplicationView view) {
        return view.placementBarrierTo(member)
                .map(reason -> "the workload may not run in " + member + ": " + reason);
    }

    private static boolean isMoving(ApplicationView view) {
        return view.application().status().recovery().isPresent()
                || view.runningOperation().isPresent();
    }

    private static Optional<Status> checkApplication(
            RecoveryOperation drill,
            ApplicationView view,
            Optional<Document> workload,
            Instant now) {
        Optional<String> refusal = ExternalStorage.refusal(view.application(), drill.spec().type());
        if (refusal.isPresent()) {
            return reject("UnsupportedEngine", refusal.get(), now);
        }
        if (!view.application().spec().workload().isBuiltIn()) {
            return reject(
                    "UnsupportedWorkload",
                    "only its operator can build the pods of a custom workload; test it with a"
                            + " Relocate",
                    now);
        }
        Epoch epoch = view.application().status().epoch();
        if (workload.isEmpty()
                || view.grantedEpochs().size() < view.groups().size()
                || view.groups().stream().allMatch(group -> group.claims().isEmpty())) {
            return reject("NotProtected", "the application has no replicated volumes yet", now);
        }
        if (drill.spec().expectedEpoch().filter(expected -> !expected.equals(epoch)).isPresent()) {
            return reject(
                    "StaleEpoch",
                    "expectedEpoch is %s, but the application is in epoch %s"
                            .formatted(drill.spec().expectedEpoch().get(), epoch),
                    now);
        }
        if (isMoving(view)) {
            return reject("Busy", "the application is failing over or moving", now);
        }
        return checkIsolation(drill, workload.get(), now);
    }

    /**
     * Fails a drill whose pods could reach production, as an override or a later edit may let them.
     */
    public static Optional<Status> checkIsolation(
            RecoveryOperation drill, Document workload, Instant now) {
        return workload.at("spec", "template", "spec", "hostNetwork").asBoolean()
                ? Optional.of(
                        drill.status()
                                .failed(
                                        "NotIsolated",
                                        "the pods use hostNetwork, to which no NetworkPolicy"
                                                + " applies",
                                        now))
                : Optional.empty();
    }

    private static Status chooseTarget(RecoveryOperation drill, ApplicationView view, Instant now) {
        RecoveryOperation.Type type = drill.spec().type();
        ProtectedApplication application = view.application();
        Predicate<ClusterName> isAllowed =
                member -> view.isReady(member) && barrierTo(member, view).isEmpty();
        // A barred member is the last choice, so that the failure names what bars it.
        Optional<ClusterName> target =
                drill.spec()
                        .target()
                        .or(() -> application.defaultTarget(type, isAllowed))
                        .or(() -> application.defaultTarget(type, view::isReady));
        if (target.isEmpty()) {
            return Status.PENDING.failed(
                    "NoTarget", ProtectedApplication.noDefaultTarget(type), now);
        }
        Status started = Status.started(target.get(), view.grantedEpochs(), now);
        return checkTarget(view, target.get(), now)
                .orElse(started.running("Started", "starting a copy on " + target.get(), now));
    }

    private static Optional<Status> checkTarget(
            ApplicationView view, ClusterName target, Instant now) {
        MemberCluster member = view.members().get(target);
        if (member == null || !member.isReady()) {
            return reject("TargetNotReady", target + " is not a ready member", now);
        }
        if (view.isGrantedTo(target)) {
            return reject("InvalidTarget", target + " is the primary; choose a replica", now);
        }
        if (member.lacksApi(VolumeDrill.API) || member.spec().volumeGateImage().isEmpty()) {
            return reject(
                    "InvalidTarget",
                    target + " has no volume agent that serves drills; join it with --volumes",
                    now);
        }
        // A former replica keeps a VolumeGroup, although the workload may no longer run there.
        boolean isReplica =
                view.application().status().replicas().stream()
                        .anyMatch(replica -> replica.member().equals(target));
        for (GroupView group : view.groups()) {
            VolumeGroup replica = group.volumeGroups().get(target);
            if (!isReplica
                    || replica == null
                    || !GenerationLineage.contains(group.grant().orElseThrow(), replica.status())) {
                return reject(
                        "NoReplica",
                        "%s holds no current copy of group %s; choose a replica from `portolan dr status`"
                                .formatted(target, group.name().group()),
                        now);
            }
        }
        return Optional.empty();
    }

    private static Optional<Status> reject(String reason, String message, Instant now) {
        return Optional.of(Status.PENDING.failed(reason, message, now));
    }

    /** Returns the status of a drill whose copy is ready or, with a failure, never will be. */
    static Status finish(
            RecoveryOperation drill,
            Optional<Long> dataAgeSeconds,
            Optional<Boolean> isolated,
            String failure,
            Instant now) {
        Status status = drill.status();
        var result =
                new DrillResult(
                        status.target().orElseThrow(),
                        now,
                        secondsBetween(status.startTime().orElseThrow(), now),
                        dataAgeSeconds,
                        isolated,
                        MessageText.abbreviate(failure));
        return conclude(drill, result, now);
    }

    private static Status conclude(RecoveryOperation drill, DrillResult result, Instant now) {
        Status status = drill.status().withDrill(result);
        Instant keptUntil = result.time().plusSeconds(options(drill).keepSeconds());
        if (!now.isBefore(keptUntil)) {
            return end(status, result, now);
        }
        return status.running(
                "Keeping",
                "%s; its pods have the label %s=%s, and stay until %s or until you delete the operation"
                        .formatted(
                                result.describe(),
                                VolumeDrill.LABEL,
                                VolumeDrill.keyOf(drill).name(),
                                keptUntil.truncatedTo(ChronoUnit.SECONDS)),
                now);
    }

    private static Status end(Status status, DrillResult result, Instant now) {
        return result.passed()
                ? status.succeeded(result.describe(), Optional.empty(), now)
                : status.failed("CopyFailed", result.describe(), now);
    }

    static DrillOptions options(RecoveryOperation drill) {
        return drill.spec().drill().orElse(DrillOptions.DEFAULT);
    }

    static long secondsBetween(Instant start, Instant end) {
        return Math.max(0, Duration.between(start, end).plusNanos(999_999_999).toSeconds());
    }
}
