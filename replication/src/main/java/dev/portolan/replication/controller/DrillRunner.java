package dev.portolan.replication.controller;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.volume.DrillResult;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ProtectedWorkloads;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RecoveryOperation.Status;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.drill.DrillDecider;
import dev.portolan.replication.drill.DrillObjects;
import dev.portolan.replication.drill.DrillProgress;
import dev.portolan.replication.operation.OperationUpdate;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationViewReader;
import dev.portolan.replication.view.CopyPreview;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Executes the steps of drills, and ends the operations whose application does not exist. The key
 * is the application. Its drills have a worker and a view of their own, so they never delay its
 * lease or its failover. {@link DrillSweeper} removes their objects. It keeps no state, so a new
 * leader continues where the previous one stopped.
 */
final class DrillRunner implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(DrillRunner.class);

    private final ReplicationControllers.Ports ports;
    private final MemberPort members;
    private final ApplicationViewReader reader;
    private final Duration interval;
    private final Term term;
    private final OperationStatusWriter writer;

    DrillRunner(
            ReplicationControllers.Ports ports,
            ApplicationViewReader reader,
            Duration interval,
            Term term) {
        this.ports = ports;
        members = ports.members();
        this.reader = reader;
        this.interval = interval;
        this.term = term;
        writer = new OperationStatusWriter(ports);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.RECOVERY_OPERATIONS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(RecoveryOperation.read(event.object().content()).applicationKey());
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) throws InterruptedException {
        List<RecoveryOperation> operations =
                reader.unfinishedOperations(key.namespace()).stream()
                        .filter(operation -> operation.applicationKey().equals(key))
                        .toList();
        if (operations.isEmpty()) {
            return ReconcileResult.DONE;
        }
        List<RecoveryOperation> drills =
                operations.stream().filter(RecoveryOperation::isDrill).toList();
        Optional<StoredObject> application = ports.get(key);
        if (application.isEmpty()) {
            writer.fail(
                    operations,
                    "NotFound",
                    "namespace " + key.namespace() + " has no ProtectedApplication " + key.name());
        } else if (!drills.isEmpty() && !ControlState.in(ports.store()).isPaused()) {
            advance(application.get(), drills);
        }
        return ReconcileResult.after(interval);
    }

    private void advance(StoredObject application, List<RecoveryOperation> drills)
            throws InterruptedException {
        try {
            if (ObjectFields.isTerminating(application.content())) {
                writer.fail(drills, "Aborted", "the application is being deleted");
                return;
            }
            ApplicationView view =
                    reader.read(ProtectedApplication.readWithinLimits(application.content()))
                            .view();
            Optional<RecoveryOperation> running =
                    drills.stream().filter(drill -> drill.drillMember().isPresent()).findFirst();
            running.ifPresent(drill -> advance(drill, view, Optional.empty()));
            // One pending drill per step, so that each sees the outcome of the last.
            drills.stream()
                    .filter(drill -> drill.drillMember().isEmpty())
                    .findFirst()
                    .ifPresent(drill -> advance(drill, view, running.map(RecoveryOperation::name)));
        } catch (DocumentException | IllegalArgumentException e) {
            writer.fail(drills, "Aborted", String.valueOf(e.getMessage()));
        }
    }

    private void advance(RecoveryOperation drill, ApplicationView view, Optional<String> other) {
        Optional<Document> workload =
                ProtectedWorkloads.in(ports.store()).templateOf(view.application());
        Status next =
                DrillDecider.decide(drill, view, workload, other, ports.clock().instant())
                        .orElseGet(() -> step(drill, view, workload.orElseThrow()));
        // The application gets the result first, because nothing repeats a step of an ended
        // operation.
        boolean hasNewResult = next.drill().isPresent() && drill.status().drill().isEmpty();
        if (!next.equals(drill.status())
                && (!hasNewResult || recordResult(drill.applicationKey(), next.drill().get()))) {
            writer.write(List.of(new OperationUpdate(drill, next)));
        }
    }

    private Status step(RecoveryOperation drill, ApplicationView view, Document template) {
        ClusterName member = drill.drillMember().orElseThrow();
        return switch (overridden(template, view, member)) {
            case OverrideResult.Failed failed -> blocked(drill, failed.message());
            case OverrideResult.Applied(Document workload) ->
                    DrillDecider.checkIsolation(drill, workload, ports.clock().instant())
                            .orElseGet(() -> step(drill, view, workload, member));
        };
    }

    /** Returns the workload as it would run in the member after a failover. */
    private OverrideResult overridden(Document workload, ApplicationView view, ClusterName member) {
        MemberCluster cluster = view.members().get(member);
        if (cluster == null) {
            return new OverrideResult.Applied(workload);
        }
        return new CopyPreview(ports.store(), ports.members(), ports.admission())
                .copyOf(workload, cluster);
    }

    private Status blocked(RecoveryOperation drill, String message) {
        return drill.status()
                .running("Blocked", MessageText.abbreviate(message), ports.clock().instant());
    }

    private Status step(
            RecoveryOperation drill, ApplicationView view, Document workload, ClusterName member) {
        try {
            DrillObjects found = observe(drill, member, view);
            DrillProgress.Step step =
                    DrillProgress.next(drill, view, workload, found, ports.clock().instant());
            step.create().forEach(object -> members.apply(member, object, term));
            for (Document pod : step.delete()) {
                ResourceKey key = TemplateRef.of(ResourceType.PODS, pod).key();
                ports.get(drill.key())
                        .map(RemovalCause.Reason.Unused::of)
                        .ifPresent(cause -> members.delete(member, key, cause, term));
            }
            return step.status();
        } catch (MemberException e) {
            return blocked(drill, String.valueOf(e.getMessage()));
        }
    }

    private DrillObjects observe(
            RecoveryOperation drill, ClusterName member, ApplicationView view) {
        Namespace namespace = drill.namespace();
        String name = VolumeDrill.keyOf(drill).name();
        Map<String, String> labels = Map.of(VolumeDrill.LABEL, name);
        Optional<Document> owner =
                members.get(member, new ResourceKey(ResourceType.VOLUME_DRILLS, namespace, name));
        return new DrillObjects(
                owner,
                members.list(member, DrillObjects.NETWORK_POLICIES, namespace, Map.of()),
                members.list(member, ResourceType.VOLUME_CLAIMS, namespace, labels),
                members.list(member, ResourceType.PODS, namespace, labels),
                owner.isPresent() ? Optional.empty() : firstAwaited(member, view));
    }

    /**
     * Finds an object that the member lacks, or a Namespace whose labels it lacks: they set the pod
     * security level.
     */
    private Optional<ResourceKey> firstAwaited(ClusterName member, ApplicationView view) {
        return Stream.concat(
                        Stream.of(
                                ResourceKey.of(
                                        ResourceType.NAMESPACES,
                                        view.application().namespace().name())),
                        view.placement().stream()
                                .flatMap(placement -> placement.configuration().stream()))
                .filter(key ->
                        template(key).filter(found -> !hasCopy(member, key, found)).isPresent())
                .findFirst();
    }

    private boolean hasCopy(ClusterName member, ResourceKey key, Document template) {
        Map<String, String> labels =
                key.type().equals(ResourceType.NAMESPACES) ? template.labels() : Map.of();
        return members.get(member, key)
                .filter(copy -> copy.labels().entrySet().containsAll(labels.entrySet()))
                .isPresent();
    }

    /** Returns false if the application has changed meanwhile. */
    private boolean recordResult(ResourceKey application, DrillResult result) {
        Optional<StoredObject> stored = ports.get(application);
        Consumer<ObjectNode> change =
                root -> root.withObject("/status").set("lastDrill", Json.tree(result));
        if (stored.isEmpty() || !ports.update(stored.get(), change)) {
            return false;
        }
        LOG.info(
                "event=drill-finished application=\"{}\" passed={} message=\"{}\"",
                application,
                result.passed(),
                result.describe());
        ports.events()
                .record(
                        stored.get(),
                        result.passed() ? Severity.Normal : Severity.Warning,
                        result.passed() ? "DrillPassed" : "DrillFailed",
                        result.describe());
        return true;
    }

    private Optional<Document> template(ResourceKey key) {
        return ports.get(key).map(StoredObject::content);
    }
}
