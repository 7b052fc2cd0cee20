package dev.portolan.propagation.staging;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.staging.VersionContent.Part;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The versions of all staged workloads in one member. Not thread-safe.
 *
 * <p>A ConfigMap or Secret has one content in a member, however many workloads use it: the oldest
 * that any of them is to have there. A workload whose version needs newer content stays on its
 * stable version until the others have caught up. So no workload gets configuration ahead of its
 * own waves, and none is judged without it.
 */
final class MemberVersions {
    private record Assignment(Optional<StoredVersion> version, StagedWorkload workload) {}

    private record Used(Part part, ResourceKey user) {}

    /** The workload for which a shared object keeps its older content. */
    record Blocker(ResourceKey shared, ResourceKey workload) {}

    private final ClusterName member;
    private final Map<ResourceKey, Assignment> assignments = new TreeMap<>();
    private final Map<ResourceKey, Used> configuration = new HashMap<>();
    private final Map<ResourceKey, Blocker> heldBack = new HashMap<>();

    MemberVersions(ClusterName member) {
        this.member = member;
    }

    /**
     * @param version empty to leave the workload's copy as it is
     */
    void assign(StagedWorkload workload, Optional<StoredVersion> version) {
        assignments.put(workload.template().key(), new Assignment(version, workload));
    }

    /** Chooses the shared configuration. Each round but the last holds back another workload. */
    void resolve() {
        int before;
        do {
            before = heldBack.size();
            configuration.clear();
            assignments.forEach(this::offer);
            assignments.replaceAll(this::holdBackIfAhead);
        } while (heldBack.size() > before);
    }

    private Map<ResourceKey, Part> configurationOf(Assignment assigned) {
        return assigned.version()
                .map(version -> assigned.workload().configurationIn(member, version.content()))
                .orElse(Map.of());
    }

    private void offer(ResourceKey user, Assignment assigned) {
        for (var entry : configurationOf(assigned).entrySet()) {
            Used used = configuration.get(entry.getKey());
            if (used == null || used.part().revision().isAfter(entry.getValue().revision())) {
                configuration.put(entry.getKey(), new Used(entry.getValue(), user));
            }
        }
    }

    private Assignment holdBackIfAhead(ResourceKey user, Assignment assigned) {
        for (var entry : configurationOf(assigned).entrySet()) {
            Used used = configuration.get(entry.getKey());
            Part wanted = entry.getValue();
            if (used == null || used.part().hasDataOf(wanted)) {
                continue;
            }
            Optional<StoredVersion> stable = assigned.workload().stable();
            if (stable.flatMap(good -> good.content().find(entry.getKey()))
                    .filter(wanted::hasDataOf)
                    .isEmpty()) {
                heldBack.put(user, new Blocker(entry.getKey(), used.user()));
                return new Assignment(stable, assigned.workload());
            }
        }
        return assigned;
    }

    Optional<StoredVersion> versionOf(ResourceKey workload) {
        return Optional.ofNullable(assignments.get(workload)).flatMap(Assignment::version);
    }

    Optional<Part> configuration(ResourceKey key) {
        return Optional.ofNullable(configuration.get(key)).map(Used::part);
    }

    Optional<Blocker> blockerOf(ResourceKey workload) {
        return Optional.ofNullable(heldBack.get(workload));
    }
}
