package dev.portolan.propagation.apply;

/**
 * The facts that the pods of a copy show, and its status does not.
 *
 * @param hasOldPod whether a StatefulSet may have a pod within its ordinals that an update must
 *     replace. Its status counts an updated pod beyond them in place of that one
 * @param isRunStuck whether no pod of a CronJob's runs has started, and the member refuses one
 */
public record PodEvidence(boolean hasOldPod, boolean isRunStuck) {
    public static final PodEvidence NONE = new PodEvidence(false, false);
}
