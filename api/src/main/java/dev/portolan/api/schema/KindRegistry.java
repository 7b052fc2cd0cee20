package dev.portolan.api.schema;

import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The kinds that one API server serves. Immutable; lookups take constant time. A type may be served
 * in several versions; the first of them is preferred.
 */
public final class KindRegistry implements KindLookup {
    private record PathKey(ResourceType type, String version) {}

    private record KindKey(String apiVersion, String kind) {}

    private final List<ServedKind> kinds;
    private final Map<PathKey, ServedKind> byPath = new LinkedHashMap<>();
    private final Map<KindKey, ServedKind> byName = new LinkedHashMap<>();
    private final Map<ResourceType, ServedKind> preferred = new LinkedHashMap<>();

    private final Map<String, Map<String, List<ServedKind>>> byGroupAndVersion =
            new LinkedHashMap<>();
    private final Set<String> reservedGroups =
            new HashSet<>(Set.of("", ResourceType.PORTOLAN_GROUP, ResourceType.INTERNAL_GROUP));

    private KindRegistry(List<ServedKind> kinds) {
        this.kinds = List.copyOf(kinds);
        for (ServedKind kind : kinds) {
            if (byPath.put(new PathKey(kind.type(), kind.version()), kind) != null
                    || byName.put(new KindKey(kind.apiVersion(), kind.kind()), kind) != null) {
                throw new IllegalArgumentException(
                        kind.apiVersion() + " " + kind.kind() + " is served twice");
            }
            preferred.putIfAbsent(kind.type(), kind);
            byGroupAndVersion
                    .computeIfAbsent(kind.group(), _ -> new LinkedHashMap<>())
                    .computeIfAbsent(kind.version(), _ -> new ArrayList<>())
                    .add(kind);
            if (kind.origin() != ServedKind.Origin.CUSTOM) {
                reservedGroups.add(kind.group());
            }
        }
    }

    /**
     * Creates a registry.
     *
     * @throws IllegalArgumentException if two kinds have the same name or path
     */
    public static KindRegistry of(List<ServedKind> kinds) {
        return new KindRegistry(kinds);
    }

    /**
     * Returns the control cluster's registry: Portolan's kinds, the MCS kinds, and the built-in
     * kinds that it propagates.
     */
    public static KindRegistry federation() {
        return FederationHolder.REGISTRY;
    }

    /**
     * Returns a simulated member's registry: the built-in kinds, the MCS kinds, volume snapshots
     * and volume groups.
     */
    public static KindRegistry member() {
        return MemberHolder.REGISTRY;
    }

    /**
     * Returns a copy with the kinds appended, replacing any that are already served.
     *
     * @throws IllegalArgumentException if two of the new kinds have the same name or path
     */
    public KindRegistry withKinds(List<ServedKind> additional) {
        List<ServedKind> all = new ArrayList<>(kinds);
        all.removeIf(kind ->
                additional.stream()
                        .anyMatch(other ->
                                other.apiVersion().equals(kind.apiVersion())
                                        && (other.kind().equals(kind.kind())
                                                || other.type().equals(kind.type()))));
        all.addAll(additional);
        return new KindRegistry(all);
    }

    /** Returns all kinds in discovery order, with the core group first. */
    public List<ServedKind> kinds() {
        return kinds;
    }

    /** Returns the API groups in discovery order. The core group is {@code ""}. */
    public List<String> groups() {
        return List.copyOf(byGroupAndVersion.keySet());
    }

    /** Returns true for the groups of Kubernetes' and Portolan's kinds, which no CRD can extend. */
    public boolean reservesGroup(String group) {
        return reservedGroups.contains(group);
    }

    /** Returns true if the type is served or reserved, so that no CRD can define or delete it. */
    public boolean owns(ResourceType type) {
        return preferred.containsKey(type) || reservesGroup(type.group());
    }

    /** Returns the versions of a group, with the preferred version first. */
    public List<String> versions(String group) {
        return List.copyOf(byGroupAndVersion.getOrDefault(group, Map.of()).keySet());
    }

    /** Returns the kinds of one group version. */
    public List<ServedKind> kinds(String group, String version) {
        return List.copyOf(
                byGroupAndVersion.getOrDefault(group, Map.of()).getOrDefault(version, List.of()));
    }

    /** Returns the kind served at {@code /apis/GROUP/VERSION/PLURAL}. */
    public Optional<ServedKind> byPath(String group, String version, String plural) {
        return Optional.ofNullable(
                byPath.get(new PathKey(new ResourceType(group, plural), version)));
    }

    @Override
    public Optional<ServedKind> byKind(String apiVersion, String kind) {
        return Optional.ofNullable(byName.get(new KindKey(apiVersion, kind)));
    }

    @Override
    public Optional<ServedKind> byType(ResourceType type) {
        return Optional.ofNullable(preferred.get(type));
    }

    /** A lazy initialization holder, because loading the schemas is slow. */
    private static final class FederationHolder {
        static final KindRegistry REGISTRY = new KindRegistry(FederationKinds.served());
    }

    private static final class MemberHolder {
        static final KindRegistry REGISTRY = new KindRegistry(MemberKinds.served());
    }
}
