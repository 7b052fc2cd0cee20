package dev.portolan.replication.bucket;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The objects below one prefix of a bucket. Keys are relative to it. Blocking and thread-safe. A
 * failure of the bucket is a {@link BucketException}.
 */
public interface ObjectStore extends AutoCloseable {
    /** Bounds the memory of one list. */
    int MAX_LISTED = 200_000;

    /**
     * An object.
     *
     * @param version empty unless the bucket has versions
     * @param modified the time of the upload, on the server's clock
     */
    record Item(String key, String version, long bytes, Instant modified) {
        /** Returns the part of the key after the last slash. */
        public String name() {
            return key.substring(key.lastIndexOf('/') + 1);
        }
    }

    /**
     * Lists the objects whose keys have a prefix. Of several versions it returns the first, and it
     * ignores delete markers. So nobody can hide a locked object.
     */
    default List<Item> list(String prefix) throws IOException {
        return list(prefix, _ -> true);
    }

    /**
     * Lists only the wanted keys, so that others do not count against the limit.
     *
     * @throws TooManyObjectsException beyond {@link #MAX_LISTED}
     */
    List<Item> list(String prefix, Predicate<String> wanted) throws IOException;

    /** The failure of a list that would not fit into memory. */
    final class TooManyObjectsException extends IOException {
        private static final long serialVersionUID = 1;

        public TooManyObjectsException(String place) {
            super(place + " has more than " + MAX_LISTED + " objects");
        }
    }

    /** Replaces the content of a file with an object. */
    void get(Item item, Path file) throws IOException;

    /** Stores a file. It is durable when the call returns. */
    void put(String key, Path file, Optional<Instant> lockedUntil) throws IOException;

    /** Stores a file unless the key exists. */
    void putIfAbsent(String key, Path file) throws IOException;

    /** Makes sure that an object is locked at least until a time. */
    void extendLock(Item item, Instant lockedUntil) throws IOException;

    /** Deletes an object for good, and returns false if it is locked. */
    boolean delete(Item item) throws IOException;

    @Override
    void close();
}
