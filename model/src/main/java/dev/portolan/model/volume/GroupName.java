package dev.portolan.model.volume;

import dev.portolan.model.resource.Namespace;

import java.util.List;

/**
 * The name of a consistency group: the volumes of a protected application that are snapshotted,
 * replicated and failed over together.
 *
 * @param application the name of the ProtectedApplication
 * @param group the group's name within the application
 */
public record GroupName(Namespace namespace, String application, String group)
        implements Comparable<GroupName> {
    /**
     * Parses {@code NAMESPACE/APPLICATION/GROUP}.
     *
     * @throws IllegalArgumentException if the text does not have three non-empty parts
     */
    public static GroupName parse(String text) {
        List<String> parts = List.of(text.split("/", -1));
        if (parts.size() != 3 || parts.contains("")) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not NAMESPACE/APPLICATION/GROUP");
        }
        return new GroupName(Namespace.of(parts.get(0)), parts.get(1), parts.get(2));
    }

    /**
     * Returns the group for one pod of a StatefulSet: this one for the first pod, and {@code
     * GROUP.INDEX} for the others. The name of a declared group has no dot.
     */
    public GroupName forPod(int index) {
        return index == 0 ? this : new GroupName(namespace, application, group + "." + index);
    }

    /** Returns true for a group that ends when its StatefulSet is scaled down. */
    public boolean belongsToFurtherPod() {
        return group.contains(".");
    }

    /** Returns the argument of {@link #forPod} that has made this name. */
    public int podIndex() {
        return belongsToFurtherPod()
                ? Integer.parseInt(group.substring(group.lastIndexOf('.') + 1))
                : 0;
    }

    @Override
    public int compareTo(GroupName other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return namespace + "/" + application + "/" + group;
    }
}
