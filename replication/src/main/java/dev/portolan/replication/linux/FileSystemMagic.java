package dev.portolan.replication.linux;

import java.util.Set;

/** The numbers by which statfs(2) names file systems. */
public final class FileSystemMagic {
    public static final int EXT4 = 0xef53;
    public static final int XFS = 0x58465342;
    public static final int BTRFS = 0x9123683e;
    private static final int ZFS = 0x2fc12fc1;
    private static final int TMPFS = 0x01021994;
    private static final int OVERLAY = 0x794c7630;
    private static final Set<Integer> LOCAL = Set.of(EXT4, XFS, BTRFS, ZFS, TMPFS, OVERLAY);

    private FileSystemMagic() {}

    /** Returns true for the common file systems that only one node can mount. */
    public static boolean isLocal(int magic) {
        return LOCAL.contains(magic);
    }
}
