package dev.portolan.replication.view;

import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.ClaimFinder;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Divides an application's claims into volume groups. One node hosts a group, and the pods of a
 * StatefulSet may run on different nodes, so each pod gets its own instance of a declared group.
 * Pure.
 *
 * @param claims the claims of each group, in the order of the spec and the pods
 * @param surplus the protected groups of pods that a scale-down has removed, the last pod first
 */
record VolumeGroupLayout(Map<GroupName, List<ClaimStorage>> claims, List<GroupName> surplus) {

    /**
     * Computes the layout. A workload that is scaled to zero or deleted keeps all of its groups.
     * Pods beyond {@link ProtectedApplication#maxPods} get none.
     *
     * @param isProtected returns true for a group whose protection has begun and not ended
     * @throws dev.portolan.model.resource.DocumentException if the workload exceeds a limit
     */
    static VolumeGroupLayout of(
            ProtectedApplication application,
            Optional<Document> workload,
            Function<String, Optional<Document>> claimLookup,
            Predicate<GroupName> isProtected) {
        Optional<ClaimFinder> finder =
                workload.map(found -> new ClaimFinder(found, application.maxPods(), claimLookup));
        int replicas = workload.map(found -> found.at("spec", "replicas").asInt(1)).orElse(0);
        Map<GroupName, List<ClaimStorage>> claims = new LinkedHashMap<>();
        List<GroupName> surplus = new ArrayList<>();
        for (ProtectedApplication.Group group : application.spec().groups()) {
            GroupName first = application.groupName(group);
            Function<Integer, List<ClaimStorage>> claimsOfPod =
                    index ->
                            finder.map(found -> found.claimsOfPod(index, group.pvcSelector()))
                                    .orElse(List.of());
            int pods =
                    claimsOfPod.apply(1).isEmpty()
                            ? 1
                            : Math.clamp(replicas, 1, application.maxPods());
            int protectedPods = pods;
            while (protectedPods < application.maxPods()
                    && isProtected.test(first.forPod(protectedPods))) {
                protectedPods++;
            }
            for (int index = 0; index < protectedPods; index++) {
                if (index < pods || replicas == 0) {
                    claims.put(first.forPod(index), claimsOfPod.apply(index));
                } else {
                    surplus.addFirst(first.forPod(index));
                }
            }
        }
        return new VolumeGroupLayout(claims, surplus);
    }
}
