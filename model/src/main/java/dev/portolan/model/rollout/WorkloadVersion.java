package dev.portolan.model.rollout;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.stream.Stream;

/**
 * One version of a staged workload: its template, the ConfigMaps and Secrets that its pods name,
 * and its policy's overrides. Each is kept in a {@link RolloutSnapshot}.
 *
 * @param overrides the digest of the rules for all of these objects; empty if there are none
 * @param configurationVersion the last version whose configuration needed new pods; 0 if none did
 * @param dependencies the other objects that the version needs, which are not staged
 */
@RecordBuilder
public record WorkloadVersion(
        int number,
        Revision template,
        List<Configuration> configuration,
        String overrides,
        int configurationVersion,
        List<Placement.Dependency> dependencies)
        implements WorkloadVersionBuilder.With {

    /**
     * A ConfigMap or Secret of a version.
     *
     * @param plural {@code configmaps} or {@code secrets}
     */
    public record Configuration(String plural, String name, Revision snapshot) {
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
