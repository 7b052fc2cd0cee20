package dev.portolan.replication.generation;

/**
 * A directory, symbolic link or regular file in the {@link Manifest} of a snapshot.
 */
public sealed interface Entry {
    /**
 * The maximum length of a path, in characters.
 */
    int LONGEST_PATH = 4096;

    /**
 * Returns the name of the claim whose volume contains this entry.
 */
    String claim();

    /**
 * Returns the {@code /}-separated path relative to the volume's root. It never escapes the volume.
 */
    String path();

    /**
 * A directory, listed so that empty ones are restored too.
 * @param permissions POSIX mode bits, such as {@code 0755}
 */
    record Folder(String claim, String path, int permissions) implements Entry {
        public Folder {
            check(claim, path);
        }
    }

    /** A symbolic link, which is never followed. */
    record Link(String claim, String path, String target) implements Entry {
        public Link {
            check(claim, path);
        }
    }

    /** A file and the digest of each of its pages. */
    record Content(String claim, String path, int permissions, PageDigests pages) implements Entry {
        public Content {
            check(claim, path);
        }
    }

    /**
 * Rejects path traversal, because manifests come from peers.
 */
    private static void check(String claim, String path) {
        if (claim.isEmpty() || claim.contains("/") || claim.equals(".") || claim.equals("..")) {
            throw new IllegalArgumentException("\"" + claim + "\" is not a valid claim name");
        }
        if (path.isEmpty() || path.length() > LONGEST_PATH || path.indexOf(0) >= 0) {
            throw new IllegalArgumentException("a path must have 1 to " + LONGEST_PATH + " characters and no NUL");
        }
        for (String part : path.split("/", -1)) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                throw new IllegalArgumentException(
                        "path \"" + path + "\" must be relative, without empty, '.' or '..' components");
            }
        }
    }
}
