package dev.portolan.replication.linux;

import dev.portolan.replication.linux.SystemCall.Scratch;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Finds the files that a process can change without opening them again, from proc(5). */
public final class ProcessFiles {
    /** Asks no remote or FUSE file system, whose server may be frozen with the process. */
    private static final int AT_STATX_DONT_SYNC = 0x4000;

    private static final int STATX_TYPE_AND_INODE = 0x101;
    private static final long MAX_LIST_HEAP_BYTES = 4 << 20;

    private ProcessFiles() {}

    /**
     * Returns the inode numbers, in any file system, of the files that a stopped process has open
     * for writing or has mapped as shared.
     *
     * @throws IOException if the list may be incomplete, as for a process whose main thread has
     *     ended
     */
    public static Set<Long> writableInodes(long pid) throws IOException {
        Set<Long> inodes = new HashSet<>();
        Path process = Path.of("/proc/" + pid);
        try (BufferedReader maps =
                Files.newBufferedReader(process.resolve("maps"), StandardCharsets.ISO_8859_1)) {
            String line = maps.readLine();
            if (line == null) {
                throw new IOException("process " + pid + " shows no memory mappings");
            }
            for (; line != null; line = maps.readLine()) {
                // ADDRESSES PERMISSIONS OFFSET DEVICE INODE PATH. A read-only mapping may have been
                // writable.
                if (line.charAt(line.indexOf(' ') + 4) == 's') {
                    inodes.add(Long.parseUnsignedLong(line.split(" ", 6)[4]));
                }
            }
        }
        try (Inode directory = Inode.ofTrusted(process.resolve("fd"));
                OpenDirectory links = directory.openDirectory()) {
            for (String name : links.list(MAX_LIST_HEAP_BYTES)) {
                FileStatus link = links.status(name);
                if (link != null && (link.permissions() & 0200) != 0) {
                    Scratch scratch = Scratch.current();
                    long result =
                            SystemCall.STATX.call(
                                    links.fd,
                                    scratch.text(0, name),
                                    AT_STATX_DONT_SYNC,
                                    STATX_TYPE_AND_INODE,
                                    scratch.dataAddress);
                    if (result != -ErrnoException.ENOENT) {
                        links.check("follow a link in", result);
                        FileStatus.inodeOfRegularFile(scratch.data).ifPresent(inodes::add);
                    }
                }
            }
        }
        inodes.remove(0L); // a mapping without a file
        return inodes;
    }
}
