package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.StorageOffer;
import dev.portolan.model.workload.VolumeNeed;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Optional;

/**
 * Rejects new replicas on clusters that lack a volume's storage class, or the free space for one replica's claim. Existing replicas stay.
 * 
 * <p>The member's storage class map translates the class name; an unmapped name is used as is, and an empty name means the member's default class.
 */
public final class StorageClassFilter implements Filter {
    @Override
    public String name() {
        return "storage";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        for (VolumeNeed need : scene.request().workload().volumes()) {
            for (int c = 0; c < scene.size(); c++) {
                if (rulings.isOpen(c) && !isOffered(scene, c, need)) {
                    rulings.rule(c, Ruling.STAYS);
                }
            }
        }
    }

    private static boolean isOffered(Scene scene, int cluster, VolumeNeed need) {
        return offer(scene.member(cluster), need)
                .filter(offer ->
                        scene.isAt(cluster)
                                || scene.request().claims().areOn(scene.member(cluster).name())
                                || offer.free().compareTo(need.size()) >= 0)
                .isPresent();
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        MemberCluster member = scene.member(cluster);
        for (VolumeNeed need : scene.request().workload().volumes()) {
            Optional<StorageOffer> offer = offer(member, need);
            if (offer.isEmpty()) {
                return need.storageClass().isEmpty()
                        ? "volume "
                                + need.claim()
                                + " names no storage class, and "
                                + member.name()
                                + " has no default"
                        : "volume "
                                + need.claim()
                                + " needs storage class "
                                + need.storageClass()
                                + "; "
                                + member.name()
                                + " maps "
                                + member.spec().storageClasses()
                                + " and offers "
                                + member.status().storage().stream()
                                        .map(StorageOffer::name)
                                        .toList();
            }
            if (offer.get().free().compareTo(need.size()) < 0) {
                return "volume "
                        + need.claim()
                        + " needs "
                        + need.size()
                        + ", storage class "
                        + offer.get().name()
                        + " of "
                        + member.name()
                        + " has "
                        + offer.get().free()
                        + " free";
            }
        }
        return "";
    }

    private static Optional<StorageOffer> offer(MemberCluster member, VolumeNeed need) {
        String name =
                member.spec()
                        .storageClasses()
                        .getOrDefault(need.storageClass(), need.storageClass());
        return member.status().storage().stream()
                .filter(offer -> name.isEmpty() ? offer.isDefault() : offer.name().equals(name))
                .findFirst();
    }
}
