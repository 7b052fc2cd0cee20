package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.LogCorruption;
import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;
import dev.portolan.model.control.NodeName;

import java.io.IOException;
import java.util.random.RandomGenerator;

/**
 * The cluster and node that own a data directory, stored in the file {@code identity}.
 *
 * @param disk the disk ID, a random number chosen when the directory is created. A new ID tells the
 *     cluster that the node has lost its log and its vote
 */
record DiskIdentity(String cluster, NodeName node, long disk) {
    private static final int FORMAT = 1;
    static final WireCodec<DiskIdentity> CODEC =
            new WireCodec<>("identity", DiskIdentity::write, DiskIdentity::read);

    /**
     * Reads the identity, or creates one if the directory is new.
     *
     * @throws IllegalStateException if the directory belongs to another node or cluster, or the
     *     file is missing or corrupt
     */
    static DiskIdentity readOrCreate(
            Disk disk, boolean isNew, String cluster, NodeName node, RandomGenerator random)
            throws IOException {
        ChecksummedFile<DiskIdentity> file = file(disk);
        if (!file.exists()) {
            if (!isNew) {
                throw LogCorruption.exception(file + " is missing although a journal exists");
            }
            file.write(new DiskIdentity(cluster, node, newDiskId(random)));
        }
        DiskIdentity stored = read(disk);
        if (!stored.cluster.equals(cluster) || !stored.node.equals(node)) {
            throw new IllegalStateException(
                    "%s belongs to %s, this is %s: give this node another data directory"
                            .formatted(
                                    disk.describe(""), stored, new DiskIdentity(cluster, node, 0)));
        }
        return stored;
    }

    /** Reads the identity without checking that it matches this node. */
    static DiskIdentity read(Disk disk) throws IOException {
        try {
            return file(disk).read();
        } catch (CorruptFileException e) {
            throw LogCorruption.exception(e.problem());
        }
    }

    private static ChecksummedFile<DiskIdentity> file(Disk disk) {
        return new ChecksummedFile<>(disk, "identity", "PTLNNODE", FORMAT, CODEC);
    }

    private static long newDiskId(RandomGenerator random) {
        long candidate = RaftMember.UNKNOWN_DISK;
        while (candidate == RaftMember.UNKNOWN_DISK) {
            candidate = random.nextLong();
        }
        return candidate;
    }

    private static void write(WireWriter out, DiskIdentity identity) {
        out.writeString(identity.cluster);
        out.writeString(identity.node.value());
        out.writeLong(identity.disk);
    }

    private static DiskIdentity read(WireReader in) {
        return new DiskIdentity(in.readString(), new NodeName(in.readString()), in.readLong());
    }

    @Override
    public String toString() {
        return "node " + node + " of cluster " + cluster;
    }
}
