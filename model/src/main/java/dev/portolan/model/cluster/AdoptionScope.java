package dev.portolan.model.cluster;

import dev.portolan.model.resource.Document;

/**
 * The objects in a member that its MemberCluster lets this federation adopt.
 *
 * @param otherFederations whether it covers the objects of other federations
 * @param label covers the objects of no federation that have this label, as {@code KEY=VALUE};
 *     empty for none
 */
public record AdoptionScope(boolean otherFederations, String label) {
    public static final AdoptionScope NONE = new AdoptionScope(false, "");

    /** Reads the annotations of a MemberCluster. */
    public static AdoptionScope of(Document member) {
        return new AdoptionScope(
                WorkloadAdoption.isAllowedBy(member),
                member.text("metadata", "annotations", WorkloadAdoption.LABEL_ANNOTATION));
    }

    /** Returns the key of the label; empty for none. */
    public String labelKey() {
        return label.substring(0, Math.max(0, label.indexOf('=')));
    }

    /** Returns true if the object has the label. */
    public boolean selects(Document object) {
        int equals = label.indexOf('=');
        return equals > 0 && label.substring(equals + 1).equals(object.labels().get(labelKey()));
    }
}
