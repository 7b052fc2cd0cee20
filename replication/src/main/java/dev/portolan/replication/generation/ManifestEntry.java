package dev.portolan.replication.generation;

/** A directory, symbolic link or regular file in the {@link GenerationManifest} of a snapshot. */
public sealed interface ManifestEntry {
    /** The maximum length of a path, in characters. */
    int MAX_PATH_LENGTH = 4096;

    /** Returns the name of the claim whose volume contains this entry. */
    String claim();

    /**
     * Returns the {@code /}-separated path relative to the volume's root. It never escapes the
     * volume.
     */
    String path();

    /**
     * A directory, listed so that empty ones are restored too.
     *
     * @param permissions POSIX mode bits, such as {@code 0755}
     */
    record Directory(String claim, String path, int permissions) implements ManifestEntry {
        public Directory {
            validatePath(claim, path);
        }
    }

    /** A symbolic link, which is never followed. */
    record Symlink(String claim, String path, String target) implements ManifestEntry {
        public Symlink {
            validatePath(claim, path);
        }
    }

    /** A file and the digest of each of its pages. */
    record RegularFile(String claim, String path, int permissions, PageDigests pages)
            implements ManifestEntry {
        public RegularFile {
            validatePath(claim, path);
        }
    }

    /** Rejects path traversal, because manifests come from peers. */
    private static void validatePath(String claim, String path) {
        if (claim.isEmpty() || claim.contains("/") || claim.equals(".") || claim.equals("..")) {
            throw new IllegalArgumentException("\"" + claim + "\" is not a valid claim name");
        }
        if (path.isEmpty() || path.length() > MAX_PATH_LENGTH || path.indexOf(0) >= 0) {
            throw new IllegalArgumentException(
                    "a path must have 1 to " + MAX_PATH_LENGTH + " characters and no NUL");
        }
        for (String component : path.split("/", -1)) {
            if (component.isEmpty() || component.equals(".") || component.equals("..")) {
                throw new IllegalArgumentException(
                        "path \""
                                + path
                                + "\" must be relative, without empty, '.' or '..' components");
            }
        }
    }
}
