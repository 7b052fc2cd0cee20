package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberConversionWebhooks;
import dev.portolan.model.workload.NewerField;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The kinds that a server serves now: a fixed registry, and the kinds of the established
 * CustomResourceDefinitions in its store.
 *
 * <p>The catalog has no thread and no watch, so it is never behind the store. Looking up a fixed
 * kind does not touch the store, and resolving the path of an applied kind reads one revision. A
 * definition is parsed once for each of its revisions. Without a quorum, lookups use this node's
 * copy. Thread-safe; calls may block.
 */
public final class KindCatalog implements KindLookup {
    private static final ResourceType CRDS = ResourceType.CUSTOM_RESOURCE_DEFINITIONS;

    private final KindRegistry fixed;
    private final ResourceStore store;
    private final ConversionClient conversions;

    /** Replaced only by {@link #update}, under this object's lock. */
    private volatile Snapshot snapshot;

    private volatile Extension extension;

    /**
     * The built-in kinds with the fields of newer members, and the entries that these come from.
     */
    private record Extension(Optional<Revision> source, NewerSchemas schemas) {}

    private record Snapshot(
            Revision checkedAt,
            Map<String, StoredCrd> byName,
            List<StoredCrd> oldestFirst,
            KindRegistry builtIn,
            KindRegistry registry) {
        boolean has(StoredObject object) {
            StoredCrd known = byName.get(object.key().name());
            return known != null && known.revision().equals(object.revision());
        }
    }

    /** Creates the catalog of a server without members. */
    public KindCatalog(KindRegistry fixed, ResourceStore store) {
        this(fixed, store, MemberConversionWebhooks.NONE);
    }

    public KindCatalog(KindRegistry fixed, ResourceStore store, MemberConversionWebhooks webhooks) {
        this.conversions = new ConversionClient(store, webhooks);
        this.fixed = fixed;
        this.store = store;
        this.snapshot = new Snapshot(Revision.ZERO, Map.of(), List.of(), fixed, fixed);
        this.extension = new Extension(Optional.empty(), new NewerSchemas(fixed, Map.of()));
    }

    /** Returns the kinds that are served without a stored definition. */
    public KindRegistry fixed() {
        return fixed;
    }

    /**
     * Returns all served kinds as of this node's copy of the store. The result is the same instance
     * until a definition changes.
     */
    public KindRegistry current() {
        return refresh(ReadConsistency.LOCAL).registry();
    }

    /** Like {@link #current}, but includes every definition that any node has acknowledged. */
    public KindRegistry latest() {
        return refresh(ReadConsistency.LINEARIZABLE).registry();
    }

    /**
     * Returns all stored definitions, served or not, oldest first. The result is the same instance
     * until one of them changes.
     */
    public List<StoredCrd> definitions(ReadConsistency level) {
        return refresh(level).oldestFirst();
    }

    /**
     * Returns the kind served at {@code /apis/GROUP/VERSION/PLURAL}. A miss is always confirmed by
     * a linearizable read, so a kind that a client saw established on one node is served by all.
     *
     * @param level the consistency with which the definition of an applied kind is read first
     */
    public Optional<ServedKind> byPath(
            String group, String version, String plural, ReadConsistency level) {
        Optional<ServedKind> kind = newerSchemas().kinds().byPath(group, version, plural);
        if (kind.isPresent() || fixed.reservesGroup(group)) {
            return kind;
        }
        ResourceKey key = ResourceKey.of(CRDS, plural + "." + group);
        kind =
                read(level, consistency -> store.get(key, consistency))
                        .flatMap(found -> found)
                        .map(this::registryWith)
                        .flatMap(registry -> registry.byPath(group, version, plural));
        return kind.isPresent() || level.equals(ReadConsistency.LINEARIZABLE)
                ? kind
                : byPath(group, version, plural, ReadConsistency.LINEARIZABLE);
    }

    @Override
    public Optional<ServedKind> byKind(String apiVersion, String kind) {
        return find(ResourceType.groupOf(apiVersion), kinds -> kinds.byKind(apiVersion, kind));
    }

    @Override
    public Optional<ServedKind> byType(ResourceType type) {
        return find(type.group(), kinds -> kinds.byType(type));
    }

    private Optional<ServedKind> find(
            String group, Function<KindRegistry, Optional<ServedKind>> lookup) {
        Optional<ServedKind> kind = lookup.apply(newerSchemas().kinds());
        return kind.isPresent() || fixed.reservesGroup(group)
                ? kind
                : lookup.apply(current()).or(() -> lookup.apply(latest()));
    }

    @Override
    public Optional<NewerField> newestField(ServedKind kind, JsonNode object) {
        return newerSchemas().newestIn(kind, object);
    }

    private NewerSchemas newerSchemas() {
        Extension known = extension;
        Optional<StoredObject> stored =
                read(ReadConsistency.LOCAL, level -> store.get(NewerSchemas.KEY, level))
                        .flatMap(found -> found);
        Optional<Revision> source = stored.map(StoredObject::revision);
        if (!source.equals(known.source())) {
            known =
                    new Extension(
                            source,
                            new NewerSchemas(
                                    fixed,
                                    stored.map(found -> found.content().textMap("data"))
                                            .orElse(Map.of())));
            extension = known;
        }
        return known.schemas();
    }

    private KindRegistry registryWith(StoredObject definition) {
        Snapshot known = snapshot;
        return known.has(definition) ? known.registry() : current();
    }

    private Snapshot refresh(ReadConsistency level) {
        Snapshot known = snapshot;
        if (level.equals(ReadConsistency.LOCAL) && known.checkedAt().equals(store.revision())) {
            return known;
        }
        return read(level, consistency -> store.list(CRDS, Namespace.NONE, consistency))
                .map(this::update)
                .orElse(known);
    }

    /** Returns empty on a node that has neither a quorum nor a copy of the state. */
    private static <T> Optional<T> read(ReadConsistency level, Function<ReadConsistency, T> query) {
        try {
            return Optional.of(query.apply(level));
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.UNAVAILABLE) {
                throw e;
            }
            return level.equals(ReadConsistency.LOCAL)
                    ? Optional.empty()
                    : read(ReadConsistency.LOCAL, query);
        }
    }

    private synchronized Snapshot update(ResourceList list) {
        Snapshot old = snapshot;
        if (old.checkedAt().isAfter(list.revision())) {
            return old;
        }
        KindRegistry builtIn = newerSchemas().kinds();
        boolean unchanged =
                builtIn.equals(old.builtIn())
                        && list.items().size() == old.byName().size()
                        && list.items().stream().allMatch(old::has);
        Snapshot next =
                unchanged
                        ? new Snapshot(
                                list.revision(),
                                old.byName(),
                                old.oldestFirst(),
                                builtIn,
                                old.registry())
                        : rebuild(old, list, builtIn);
        snapshot = next;
        return next;
    }

    private Snapshot rebuild(Snapshot old, ResourceList list, KindRegistry builtIn) {
        Map<String, StoredCrd> byName = new HashMap<>(old.byName());
        Set<String> stored = new HashSet<>();
        for (StoredObject object : list.items()) {
            stored.add(object.key().name());
            if (!old.has(object)) {
                byName.put(object.key().name(), StoredCrd.read(object, conversions));
            }
        }
        byName.keySet().retainAll(stored);
        List<StoredCrd> oldestFirst =
                byName.values().stream().sorted(Comparator.comparing(StoredCrd::created)).toList();
        return new Snapshot(
                list.revision(), byName, oldestFirst, builtIn, registryOf(builtIn, oldestFirst));
    }

    /**
     * Checks the names again, because a client can write the status of a definition. The oldest
     * definition keeps a contested kind.
     */
    private KindRegistry registryOf(KindRegistry builtIn, List<StoredCrd> oldestFirst) {
        Set<String> takenKinds = new HashSet<>();
        fixed.kinds().forEach(kind -> takenKinds.add(kind.group() + "/" + kind.kind()));
        List<ServedKind> applied = new ArrayList<>();
        for (StoredCrd definition : oldestFirst) {
            if (!definition.kinds().isEmpty()
                    && !fixed.owns(definition.type())
                    && takenKinds.add(
                            definition.type().group()
                                    + "/"
                                    + definition.kinds().getFirst().kind())) {
                applied.addAll(definition.kinds());
            }
        }
        applied.sort(
                Comparator.comparing(ServedKind::group)
                        .thenComparing(ServedKind::version, VersionPriority.HIGHEST_FIRST)
                        .thenComparing(ServedKind::plural));
        return applied.isEmpty() ? builtIn : builtIn.withKinds(applied);
    }
}
