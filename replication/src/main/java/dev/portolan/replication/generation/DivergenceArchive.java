package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageDigest;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/**
 * The program that the command line runs, by this class's name, in a volume agent's container,
 * whose image has no tar. It writes a tar archive of one divergence to standard output, and then
 * the archive's SHA-256.
 */
public final class DivergenceArchive {
    private static final int BUFFER_BYTES = 1 << 16;

    private DivergenceArchive() {}

    /** Takes the directory as its only argument. */
    public static void main(String[] arguments) {
        try (var out =
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), BUFFER_BYTES)) {
            write(Path.of(arguments[0]), out);
        } catch (IOException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    /** Writes the archive of a directory, and then its digest. */
    public static void write(Path directory, OutputStream out) throws IOException {
        MessageDigest digest = PageDigest.newSha256();
        new TarWriter(new DigestOutputStream(out, digest)).write(directory);
        out.write(digest.digest());
    }
}
