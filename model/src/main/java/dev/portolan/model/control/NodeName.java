package dev.portolan.model.control;

import java.util.regex.Pattern;

/**
 * The name of a control node. It identifies the node only for as long as the node keeps its data
 * directory.
 */
public record NodeName(String value) implements Comparable<NodeName> {
    private static final Pattern SYNTAX = Pattern.compile("[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?");

    public NodeName {
        if (!SYNTAX.matcher(value).matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + value
                            + "\" is not a valid node name: use at most 63 lower-case letters,"
                            + " digits, '-' and '.'");
        }
    }

    @Override
    public int compareTo(NodeName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
