package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ExternalStorage;
import dev.portolan.model.volume.ProtectedApplication;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The effect of a ProtectedApplication on the copies of its workload.
 *
 * @param mountableIn for volumes that the storage mirrors, the only members that may run pods
 * @param substituteClasses see {@link DesiredObject#substituteClasses}
 */
public record VolumeProtection(
        Optional<Set<ClusterName>> mountableIn, Map<String, String> substituteClasses) {
    /**
     * Returns the protection of an application that has a primary. Before that, no volume agent
     * would admit its pods.
     */
    public static Optional<VolumeProtection> of(
            ProtectedApplication.Status status, Map<String, String> substituteClasses) {
        Optional<Condition> suspended =
                Condition.find(status.conditions(), ExternalStorage.SUSPENDED);
        return status.primary()
                .map(primary ->
                        new VolumeProtection(
                                suspended.map(condition ->
                                        condition.isTrue() ? Set.of() : Set.of(primary)),
                                substituteClasses));
    }

    /** Returns the claims that a workload's pod template mounts. */
    public static List<ResourceKey> claimsOf(StoredObject workload) {
        return workload
                .content()
                .at("spec", "template", "spec", "volumes")
                .findValuesAsText("claimName")
                .stream()
                .map(name ->
                        new ResourceKey(
                                ResourceType.VOLUME_CLAIMS, workload.key().namespace(), name))
                .toList();
    }

    DesiredObject applyToWorkload(DesiredObject desired) {
        Map<ClusterName, Integer> shares = new HashMap<>(desired.shares());
        mountableIn.ifPresent(members ->
                shares.replaceAll((member, replicas) -> members.contains(member) ? replicas : 0));
        return desired.withShares(shares).withProtection(/* gated= */ true, substituteClasses);
    }
}
