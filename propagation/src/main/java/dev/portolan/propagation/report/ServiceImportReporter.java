package dev.portolan.propagation.report;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.ExportConditions;
import dev.portolan.propagation.imports.ImportSpec;
import dev.portolan.propagation.imports.MergedExport;
import dev.portolan.propagation.observe.LeaderContext;

import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Writes the control cluster's ServiceImport of one service, and the conditions of its
 * ServiceExport. It reads stored objects only, so that an unreachable or not yet observed member
 * removes no import.
 */
public record ServiceImportReporter(LeaderContext leader) implements Reconciler<ResourceKey> {
    private static final String API_VERSION = "multicluster.x-k8s.io/v1alpha1";
    private static final List<ResourceType> TYPES =
            List.of(ResourceType.SERVICE_EXPORTS, ResourceType.SERVICE_IMPORTS);

    @Override
    public List<Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(leader.feed().subscribe(change -> onChanged(change, enqueue)));
    }

    private static void onChanged(FederationChange change, Consumer<ResourceKey> enqueue) {
        change.objects().stream().filter(key -> TYPES.contains(key.type())).forEach(enqueue);
        change.services().forEach(service -> TYPES.stream().map(service::key).forEach(enqueue));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return leader.withSnapshot(snapshot ->
                leader.isOutdated(snapshot, key)
                        ? ReconcileResult.DONE
                        : ReconcileResult.write(plan(key, snapshot).stream().toList()));
    }

    @Override
    public Iterator<ResourceKey> auditedKeys(List<ResourceKey> reconciled) {
        FederationSnapshot snapshot = leader.feed().current().orElse(FederationSnapshot.EMPTY);
        Set<ResourceKey> keys = new TreeSet<>();
        TYPES.forEach(
                type -> keys.addAll(ResourceRanges.ofType(snapshot.objects().keySet(), type)));
        for (ServiceRef service : snapshot.services().exported().keySet()) {
            keys.add(service.key(ResourceType.SERVICE_IMPORTS));
        }
        return keys.iterator();
    }

    private Optional<Write> plan(ResourceKey key, FederationSnapshot snapshot) {
        Instant now = leader.clock().instant();
        var service = new ServiceRef(key.namespace(), key.name());
        Optional<StoredObject> stored = snapshot.objects().find(key);
        Optional<MergedExport> merged = snapshot.services().exported().find(service);
        if (key.type().equals(ResourceType.SERVICE_IMPORTS)) {
            return merged.isPresent()
                    ? importWrite(merged.get(), stored, now)
                    : stored.map(object -> Write.delete(key, object.revision()));
        }
        var source =
                new ExportConditions.ExportSource(
                        Optional.empty(),
                        snapshot.services().externalNames().contains(service)
                                ? ExportConditions.ServiceState.EXTERNAL_NAME
                                : ExportConditions.ServiceState.MISSING);
        return stored.flatMap(export ->
                ExportConditions.next(export.content(), source, merged, now)
                        .map(changed -> Write.update(key, changed, export.revision())));
    }

    private static Optional<Write> importWrite(
            MergedExport service, Optional<StoredObject> before, Instant now) {
        ResourceKey key = service.service().key(ResourceType.SERVICE_IMPORTS);
        Document base =
                before.map(StoredObject::content)
                        .orElseGet(
                                () -> SystemObjects.create(API_VERSION, "ServiceImport", key, now));
        Document after =
                base.edit(root -> {
                    root.withObject("/metadata").remove(List.of("labels", "annotations"));
                    ImportSpec.fill(root, service, List.of());
                    Instant since = base.createdAt().orElse(service.since());
                    var ready =
                            Condition.of("Ready", true, "Ready", "the service is exported", since);
                    root.withObject("/status")
                            .put("endpointSliceObjects", "Absent")
                            .set("conditions", Json.array(List.of(ready)));
                });
        return before.isPresent() && after.equals(base)
                ? Optional.empty()
                : Optional.of(Write.createOrUpdate(key, after, before));
    }
}
