package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.shell;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.fixture.ExternalPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file system of 2 GiB with reflinks, in a sparse image. Closing fails if the mount is busy. */
public record LoopFileSystem(Path image, Path mountPoint) implements AutoCloseable {
    /** A file system with its mount options. */
    public enum Kind {
        XFS("xfs", "-m reflink=1", "loop"),
        BTRFS("btrfs", "", "loop"),
        BTRFS_COMPRESSED("btrfs", "", "loop,compress-force=zlib"),
        BTRFS_NODATACOW("btrfs", "", "loop,nodatacow");

        private final String type;
        private final String formatOptions;
        private final String mountOptions;

        Kind(String type, String formatOptions, String mountOptions) {
            this.type = type;
            this.formatOptions = formatOptions;
            this.mountOptions = mountOptions;
        }
    }

    /** Skips the test if this machine cannot mount the file system. */
    public static LoopFileSystem mount(Kind kind, Path image, Path mountPoint) throws IOException {
        StoreFixture.assumeMountPrivileges();
        ExternalPrograms.require("mkfs." + kind.type);
        assumeTrue(
                Files.readString(Path.of("/proc/filesystems")).contains(kind.type),
                "needs " + kind.type + " in the kernel");
        shell(
                mountPoint,
                "f='%s'; truncate -s 2G \"$f\"; mkfs.%s -q %s \"$f\"; mount -o %s \"$f\" \"$PWD\""
                        .formatted(image, kind.type, kind.formatOptions, kind.mountOptions));
        return new LoopFileSystem(image, mountPoint);
    }

    /** Counts the unnamed files that this process has open in the file system. */
    public int openClones() throws IOException {
        return Integer.parseInt(
                shell(
                        Path.of("/"),
                        "ls -l /proc/$PPID/fd 2>&1 | grep -cF '%s/#' || true"
                                .formatted(mountPoint)));
    }

    @Override
    public void close() throws IOException {
        shell(Path.of("/"), "umount '%1$s' || { umount -l '%1$s'; false; }".formatted(mountPoint));
    }
}
