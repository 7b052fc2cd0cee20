package dev.portolan.cli.recovery;

import dev.portolan.replication.generation.TarWriter;
import dev.portolan.replication.pages.PageDigest;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;

/**
 * The program that {@link DivergenceFetcher} runs in a volume agent's container, whose image has no
 * tar. It writes a tar archive of one divergence to standard output, and then the archive's
 * SHA-256.
 */
public final class DivergenceArchive {
    static final int DIGEST_BYTES = 32;

    private DivergenceArchive() {}

    /** Takes the directory as its only argument. */
    public static void main(String[] arguments) {
        try (var out =
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16)) {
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
     * Checks a file that holds the program's output, and cuts the digest off. Returns false if it
     * is incomplete.
     */
    static boolean verifyAndTrim(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long archiveBytes = channel.size() - DIGEST_BYTES;
            if (archiveBytes < 0) {
                return false;
            }
            InputStream in = Channels.newInputStream(channel);
            MessageDigest digest = PageDigest.newSha256();
            while (channel.position() < archiveBytes) {
                digest.update(
                        in.readNBytes((int) Math.min(1 << 20, archiveBytes - channel.position())));
            }
            boolean complete = MessageDigest.isEqual(digest.digest(), in.readNBytes(DIGEST_BYTES));
            channel.truncate(archiveBytes).force(true);
            return complete;
        }
    }
}
