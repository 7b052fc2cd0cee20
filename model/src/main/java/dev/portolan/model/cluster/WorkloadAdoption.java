package dev.portolan.model.cluster;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.Locale;

/**
 * The annotation and status keys with which this federation adopts objects that another federation
 * left in a member cluster. A federation is one control cluster and its members. Adoption takes
 * over the management of such objects in place.
 */
public final class WorkloadAdoption {
    /**
     * Allows adoption if set to {@code "true"}, on a MemberCluster or on one object in a member.
     */
    public static final String ANNOTATION = "portolan.dev/adopt";

    /**
     * On a MemberCluster, allows the adoption of the objects that have a label, given as {@code
     * KEY=VALUE}. Other tools mark their objects in this way. The adoption removes the label,
     * unless the template has it too.
     */
    public static final String LABEL_ANNOTATION = "portolan.dev/adopt-label";

    private WorkloadAdoption() {}

    /** Returns true if the object carries the annotation. */
    public static boolean isAllowedBy(Document object) {
        return object.text("metadata", "annotations", ANNOTATION).equals("true");
    }

    /**
     * Returns a workload's key in {@code status.adoptable}, such as {@code shop/web-deployment}.
     */
    public static String id(Namespace namespace, String kind, String name) {
        return namespace.name() + "/" + name + "-" + kind.toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the key in {@code status.adoptable} of a StatefulSet's first ordinal, unless that is
     * 0.
     */
    public static String firstOrdinalKey(String id) {
        return id + "/firstOrdinal";
    }
}
