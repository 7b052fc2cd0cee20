package dev.portolan.propagation.staging;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Sets;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.RolloutSnapshot;
import dev.portolan.model.workload.ObjectReferences;
import dev.portolan.propagation.apply.ContentPins.Pin;
import dev.portolan.propagation.apply.DesiredObject;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The objects that make up one version of a workload.
 *
 * @param configuration the ConfigMaps and Secrets that its pods name in any member, if they exist
 */
public record VersionContent(Part workload, SortedMap<ResourceKey, Part> configuration) {
    /** The references of each template, by identity. Every snapshot asks for them per member. */
    private static final Cache<Document, Set<ResourceKey>> NAMED_BY_TEMPLATE =
            CacheBuilder.newBuilder().weakKeys().build();

    /**
     * One object of a version.
     *
     * @param revision the store revision at which the object had this content
     */
    public record Part(Revision revision, Document content, Overrides overrides) {
        /** Returns the newest template of an object, with its overrides. */
        public static Part of(DesiredObject desired) {
            return part(desired.template(), desired.overrides());
        }

        public boolean isSame(Part other) {
            return hasContentOf(other) && hasOverridesOf(other);
        }

        boolean hasContentOf(Part other) {
            return revision.equals(other.revision) || StagedFields.areEqual(content, other.content);
        }

        /** Returns true if a pod would read the same from both ConfigMaps or Secrets. */
        boolean hasDataOf(Part other) {
            return hasOverridesOf(other)
                    && (revision.equals(other.revision)
                            || StagedFields.haveSameData(content, other.content));
        }

        /** Another author alone makes no new version. */
        boolean hasOverridesOf(Part other) {
            return overrides.equals(other.overrides)
                    || Json.document(overrides.writtenBy(Optional.empty()))
                            .isSameJson(Json.document(other.overrides.writtenBy(Optional.empty())));
        }

        Pin pinWithoutData() {
            return new Pin.Snapshot(
                    revision,
                    content.edit(root -> root.remove(List.of("data", "binaryData"))),
                    Overrides.NONE);
        }

        /** Returns the object in this version, with the unstaged fields of its newest template. */
        Pin pin(Document newest, int configurationVersion) {
            return new Pin.Snapshot(
                    revision, StagedFields.merge(this, configurationVersion, newest), overrides);
        }
    }

    public VersionContent {
        configuration = Collections.unmodifiableSortedMap(new TreeMap<>(configuration));
    }

    /**
     * Returns a workload and its configuration as users have written them.
     *
     * @param dependencies those of its Placement, which include the objects that overrides name
     * @param known the stored versions. If one has the same template and overrides, its
     *     configuration is retained after the workload has left a member. A move therefore starts
     *     no rollout
     */
    public static VersionContent of(
            DesiredObject workload,
            List<Placement.Dependency> dependencies,
            Collection<StoredVersion> known,
            Function<ResourceKey, Optional<DesiredObject>> desired,
            Function<ResourceKey, Optional<StoredObject>> objects) {
        Part own = Part.of(workload);
        // The Placement lists a new dependency a moment later than the template does.
        Function<ResourceKey, Optional<Part>> newest =
                key ->
                        desired.apply(key)
                                .map(Part::of)
                                .or(() ->
                                        objects.apply(key)
                                                .map(object -> part(object, Overrides.NONE)));
        SortedMap<ResourceKey, Part> configuration = new TreeMap<>();
        for (ResourceKey key : stagedKeys(own.content())) {
            newest.apply(key).ifPresent(part -> configuration.put(key, part));
        }
        for (ResourceKey key : keysOfSomeMembers(dependencies, workload.key().namespace())) {
            newest.apply(key)
                    .filter(part -> !isPullSecret(part))
                    .ifPresent(part -> configuration.put(key, part));
        }
        known.stream()
                .sorted(Comparator.comparingInt(stored -> -stored.version().number()))
                .map(StoredVersion::content)
                .filter(version -> own.overrides().hasRules() && version.workload.isSame(own))
                .forEach(version ->
                        version.configuration.forEach((key, part) -> {
                            if (!configuration.containsKey(key) && objects.apply(key).isPresent()) {
                                configuration.put(key, part);
                            }
                        }));
        return new VersionContent(own, configuration);
    }

    private static List<ResourceKey> keysOfSomeMembers(
            List<Placement.Dependency> dependencies, Namespace namespace) {
        return dependencies.stream()
                .filter(dependency -> !dependency.clusters().isEmpty())
                .map(dependency -> dependency.key(namespace))
                .filter(key ->
                        key.type().equals(ResourceType.CONFIG_MAPS)
                                || key.type().equals(ResourceType.SECRETS))
                .filter(key -> !RolloutSnapshot.isKey(key))
                .toList();
    }

    /** Only the kubelet reads these, and their rotation must neither wait nor restart pods. */
    private static boolean isPullSecret(Part part) {
        return part.content().text("type").startsWith("kubernetes.io/docker");
    }

    private static List<ResourceKey> stagedKeys(Document workload) {
        return PropagationAnnotations.bringsDependencies(workload)
                ? ObjectReferences.configurationOf(workload).stream()
                        .filter(key -> !RolloutSnapshot.isKey(key))
                        .toList()
                : List.of();
    }

    private static Part part(StoredObject object, Overrides overrides) {
        return new Part(object.revision(), object.content(), overrides);
    }

    /** Returns the configuration that only overrides name, and that only some members may get. */
    Set<ResourceKey> namedByOverrides() {
        return Sets.difference(configuration.keySet(), namedByTemplate());
    }

    /**
     * Returns true if this version runs without an object that its template names. Pods that
     * require the object wait for it, or read the member's own.
     */
    boolean lacks(ResourceKey key) {
        return !configuration.containsKey(key)
                && namedByTemplate().contains(key)
                && ObjectReferences.optionalConfigurationOf(workload.content()).contains(key);
    }

    private Set<ResourceKey> namedByTemplate() {
        return NAMED_BY_TEMPLATE
                .asMap()
                .computeIfAbsent(workload.content(), ObjectReferences::configurationOf);
    }

    public Optional<Part> find(ResourceKey key) {
        return Optional.ofNullable(configuration.get(key));
    }

    /** Returns true if an override of one of the objects fails for the member. */
    public boolean failsFor(MemberCluster member) {
        return Stream.concat(Stream.of(workload), configuration.values().stream())
                .anyMatch(part ->
                        part.overrides().apply(part.content(), member)
                                instanceof OverrideResult.Failed);
    }

    public boolean isSame(VersionContent other) {
        return configuration.size() == other.configuration.size() && includes(other);
    }

    /**
     * Returns true if this differs from the other at most by configuration that the other lacks.
     */
    public boolean includes(VersionContent other) {
        return workload.isSame(other.workload)
                && other.configuration.entrySet().stream()
                        .allMatch(entry ->
                                find(entry.getKey()).filter(entry.getValue()::isSame).isPresent());
    }

    /** Returns true if pods of the earlier version must restart to see this one's configuration. */
    boolean changesDataOf(VersionContent earlier) {
        return Sets.union(
                        ObjectReferences.configurationOf(workload.content()),
                        configuration.keySet())
                .stream()
                .anyMatch(key ->
                        earlier.find(key)
                                .filter(old -> find(key).filter(old::hasDataOf).isEmpty())
                                .isPresent());
    }
}
