package dev.portolan.model.rollout;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.schema.Required;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.stream.Stream;

/**
 * One version of a staged workload: its template, the ConfigMaps and Secrets that its pods name,
 * and their overrides. Each is kept in a {@link RolloutSnapshot}.
 *
 * @param number the number of the version
 * @param template the snapshot of the workload
 * @param configuration the ConfigMaps and Secrets that the pods name
 * @param overrides the snapshot of the override rules. Java: a digest; empty if there are no rules
 * @param configurationVersion the last version whose configuration needed new pods. Java: 0 if none
 *     did
 * @param dependencies the other objects that the version needs, which are not staged
 */
@RecordBuilder
public record WorkloadVersion(
        @Required int number,
        @Required Revision template,
        List<Configuration> configuration,
        String overrides,
        int configurationVersion,
        List<Placement.Dependency> dependencies)
        implements WorkloadVersionBuilder.With {

    /**
     * A ConfigMap or Secret of a version.
     *
     * @param plural either configmaps or secrets
     * @param name the object's name
     * @param snapshot the object's snapshot
     */
    public record Configuration(
            @Required String plural, @Required String name, @Required Revision snapshot) {
        public ResourceKey key(Namespace namespace) {
            return new ResourceKey(new ResourceType("", plural), namespace, name);
        }
    }

    public WorkloadVersion {
        configuration = List.copyOf(configuration);
        dependencies = List.copyOf(dependencies);
    }

    /** Returns the names of all snapshots that the version consists of. */
    public Stream<String> snapshots() {
        return Stream.concat(
                Stream.concat(
                                Stream.of(template),
                                configuration.stream().map(Configuration::snapshot))
                        .map(Revision::toString),
                Stream.of(overrides).filter(digest -> !digest.isEmpty()));
    }
}
