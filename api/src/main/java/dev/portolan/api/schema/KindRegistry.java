package dev.portolan.api.schema;

import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The kinds that one API server serves. Immutable; lookups take constant time. A type may be served
 * in several versions; the first of them is preferred.
 */
public final class KindRegistry {
    private record PathKey(ResourceType type, String version) {}

    private record KindKey(String apiVersion, String kind) {}

    private final List<ServedKind> kinds;
    private final Map<PathKey, ServedKind> byPath = new LinkedHashMap<>();
    private final Map<KindKey, ServedKind> byName = new LinkedHashMap<>();
    private final Map<ResourceType, ServedKind> preferred = new LinkedHashMap<>();

    private KindRegistry(List<ServedKind> kinds) {
        this.kinds = List.copyOf(kinds);
        for (ServedKind kind : kinds) {
            if (byPath.put(new PathKey(kind.type(), kind.version()), kind) != null
                    || byName.put(new KindKey(kind.apiVersion(), kind.kind()), kind) != null) {
                throw new IllegalArgumentException(
                        kind.apiVersion() + " " + kind.kind() + " is served twice");
            }
            preferred.putIfAbsent(kind.type(), kind);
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
        LinkedHashSet<String> groups = new LinkedHashSet<>();
        kinds.forEach(kind -> groups.add(kind.group()));
        return List.copyOf(groups);
    }

    /** Returns the versions of a group, with the preferred version first. */
    public List<String> versions(String group) {
        LinkedHashSet<String> versions = new LinkedHashSet<>();
        kinds.stream()
                .filter(kind -> kind.group().equals(group))
                .forEach(kind -> versions.add(kind.version()));
        return List.copyOf(versions);
    }

    /** Returns the kinds of one group version. */
    public List<ServedKind> kinds(String group, String version) {
        return kinds.stream()
                .filter(kind -> kind.group().equals(group) && kind.version().equals(version))
                .toList();
    }

    /** Returns the kind served at {@code /apis/GROUP/VERSION/PLURAL}. */
    public Optional<ServedKind> byPath(String group, String version, String plural) {
        return Optional.ofNullable(
                byPath.get(new PathKey(new ResourceType(group, plural), version)));
    }

    /** Returns the kind that a manifest's {@code apiVersion} and {@code kind} refer to. */
    public Optional<ServedKind> byKind(String apiVersion, String kind) {
        return Optional.ofNullable(byName.get(new KindKey(apiVersion, kind)));
    }

    /** Returns the preferred version of a type. */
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
