package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.LostLog;
import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
import dev.portolan.control.raft.Member;
import dev.portolan.model.control.NodeName;

import java.io.IOException;
import java.util.random.RandomGenerator;

/**
 * The cluster and node that own a data directory, stored in the file {@code identity}.
 * @param disk the disk ID, a random number chosen when the directory is created. A new ID tells the cluster that the node has lost its log and its vote
 */
record Identity(String cluster, NodeName node, long disk) {
    private static final int FORMAT = 1;
    static final WireCodec<Identity> CODEC =
            new WireCodec<>("identity", Identity::write, Identity::read);

    /**
 * Reads the identity, or creates one if the directory is new.
 * @throws IllegalStateException if the directory belongs to another node or cluster, or the file is missing or corrupt
 */
    static Identity of(
            Disk disk, boolean isNew, String cluster, NodeName node, RandomGenerator random)
            throws IOException {
        SealedFile<Identity> file = file(disk);
        if (!file.exists()) {
            if (!isNew) {
                throw LostLog.because(file + " is missing although a journal exists");
            }
            file.write(new Identity(cluster, node, number(random)));
        }
        Identity found = read(disk);
        if (!found.cluster.equals(cluster) || !found.node.equals(node)) {
            throw new IllegalStateException(
                    "%s belongs to %s, this is %s: give this node another --data-dir"
                            .formatted(disk.describe(""), found, new Identity(cluster, node, 0)));
        }
        return found;
    }

    /**
 * Reads the identity without checking that it matches this node.
 */
    static Identity read(Disk disk) throws IOException {
        try {
            return file(disk).read();
        } catch (DamagedException e) {
            throw LostLog.because(e.found());
        }
    }

    private static SealedFile<Identity> file(Disk disk) {
        return new SealedFile<>(disk, "identity", "PTLNNODE", FORMAT, CODEC);
    }

    private static long number(RandomGenerator random) {
        long number = Member.UNKNOWN;
        while (number == Member.UNKNOWN) {
            number = random.nextLong();
        }
        return number;
    }

    private static void write(WireWriter out, Identity identity) {
        out.text(identity.cluster);
        out.text(identity.node.value());
        out.number(identity.disk);
    }

    private static Identity read(WireReader in) {
        return new Identity(in.text(), new NodeName(in.text()), in.number());
    }

    @Override
    public String toString() {
        return "node " + node + " of cluster " + cluster;
    }
}
