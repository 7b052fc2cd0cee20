package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A flat directory of files, abstracted so that tests can inject a crash between any two
 * operations. A file's content survives a power loss only after {@link DiskFile#sync}, and its
 * directory entry only after {@link #syncDirectory}. Thread-safe.
 */
public interface Disk {
    /** The suffix of a file that {@link #writeAtomically} has not yet renamed. */
    String TEMP_SUFFIX = ".new";

    /** Returns the names of all files. */
    List<String> listFiles() throws IOException;

    /** Creates an empty file, replacing any file with the same name. */
    DiskFile create(String name) throws IOException;

    /** Opens an existing file for reading and writing. */
    DiskFile open(String name) throws IOException;

    /** Renames a file atomically, replacing any file named {@code to}. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Makes all earlier creations, renames and deletions durable. */
    void syncDirectory() throws IOException;

    /** Returns an estimate of the usable space. */
    long freeBytes() throws IOException;

    /**
     * Returns a file's path for use in messages, or the directory's path if {@code name} is empty.
     */
    String describe(String name);

    /**
     * Replaces a small file and syncs it. After a crash the file has either its old or its new
     * content.
     */
    default void writeAtomically(String name, ByteBuffer content) throws IOException {
        String temporaryName = name + TEMP_SUFFIX;
        try (DiskFile file = create(temporaryName)) {
            file.write(content, 0);
            file.sync();
        }
        rename(temporaryName, name);
        syncDirectory();
    }
}
