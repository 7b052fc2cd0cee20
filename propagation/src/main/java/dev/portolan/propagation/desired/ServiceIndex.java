package dev.portolan.propagation.desired;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;

import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.GlobalName;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.ExportSettings;
import dev.portolan.propagation.imports.MergedExport;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the exported services up to date, at the cost of one service for each change. Not
 * thread-safe.
 */
final class ServiceIndex {
    private final Map<ResourceKey, ServiceRef> serviceOfReport = new HashMap<>();
    private final Table<ServiceRef, ResourceKey, MergedExport.ReportedService> reports =
            TreeBasedTable.create();
    private final Map<ResourceKey, ResourceKey> routeOfName = new HashMap<>();
    private final Multiset<ResourceKey> routes = HashMultiset.create();
    private FederationSnapshot.Services services = FederationSnapshot.Services.NONE;

    FederationSnapshot.Services update(
            PersistentMap<ResourceKey, StoredObject> objects, Set<ResourceKey> changed) {
        Set<ServiceRef> outdated = new HashSet<>();
        for (ResourceKey key : changed) {
            if (key.type().equals(ResourceType.SERVICE_EXPORTS)) {
                outdated.add(new ServiceRef(key.namespace(), key.name()));
            } else if (key.type().equals(ResourceType.MEMBER_SERVICES)) {
                replaceReport(key, objects.find(key), outdated);
            } else if (key.type().equals(ResourceType.GLOBAL_NAMES)) {
                replaceRoute(key, objects.find(key));
            }
        }
        outdated.forEach(
                service -> merge(service, objects.find(service.key(ResourceType.SERVICE_EXPORTS))));
        return services;
    }

    private void replaceRoute(ResourceKey name, Optional<StoredObject> stored) {
        PersistentSet<ResourceKey> named = services.routes();
        ResourceKey before = routeOfName.remove(name);
        if (before != null) {
            routes.remove(before);
            named = named.updated(before, routes.contains(before));
        }
        ResourceKey after =
                stored.flatMap(object -> StoredObjects.parse(object, GlobalName::read))
                        .flatMap(GlobalName::routeKey)
                        .orElse(null);
        if (after != null) {
            routeOfName.put(name, after);
            routes.add(after);
            named = named.updated(after, true);
        }
        services =
                new FederationSnapshot.Services(
                        services.exports(), services.exported(), services.externalNames(), named);
    }

    private void replaceReport(
            ResourceKey key, Optional<StoredObject> stored, Set<ServiceRef> outdated) {
        ServiceRef before = serviceOfReport.remove(key);
        if (before != null) {
            reports.remove(before, key);
            outdated.add(before);
        }
        MemberService report =
                stored.flatMap(object -> StoredObjects.parse(object, MemberService::read))
                        .orElse(null);
        if (report != null) {
            var service = new ServiceRef(report.namespace(), report.spec().service());
            serviceOfReport.put(key, service);
            reports.put(
                    service,
                    key,
                    new MergedExport.ReportedService(stored.orElseThrow().created(), report));
            outdated.add(service);
        }
    }

    private void merge(ServiceRef service, Optional<StoredObject> export) {
        List<MergedExport.ReportedService> reported = List.copyOf(reports.row(service).values());
        Map<ServiceRef, Instant> since =
                export.map(object ->
                                Map.of(
                                        service,
                                        StoredObjects.parse(object, Document::createdAt)
                                                .flatMap(time -> time)
                                                .orElse(Instant.EPOCH)))
                        .orElse(Map.of());
        Optional<ExportSettings> settings =
                export.map(object ->
                        StoredObjects.parse(object, ExportSettings::of)
                                .orElse(ExportSettings.NONE));
        Optional<MergedExport> merged =
                MergedExport.of(since, reported).stream()
                        .findAny()
                        .map(found ->
                                found.restrictedTo(settings.orElse(ExportSettings.NONE).callers()));
        boolean isExternal =
                reported.stream().anyMatch(report -> report.service().spec().externalName());
        services =
                new FederationSnapshot.Services(
                        services.exports().updated(service, settings),
                        services.exported().updated(service, merged),
                        services.externalNames().updated(service, isExternal),
                        services.routes());
    }
}
