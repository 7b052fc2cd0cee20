package dev.portolan.members.report;

import dev.portolan.members.imports.ExportConditions;
import dev.portolan.members.imports.ImportSpec;
import dev.portolan.members.imports.MergedExport;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.ServiceRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the writes that update the control cluster's ServiceImports and the conditions of its
 * ServiceExports. Pure.
 */
final class ServiceImportDiff {
    static final String API_VERSION = "multicluster.x-k8s.io/v1alpha1";

    private ServiceImportDiff() {}

    /**
     * @param externalNames the services that are of type ExternalName in a member
     */
    static List<Write> writes(
            List<StoredObject> exports,
            List<StoredObject> imports,
            List<MergedExport> mergedExports,
            Set<ServiceRef> externalNames,
            SkippedObjectReporter setAside,
            Instant now) {
        Map<ServiceRef, MergedExport> byRef = new HashMap<>();
        mergedExports.forEach(service -> byRef.put(service.service(), service));
        Map<ServiceRef, StoredObject> storedImports = new HashMap<>();
        imports.forEach(object -> storedImports.put(ref(object.key()), object));
        List<Write> writes = new ArrayList<>();
        for (StoredObject export : exports) {
            ServiceRef ref = ref(export.key());
            var source =
                    new ExportConditions.ExportSource(
                            Optional.empty(),
                            externalNames.contains(ref)
                                    ? ExportConditions.ServiceState.EXTERNAL_NAME
                                    : ExportConditions.ServiceState.MISSING);
            setAside.runIsolated(
                    export,
                    () ->
                            ExportConditions.next(
                                            export.content(),
                                            source,
                                            Optional.ofNullable(byRef.get(ref)),
                                            now)
                                    .ifPresent(changed ->
                                            writes.add(
                                                    Write.update(
                                                            export.key(),
                                                            changed,
                                                            export.revision()))));
        }
        mergedExports.forEach(service ->
                importWrite(service, Optional.ofNullable(storedImports.get(service.service())), now)
                        .ifPresent(writes::add));
        storedImports.forEach((ref, object) -> {
            if (!byRef.containsKey(ref)) {
                writes.add(Write.delete(object.key(), object.revision()));
            }
        });
        return writes;
    }

    private static Optional<Write> importWrite(
            MergedExport service, Optional<StoredObject> before, Instant now) {
        ResourceKey key =
                new ResourceKey(
                        ResourceType.SERVICE_IMPORTS,
                        service.service().namespace(),
                        service.service().name());
        Document base =
                before.map(StoredObject::content)
                        .orElseGet(
                                () -> SystemObjects.create(API_VERSION, "ServiceImport", key, now));
        Document after =
                base.edit(root -> {
                    root.withObject("/metadata").remove(List.of("labels", "annotations"));
                    ImportSpec.fill(root, service, List.of());
                    var ready =
                            Condition.of(
                                    "Ready",
                                    true,
                                    "Ready",
                                    "the service is exported",
                                    base.createdAt().orElse(service.since()));
                    root.withObject("/status")
                            .put("endpointSliceObjects", "Absent")
                            .set("conditions", Json.array(List.of(ready)));
                });
        if (before.isEmpty()) {
            return Optional.of(Write.create(key, after));
        }
        return after.equals(before.get().content())
                ? Optional.empty()
                : Optional.of(Write.update(key, after, before.get().revision()));
    }

    private static ServiceRef ref(ResourceKey key) {
        return new ServiceRef(key.namespace(), key.name());
    }
}
