package dev.portolan.members.staging;

import dev.portolan.members.apply.ContentPins;
import dev.portolan.members.apply.ContentPins.Pin;
import dev.portolan.members.apply.DesiredObject;
import dev.portolan.members.apply.DesiredState;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.Rollout;
import dev.portolan.model.rollout.RolloutSnapshot;
import dev.portolan.model.service.MemberService;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The staged workloads and their version in each member, as the stored Rollouts name them. An edit
 * therefore reaches no member before the controller has put it into a wave. Immutable.
 */
public final class Staging {
    public static final Staging NONE = new Staging(List.of(), Map.of(), _ -> Optional.empty());

    private final Map<ResourceKey, StagedWorkload> workloads = new TreeMap<>();
    private final Map<ResourceKey, StoredObject> rollouts;
    private final Function<ResourceKey, Optional<StoredObject>> objects;
    private final Map<ClusterName, MemberVersions> members = new HashMap<>();

    private Staging(
            List<StagedWorkload> staged,
            Map<ResourceKey, StoredObject> rollouts,
            Function<ResourceKey, Optional<StoredObject>> objects) {
        this.rollouts = rollouts;
        this.objects = objects;
        staged.forEach(this::assignVersions);
        members.values().forEach(MemberVersions::resolve);
    }

    /**
     * Reads the Rollouts and their snapshots.
     *
     * @param state the newest templates with their overrides, read before this call
     */
    public static Staging read(
            ResourceStore store, Collection<Placement> placements, DesiredState state) {
        var reader = new StagedWorkloadReader(store);
        return reader.isUnused()
                ? NONE
                : new Staging(
                        placements.stream()
                                .flatMap(placement -> reader.read(placement, state).stream())
                                .toList(),
                        reader.rollouts(),
                        reader::get);
    }

    private void assignVersions(StagedWorkload workload) {
        workloads.put(workload.template().key(), workload);
        Map<ClusterName, Integer> listed = new HashMap<>();
        // The controller's rollback comes a moment after the Placement that causes it.
        workload.status().stream()
                .filter(status -> !status.isBypassedBy(workload.shares()))
                .flatMap(Rollout.Status::members)
                .forEach(member -> listed.put(member.cluster(), member.version()));
        for (ClusterName member : membersOf(workload)) {
            Integer number = listed.get(member);
            in(member)
                    .assign(
                            workload,
                            number == null ? workload.stable() : workload.version(number));
        }
    }

    /** Returns the staged workloads by the keys of their templates. */
    public Map<ResourceKey, StagedWorkload> workloads() {
        return Collections.unmodifiableMap(workloads);
    }

    public Optional<StagedWorkload> workload(ResourceKey template) {
        return Optional.ofNullable(workloads.get(template));
    }

    /** Returns true if a member is to run another version of a workload than the target. */
    public boolean isBehind(ResourceKey template, ClusterName member) {
        return workload(template)
                .flatMap(StagedWorkload::status)
                .filter(status ->
                        Optional.ofNullable(members.get(member))
                                .flatMap(versions -> versions.versionOf(template))
                                .filter(known -> known.version().number() == status.targetVersion())
                                .isEmpty())
                .isPresent();
    }

    /** Returns the keys of the MemberServices in failed waves, which clients are to avoid. */
    public Set<ResourceKey> drainedServices() {
        Set<ResourceKey> drained = new HashSet<>();
        for (StagedWorkload workload : workloads.values()) {
            for (ClusterName member : workload.drainedMembers()) {
                workload.services()
                        .forEach(service ->
                                drained.add(
                                        MemberService.key(
                                                service.namespace(), service.name(), member)));
            }
        }
        return drained;
    }

    /** Returns all Rollout objects, including those of workloads that are no longer staged. */
    public Collection<StoredObject> rollouts() {
        return Collections.unmodifiableCollection(rollouts.values());
    }

    /** Returns the reason why a member does not get the version that the Rollout lists for it. */
    public Optional<String> reasonHeldBack(ResourceKey workload, ClusterName member) {
        return Optional.ofNullable(members.get(member))
                .flatMap(versions -> versions.reasonHeldBack(workload));
    }

    /** Pins the staged workloads and their configuration to the members' versions. */
    public DesiredState applyTo(DesiredState state) {
        if (workloads.isEmpty()) {
            return state;
        }
        Map<ResourceKey, DesiredObject> byKey = new TreeMap<>(state.byKey());
        Map<ResourceKey, Map<ClusterName, Pin>> pins = new HashMap<>();
        for (StagedWorkload workload : workloads.values()) {
            byKey.computeIfPresent(
                    workload.template().key(),
                    (_, desired) -> desired.withPins(workloadPins(workload)));
            keepDependencies(workload, byKey);
            for (ClusterName member : membersOf(workload)) {
                pinConfiguration(workload, member, byKey, pins);
            }
        }
        pins.forEach((key, byMember) ->
                byKey.computeIfPresent(
                        key,
                        (_, desired) ->
                                desired.alsoIn(byMember.keySet())
                                        .withPins(new ContentPins(byMember, new Pin.Newest()))));
        return state.withObjects(byKey);
    }

    /** A member that the workload is leaving has the stable version. */
    private ContentPins workloadPins(StagedWorkload workload) {
        Function<Optional<StoredVersion>, Pin> pin =
                version ->
                        version.map(known -> known.workloadPin(workload.template().content()))
                                .orElseGet(Pin.Held::new);
        Map<ClusterName, Pin> byMember = new HashMap<>();
        for (ClusterName member : membersOf(workload)) {
            byMember.put(member, pin.apply(in(member).versionOf(workload.template().key())));
        }
        return new ContentPins(byMember, pin.apply(workload.stable()));
    }

    /** The Placement lists only what the newest template needs. */
    private void keepDependencies(StagedWorkload workload, Map<ResourceKey, DesiredObject> byKey) {
        for (StoredVersion known : workload.versions().values()) {
            List<Placement.Dependency> needed = known.version().dependencies();
            if (!needed.equals(workload.placement().spec().dependencies())) {
                needed.forEach(dependency -> keep(dependency, workload, byKey));
            }
        }
    }

    private void keep(
            Placement.Dependency dependency,
            StagedWorkload workload,
            Map<ResourceKey, DesiredObject> byKey) {
        ResourceKey key = dependency.key(workload.placement().namespace());
        List<ClusterName> targets =
                membersOf(workload).stream().filter(dependency::goesTo).toList();
        Optional.ofNullable(byKey.get(key))
                .or(() -> objects.apply(key).map(Staging::unplaced))
                .filter(_ -> !RolloutSnapshot.isKey(key))
                .ifPresent(desired -> byKey.put(key, desired.alsoIn(targets)));
    }

    private void pinConfiguration(
            StagedWorkload workload,
            ClusterName member,
            Map<ResourceKey, DesiredObject> byKey,
            Map<ResourceKey, Map<ClusterName, Pin>> pins) {
        MemberVersions versions = in(member);
        VersionContent content =
                versions.versionOf(workload.template().key())
                        .map(StoredVersion::content)
                        .orElse(workload.written());
        for (var entry : workload.configurationIn(member, content).entrySet()) {
            ResourceKey key = entry.getKey();
            StoredObject standIn = deleted(workload, key, entry.getValue());
            DesiredObject newest =
                    byKey.computeIfAbsent(key, _ -> unplaced(objects.apply(key).orElse(standIn)));
            pins.computeIfAbsent(key, _ -> new HashMap<>())
                    .put(
                            member,
                            versions.configuration(key)
                                    .map(used -> used.pin(newest.template().content(), 0))
                                    .orElseGet(Pin.Held::new));
        }
    }

    /** Stands in for deleted configuration, at a revision that only rises. */
    private static StoredObject deleted(
            StagedWorkload workload, ResourceKey key, VersionContent.Part part) {
        Revision revision = workload.stored().orElse(workload.template()).revision();
        return StoredObject.derived(key, revision, part.content());
    }

    private static DesiredObject unplaced(StoredObject template) {
        return new DesiredObject(template, 0, Map.of());
    }

    private MemberVersions in(ClusterName member) {
        return members.computeIfAbsent(member, MemberVersions::new);
    }

    private static List<ClusterName> membersOf(StagedWorkload workload) {
        return workload.placement().spec().clusters().stream()
                .map(ClusterReplicas::cluster)
                .toList();
    }
}
