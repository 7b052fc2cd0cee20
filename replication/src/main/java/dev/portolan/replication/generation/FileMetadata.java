package dev.portolan.replication.generation;

import com.google.common.collect.ImmutableSortedMap;

import dev.portolan.replication.linux.Descriptor;
import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileType;

import java.io.IOException;
import java.util.SortedMap;

/**
 * The metadata of an inode that a restore brings back.
 *
 * @param permissions the mode bits, including setuid, setgid and sticky
 * @param attributes the extended attributes, which include POSIX ACLs and file capabilities
 */
record FileMetadata(
        FileType type,
        int permissions,
        int uid,
        int gid,
        long modifiedSeconds,
        int modifiedNanos,
        ImmutableSortedMap<String, String> attributes) {

    static FileMetadata read(Descriptor inode, FileStatus status) throws IOException {
        SortedMap<String, String> attributes = portableAttributes(inode);
        int bytes =
                attributes.entrySet().stream()
                        .mapToInt(each -> each.getKey().length() + each.getValue().length())
                        .sum();
        if (bytes > GenerationLimits.MAX_ATTRIBUTE_BYTES) {
            throw new IOException(
                    inode
                            + " has "
                            + bytes
                            + " bytes of extended attributes; the limit is "
                            + GenerationLimits.MAX_ATTRIBUTE_BYTES);
        }
        return new FileMetadata(
                status.type(),
                status.permissions(),
                status.uid(),
                status.gid(),
                status.modifiedSeconds(),
                status.modifiedNanos(),
                ImmutableSortedMap.copyOfSorted(attributes));
    }

    /** Returns the metadata of an entry that has none of its own: a hard link or a raw volume. */
    static FileMetadata none(FileType type) {
        return new FileMetadata(type, 0, 0, 0, 0, 0, ImmutableSortedMap.of());
    }

    static SortedMap<String, String> portableAttributes(Descriptor inode) throws IOException {
        SortedMap<String, String> attributes = inode.extendedAttributes();
        attributes.keySet().removeIf(FileMetadata::belongsToHost);
        return attributes;
    }

    /** The kubelet sets SELinux labels; the others are one file system's own view or settings. */
    private static boolean belongsToHost(String name) {
        return name.equals("security.selinux")
                || name.startsWith("trusted.SGI_ACL_")
                || name.startsWith("btrfs.");
    }

    /** Applies the metadata to an inode whose content is complete. */
    void applyTo(Descriptor inode, boolean skipOwner) throws IOException {
        // The owner is first, because changing it clears setuid and capabilities.
        if (!skipOwner) {
            setOwner(inode);
        }
        // "user." goes before "system.", whose ACL may take away the permission to set it.
        for (var attribute : attributes.descendingMap().entrySet()) {
            inode.setExtendedAttribute(attribute.getKey(), attribute.getValue());
        }
        // With the agent as its owner, a setuid file would run as root.
        applyModeAndTime(
                inode,
                (skipOwner && type != FileType.DIRECTORY) ? permissions & ~06000 : permissions);
    }

    private void setOwner(Descriptor inode) throws IOException {
        try {
            inode.setOwner(uid, gid);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; if this storage refuses chown, set skipOwners in the"
                            + " ReplicationPolicy",
                    e);
        }
    }

    /** Applies only what grants no privilege on this host. */
    void applyUnprivilegedTo(Descriptor inode) throws IOException {
        int ownerAccess = type == FileType.DIRECTORY ? 0700 : 0600;
        applyModeAndTime(inode, (permissions & 0755) | ownerAccess);
    }

    private void applyModeAndTime(Descriptor inode, int mode) throws IOException {
        if (type != FileType.SYMLINK) {
            inode.setPermissions(mode);
        }
        inode.setModifiedTime(modifiedSeconds, modifiedNanos);
    }
}
