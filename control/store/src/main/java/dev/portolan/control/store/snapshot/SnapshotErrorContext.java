package dev.portolan.control.store.snapshot;

/**
 * The file name and operator advice used in error messages about a damaged snapshot or backup.
 *
 * @param name the file's path
 * @param remedy the advice appended to each message
 */
record SnapshotErrorContext(String name, String remedy) {
    /** Returns the context for a snapshot in a node's data directory. */
    static SnapshotErrorContext forNodeFile(String name) {
        return new SnapshotErrorContext(
                name,
                "remove this node from the control cluster, and add it again with an empty data"
                        + " directory");
    }

    /** Returns an exception with the file name, the problem and the remedy. */
    SnapshotException damaged(String problem) {
        return new SnapshotException(name + " " + problem + ": " + remedy);
    }

    @Override
    public String toString() {
        return name;
    }
}
