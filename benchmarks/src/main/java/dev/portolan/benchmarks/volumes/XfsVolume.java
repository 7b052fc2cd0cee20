package dev.portolan.benchmarks.volumes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** An XFS file system with reflinks, on a loop device of its own. Needs root. */
record XfsVolume(VolumeTools tools, Path device, Path root) implements AutoCloseable {
    private static final int SECTOR_BYTES = 512;

    static boolean isPossible() {
        return System.getProperty("user.name").equals("root")
                && VolumeTools.isInstalled("mkfs.xfs")
                && Files.isWritable(Path.of("/dev/loop-control"));
    }

    static XfsVolume mount(VolumeTools tools, int mebibytes) throws IOException {
        String image = tools.directory().resolve("image").toString();
        Path root = Files.createDirectory(tools.directory().resolve("volume"));
        tools.time("truncate", "--size=" + mebibytes + "M", image);
        tools.time("mkfs.xfs", "-q", "-m", "reflink=1", image);
        String device =
                tools.output(List.of("losetup", "--find", "--show", "--direct-io=on", image))
                        .strip();
        try {
            tools.time("mount", device, root.toString());
        } finally {
            // The kernel detaches a mounted device when it is unmounted.
            tools.time("losetup", "--detach", device);
        }
        return new XfsVolume(tools, Path.of(device), root);
    }

    void sync() throws IOException {
        tools.time("sync", "--file-system", root.toString());
    }

    /** Returns the bytes read from the device so far, including metadata and read-ahead. */
    long bytesRead() throws IOException {
        String counters = Files.readString(Path.of("/sys/block/" + device.getFileName() + "/stat"));
        return SECTOR_BYTES * Long.parseLong(counters.strip().split(" +", -1)[2]);
    }

    @Override
    public void close() throws IOException {
        tools.time("umount", root.toString());
    }
}
