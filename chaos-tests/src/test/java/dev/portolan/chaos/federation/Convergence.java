package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.controller.ControllerFailures;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.StrayCopy;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.lifecycle.StaleVolumeCheck;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The end of every story: the faults end, the operator repairs the manifests, and the federation
 * must then do what they say.
 */
final class Convergence {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(12);

    /** The time for which a state must last, which exceeds the delays of deletions. */
    private static final Duration STABLE_TIME = Duration.ofSeconds(40);

    private final VirtualFederation federation;
    private final Operator operator;
    private boolean hasEndedProtection;

    Convergence(VirtualFederation federation) {
        this.federation = federation;
        operator = federation.operator;
    }

    void check(List<Act> story) {
        while (!federation.isFaultFree()) {
            federation.advance(POLL_INTERVAL);
        }
        for (Act act : story) {
            if (act instanceof Act.Create(Document object)) {
                operator.delete(Manifests.keyOf(object));
            }
        }
        Manifests.MEMBERS.forEach(member -> federation.play(new Act.Apply(member)));
        List<String> wanted =
                Manifests.APPLICATIONS.stream()
                        .filter(application ->
                                operator.get(Manifests.workload(application)).isPresent()
                                        || (application.equals(Manifests.PROTECTED.name())
                                                && operator.get(Manifests.PROTECTED).isPresent()))
                        .toList();
        // Most fields of a Job are immutable, so an edited one is replaced.
        ResourceKey job = Manifests.workload("report");
        if (story.stream()
                .anyMatch(act -> act instanceof Act.Edit edit && edit.key().equals(job))) {
            federation.play(new Act.Delete(job));
        }
        wanted.forEach(application -> federation.play(new Act.Apply(application)));
        if (federation
                .leader()
                .control()
                .cause()
                .equals(Optional.of(ControlState.Cause.Requested))) {
            // That pause refuses some edits.
            federation.play(new Act.Resume());
            wanted.forEach(application -> federation.play(new Act.Apply(application)));
        }
        await();
    }

    private void await() {
        Instant deadline = federation.clock.instant().plus(TIMEOUT);
        for (Duration stable = Duration.ZERO; stable.compareTo(STABLE_TIME) < 0; ) {
            federation.play(new Act.Resume());

            federation.advance(POLL_INTERVAL);
            federation.members.forEach(federation.commands::allowAdoption);
            federation.commands.run(new Act.ApproveWave());
            federation.commands.run(new Act.RetryRollout());
            if (federation.intent.protectionEnds() > 0) {
                cleanUpFormerProtection();
            }
            for (VirtualMember member : federation.members) {
                member.list(ResourceType.VOLUME_CLAIMS)
                        .forEach(claim -> deleteIfLeftBehind(member, claim.key()));
            }
            List<String> problems = problems();
            if (!problems.isEmpty() && federation.intent.hasLostState()) {
                deleteSurplusStrays();
            }
            stable = problems.isEmpty() ? stable.plus(POLL_INTERVAL) : Duration.ZERO;
            if (!problems.isEmpty() && federation.clock.instant().isAfter(deadline)) {
                throw new Violation(Violation.Invariant.CONVERGES, String.join("; ", problems));
            }
        }
    }

    /** Follows the guides where only a person can know what an ended protection has left behind. */
    private void cleanUpFormerProtection() {
        List<ControlState.Blocker.Reason> blockers =
                federation.leader().control().blockers().stream()
                        .map(ControlState.Blocker::reason)
                        .toList();
        boolean hasNoCopy =
                operator.get(Manifests.PROTECTED)
                        .filter(found ->
                                found.text("status", "reason")
                                        .contains("no ready member holds another"))
                        .isPresent();
        if (blockers.contains(ControlState.Blocker.Reason.PrimaryUnconfirmed)
                || (hasNoCopy && federation.intent.hasLostState())) {
            operator.delete(Manifests.PROTECTED);
            hasEndedProtection = true;
        } else if (hasEndedProtection) {
            federation.leader().control().blockers().stream()
                    .filter(blocker ->
                            blocker.reason() == ControlState.Blocker.Reason.UnknownApplication)
                    .forEach(
                            blocker -> federation.play(new Act.Overrule(blocker.member().value())));
        } else if (blockers.contains(ControlState.Blocker.Reason.UnknownApplication)) {
            federation.play(new Act.Apply(Manifests.PROTECTED.name()));
        }
        if (operator.get(Manifests.PROTECTED)
                .map(ProtectedApplication::read)
                .filter(application -> StaleVolumeCheck.isOnHold(application.status()))
                .isPresent()) {
            federation.members.stream()
                    .filter(member -> member.get(Manifests.workload("orders")).isEmpty())
                    .forEach(member -> {
                        federation.agents.recordObsoleteVolume(member.name);
                        federation.commands.run(new Act.DeleteProtectedClaim(member.name.value()));
                    });
        }
    }

    /** Does what the status asks for if a second pod has run elsewhere, without protection. */
    private void deleteIfLeftBehind(VirtualMember member, ResourceKey claim) {
        if (operator.get(Manifests.PROTECTED)
                .filter(application ->
                        application
                                .text("status", "reason")
                                .startsWith(member.name + " has the claim " + claim.name()))
                .isPresent()) {
            federation.intent.giveUp(member.name, claim);
            member.delete(claim);
        }
    }

    private void deleteSurplusStrays() {
        for (VirtualMember member : federation.members) {
            straysIn(member).stream()
                    .filter(stray ->
                            Manifests.WORKLOAD_TYPES.contains(stray.key().type())
                                    && operator.get(stray.key()).isPresent())
                    .forEach(stray -> operator.deleteStray(member.name, stray));
        }
    }

    private List<TemplateRef> straysIn(VirtualMember member) {
        return operator.straysIn(member.name).stream().map(StrayCopy::template).toList();
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (federation.leader().control().isPaused()) {
            return List.of("the pause does not end: " + federation.leader().control());
        }
        for (String application : Manifests.APPLICATIONS) {
            operator.get(Manifests.workload(application))
                    .ifPresent(template -> checkWorkload(template, problems));
        }
        federation.members.forEach(member -> checkLeftovers(member, problems));
        checkExport(problems);
        operator.get(Manifests.PROTECTED)
                .ifPresent(application -> checkProtection(application, problems));
        for (StoredObject namespace :
                federation.leader().state().list(ResourceType.NAMESPACES, Namespace.NONE)) {
            if (ObjectFields.isTerminating(namespace.content())) {
                problems.add(namespace.key() + " is still terminating");
            }
            for (JsonNode condition : namespace.content().items("status", "conditions")) {
                if (condition.path("type").asText().equals(ControllerFailures.CONDITION)
                        && condition.path("status").asText().equals("True")) {
                    problems.add(condition.path("message").asText());
                }
            }
        }
        return List.copyOf(problems);
    }

    /** A copy without a template is gone, or is reported as a stray. */
    private void checkLeftovers(VirtualMember member, List<String> problems) {
        List<ResourceKey> strays = straysIn(member).stream().map(TemplateRef::key).toList();

        Stream.of(ResourceType.PODS, ResourceType.VOLUME_CLAIMS)
                .flatMap(type -> member.list(type).stream())
                .filter(object -> object.content().labels().containsKey(VolumeDrill.LABEL))
                .forEach(object ->
                        problems.add(object.key() + " outlasts its drill in " + member.name));
        Manifests.keys()
                .filter(key -> operator.get(key).isEmpty() && !strays.contains(key))
                .flatMap(key -> member.get(key).stream())
                .filter(Commands::isManaged)
                .forEach(
                        copy -> problems.add(copy.key() + " remains unreported in " + member.name));
    }

    /**
     * Every member imports an exported Service. Without the export, an import is gone or a stray.
     */
    private void checkExport(List<String> problems) {
        var imported = new ResourceKey(ResourceType.SERVICE_IMPORTS, Manifests.APPS, "web");
        boolean isExported =
                operator.get(new ResourceKey(ResourceType.SERVICE_EXPORTS, Manifests.APPS, "web"))
                        .isPresent();
        for (VirtualMember member : federation.members) {
            boolean imports = member.get(imported).isPresent();
            if (isExported && !imports && operator.get(Manifests.workload("web")).isPresent()) {
                problems.add(member.name + " lacks " + imported);
            } else if (!isExported
                    && imports
                    && straysIn(member).stream().noneMatch(stray -> stray.key().equals(imported))) {
                problems.add(imported + " remains unreported in " + member.name);
            }
        }
    }

    private void checkImages(Document template, List<String> problems) {
        JsonNode image = template.node().at("/spec/template/spec/containers/0/image");
        for (VirtualMember member : federation.members) {
            member.list(ResourceType.PODS).stream()
                    .filter(pod ->
                            pod.content().text("metadata", "labels", "app").equals(template.name())
                                    && !pod.content()
                                            .node()
                                            .at("/spec/containers/0/image")
                                            .equals(image))
                    .forEach(pod ->
                            problems.add(pod.key() + " lacks " + image + " in " + member.name));
        }
    }

    private void checkWorkload(Document template, List<String> problems) {
        if (template.kind().equals("Job")) {
            if (!LossChecks.isComplete(template)) {
                problems.add(template.name() + " does not complete");
            }
            return;
        }
        checkImages(template, problems);
        operator.get(Manifests.AUTOSCALER)
                .filter(scaler ->
                        scaler.name().equals(template.name())
                                && scaler.at("spec", "maxReplicas").asInt()
                                        != Manifests.replicasOf(template))
                .ifPresent(scaler ->
                        problems.add(
                                template.name() + " is not scaled up: " + scaler.at("status")));
        boolean isDivided =
                operator.get(Manifests.policy(template.name()))
                        .filter(policy -> policy.text("spec", "replicas", "mode").equals("Divide"))
                        .isPresent();
        int wanted = Manifests.replicasOf(template) * (isDivided ? 1 : Manifests.MEMBERS.size());
        long running = LossChecks.runningPods(managingMembers(template.name()), template.name());
        int reported = template.at("status", "readyReplicas").asInt();
        if (running != wanted || reported != running) {
            problems.add(
                    "%s should run %d pods, runs %d and reports %d"
                            .formatted(template.name(), wanted, running, reported));
        }
    }

    private void checkProtection(Document application, List<String> problems) {
        ProtectedApplication.Status status = ProtectedApplication.read(application).status();
        List<ClusterName> writers = federation.agents.writers();
        List<ClusterName> hosts =
                managingMembers(application.name()).stream()
                        .filter(member ->
                                LossChecks.runningPods(List.of(member), application.name()) > 0)
                        .map(member -> member.name)
                        .toList();
        if (!application.text("status", "phase").equals("Protected")
                || !writers.equals(status.primary().stream().toList())
                || !hosts.equals(writers)) {
            problems.add(
                    "%s is %s (%s) on %s, is writable on %s and runs on %s"
                            .formatted(
                                    application.name(),
                                    status.phase(),
                                    status.reason(),
                                    status.primary().orElse(null),
                                    writers,
                                    hosts));
        }
        for (StoredObject operation :
                federation
                        .leader()
                        .state()
                        .list(ResourceType.RECOVERY_OPERATIONS, application.namespace())) {
            if (!RecoveryOperation.read(operation.content()).status().hasEnded()) {
                problems.add(
                        operation.key()
                                + " does not end: "
                                + operation.content().text("status", "message"));
            }
        }
    }

    /**
     * Leaves out the members whose copy the operator has released, as with {@code unjoin --orphan}.
     */
    private List<VirtualMember> managingMembers(String application) {
        return federation.members.stream()
                .filter(member ->
                        member.get(Manifests.workload(application)).stream()
                                .allMatch(Commands::isManaged))
                .toList();
    }
}
