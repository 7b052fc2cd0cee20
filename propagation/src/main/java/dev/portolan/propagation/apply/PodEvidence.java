package dev.portolan.propagation.apply;

/**
 * The facts that the pods of a copy show, and its status does not.
 *
 * @param hasOldPod whether a StatefulSet with pods beyond its ordinals may have one within them
 *     that an update must replace. Its status would count an updated one of the former in its place
 * @param isRunStuck whether no pod of a CronJob's runs is running or has succeeded, and the member
 *     refuses one
 */
public record PodEvidence(boolean hasOldPod, boolean isRunStuck) {
    public static final PodEvidence NONE = new PodEvidence(false, false);
}
