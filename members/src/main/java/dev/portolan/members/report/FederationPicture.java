package dev.portolan.members.report;

import dev.portolan.members.ExportTerms;
import dev.portolan.members.apply.Intents;
import dev.portolan.members.apply.NamespaceHolds;
import dev.portolan.members.apply.TemplateTypes;
import dev.portolan.members.imports.Exported;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The parsed control cluster objects that the member loops work from. They are read from the local store, not atomically across types. Immutable.
 * @param statusTemplates all objects of the types whose status is aggregated, placed or not
 * @param exports the settings of each federation-wide ServiceExport
 * @param serviceObjects the stored MemberServices
 * @param externalNames the services that are of type ExternalName in a member
 * @param exported the services available for import
 */
public record FederationPicture(
        Map<ClusterName, Member> members,
        Map<ResourceKey, Placed> placements,
        Intents intents,
        List<StoredObject> statusTemplates,
        Map<ServiceRef, ExportTerms> exports,
        List<StoredObject> exportObjects,
        List<StoredObject> importObjects,
        List<StoredObject> serviceObjects,
        Set<ServiceRef> externalNames,
        List<Exported> exported) {
    private static final Logger LOG = LoggerFactory.getLogger(FederationPicture.class);

    /**
 * The memory budget for the propagated copies of one namespace. Its imports have a separate budget of the same size.
 */
    public static final long MEMORY_PER_NAMESPACE_BYTES = Runtime.getRuntime().maxMemory() / 4;

    /**
 * A MemberCluster in stored and parsed form.
 */
    public record Member(StoredObject object, MemberCluster cluster) {}

    /**
 * A Placement in stored and parsed form.
 * @param workload the key of the placed object
 */
    public record Placed(StoredObject object, Placement placement, ResourceKey workload) {}

    public static FederationPicture read(ResourceStore store) {
        Map<ClusterName, Member> members = new TreeMap<>();
        for (StoredObject object : all(store, ResourceType.MEMBER_CLUSTERS)) {
            parsed(object, MemberCluster::read)
                    .forEach(cluster -> members.put(cluster.name(), new Member(object, cluster)));
        }
        List<Document> definitions =
                all(store, TemplateTypes.DEFINITIONS).stream().map(StoredObject::content).toList();
        Map<ResourceKey, Placed> placements = new LinkedHashMap<>();
        Set<Namespace> unreadable = new HashSet<>();
        for (StoredObject object : all(store, ResourceType.PLACEMENTS)) {
            parsed(object, Placement::read)
                    .forEach(placement ->
                            placements.put(
                                    object.key(),
                                    new Placed(
                                            object,
                                            placement,
                                            Intents.workloadKey(placement, definitions))));
            if (!placements.containsKey(object.key())) {
                unreadable.add(object.key().namespace());
            }
        }
        List<StoredObject> exportObjects = all(store, ResourceType.SERVICE_EXPORTS);
        Map<ServiceRef, ExportTerms> exports = new HashMap<>();
        Map<ServiceRef, Instant> exportedSince = new HashMap<>();
        for (StoredObject export : exportObjects) {
            ServiceRef ref = new ServiceRef(export.key().namespace(), export.key().name());
            exports.put(
                    ref,
                    parsed(export, ExportTerms::of).stream().findAny().orElse(ExportTerms.NONE));
            exportedSince.put(
                    ref,
                    parsed(export, Document::createdAt).stream()
                            .flatMap(Optional::stream)
                            .findAny()
                            .orElse(Instant.EPOCH));
        }
        List<StoredObject> serviceObjects = all(store, ResourceType.MEMBER_SERVICES);
        List<Exported.Reported> services = new ArrayList<>();
        Set<ServiceRef> externalNames = new HashSet<>();
        for (StoredObject object : serviceObjects) {
            for (MemberService service : parsed(object, MemberService::read)) {
                services.add(new Exported.Reported(object.created(), service));
                if (service.spec().externalName()) {
                    externalNames.add(
                            new ServiceRef(service.namespace(), service.spec().service()));
                }
            }
        }
        Intents intents =
                Intents.of(
                        placements.values().stream().map(Placed::placement).toList(),
                        definitions,
                        key -> store.get(key, ReadLevel.LOCAL));
        return new FederationPicture(
                members,
                placements,
                intents.with(
                        NamespaceHolds.of(
                                unreadable, intents.byKey().values(), MEMORY_PER_NAMESPACE_BYTES)),
                TemplateStatus.TYPES.stream().flatMap(type -> all(store, type).stream()).toList(),
                exports,
                exportObjects,
                all(store, ResourceType.SERVICE_IMPORTS),
                serviceObjects,
                externalNames,
                Exported.of(exportedSince, services));
    }

    private static List<StoredObject> all(ResourceStore store, ResourceType type) {
        return store.list(type, Namespace.NONE, ReadLevel.LOCAL).items();
    }

    /**
 * Returns the parsed object as a singleton list. An object that passed admission but cannot be parsed is logged, and the list is empty.
 */
    private static <T> List<T> parsed(StoredObject object, Function<Document, T> reader) {
        try {
            return List.of(reader.apply(object.content()));
        } catch (RuntimeException e) {
            LOG.warn(
                    "event=object-unreadable object=\"{}\" reason=\"{}\"",
                    object.key(),
                    e.getMessage());
            return List.of();
        }
    }
}
