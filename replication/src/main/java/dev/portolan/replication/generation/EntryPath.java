package dev.portolan.replication.generation;

import dev.portolan.model.resource.MessageText;
import dev.portolan.replication.linux.OpenDirectory;

import java.util.List;

/**
 * The place of an entry in a volume group: a claim's name, then the names below the volume's root.
 * It cannot escape the volume. The order is depth first, with names in byte order.
 *
 * <p>A large file has an entry for each <em>segment</em> with data, so that no entry takes much
 * heap. The first always exists.
 */
public final class EntryPath implements Comparable<EntryPath> {
    /** NUL sorts before every byte of a name, so a directory's content directly follows it. */
    private static final String SEPARATOR = "\0";

    private final String joined;
    private final String name;
    private final int depth;
    private final long segment;

    private EntryPath(String joined, String name, int depth, long segment) {
        this.segment = segment;
        this.joined = joined;
        this.name = name;
        this.depth = depth;
        if (!OpenDirectory.isName(name) || name.length() > 255) {
            throw new IllegalArgumentException(
                    "\"" + MessageText.printable(name) + "\" is not a file name");
        }
        if (depth > GenerationLimits.MAX_DEPTH
                || joined.length() > GenerationLimits.MAX_PATH_BYTES) {
            throw new IllegalArgumentException(
                    "the path "
                            + MessageText.printable(
                                    joined.substring(0, 200).replace(SEPARATOR, "/"))
                            + "... has more than "
                            + GenerationLimits.MAX_DEPTH
                            + " levels or "
                            + GenerationLimits.MAX_PATH_BYTES
                            + " bytes");
        }
    }

    static EntryPath root(String claim) {
        return new EntryPath(claim, claim, 0, 0);
    }

    /** Parses the output of {@link #encoded}. */
    static EntryPath decode(String encoded) {
        String[] names = encoded.split(SEPARATOR, -1);
        EntryPath path = root(names[0]);
        for (int i = 1; i < names.length; i++) {
            path = path.child(names[i]);
        }
        return path;
    }

    EntryPath child(String childName) {
        return new EntryPath(joined + SEPARATOR + childName, childName, depth + 1, 0);
    }

    /** Returns the directory above a path that is not a volume's root. */
    EntryPath parent() {
        String above = joined.substring(0, joined.length() - name.length() - 1);
        return new EntryPath(
                above, above.substring(above.lastIndexOf(SEPARATOR) + 1), depth - 1, 0);
    }

    long segment() {
        return segment;
    }

    EntryPath withSegment(long number) {
        return number == segment ? this : new EntryPath(joined, name, depth, number);
    }

    /** Returns true if another path is this one, a segment of its file, or below it. */
    boolean contains(EntryPath other) {
        return other.joined.startsWith(joined)
                && (other.depth == depth
                        ? other.joined.length() == joined.length()
                        : other.joined.startsWith(SEPARATOR, joined.length()));
    }

    /** Returns the heap that the path takes as an element of a collection. */
    long heapBytes() {
        return 192L + joined.length() + name.length();
    }

    String encoded() {
        return joined;
    }

    /** Returns the last name, which for a volume's root is the claim's. */
    String name() {
        return name;
    }

    List<String> names() {
        return List.of(joined.split(SEPARATOR, -1));
    }

    /** Returns the number of names below the volume's root. */
    int depth() {
        return depth;
    }

    @Override
    public int compareTo(EntryPath other) {
        int order = joined.compareTo(other.joined);
        return order != 0 ? order : Long.compare(segment, other.segment);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof EntryPath path
                && joined.equals(path.joined)
                && segment == path.segment;
    }

    @Override
    public int hashCode() {
        return joined.hashCode() + Long.hashCode(segment);
    }

    @Override
    public String toString() {
        return MessageText.printable(joined.replace(SEPARATOR, "/"));
    }
}
