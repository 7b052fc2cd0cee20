package dev.portolan.cli.recovery;

import dev.portolan.replication.generation.TarWriter;
import dev.portolan.replication.pages.PageDigest;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * The program that {@link DivergenceFetcher} runs in a volume agent's container, whose image has no
 * tar. It writes a tar archive of one divergence to standard output, and then the archive's
 * SHA-256.
 */
public final class DivergenceArchive {
    private static final int DIGEST_BYTES = 32;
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

    static void write(Path directory, OutputStream out) throws IOException {
        MessageDigest digest = PageDigest.newSha256();
        new TarWriter(new DigestOutputStream(out, digest)).write(directory);
        out.write(digest.digest());
    }

    /**
     * Copies the program's output without the digest, and returns false if it is incomplete.
     *
     * @param progress receives the number of bytes so far
     */
    static boolean receive(InputStream in, OutputStream out, LongConsumer progress)
            throws IOException {
        MessageDigest digest = PageDigest.newSha256();
        // The buffer starts with the newest bytes, which are the digest if nothing follows.
        byte[] buffer = Arrays.copyOf(in.readNBytes(DIGEST_BYTES), DIGEST_BYTES + BUFFER_BYTES);
        long total = 0;
        int count;
        while ((count = in.read(buffer, DIGEST_BYTES, BUFFER_BYTES)) >= 0) {
            digest.update(buffer, 0, count);
            out.write(buffer, 0, count);
            System.arraycopy(buffer, count, buffer, 0, DIGEST_BYTES);
            total += count;
            progress.accept(total);
        }
        return MessageDigest.isEqual(digest.digest(), Arrays.copyOf(buffer, DIGEST_BYTES));
    }
}
