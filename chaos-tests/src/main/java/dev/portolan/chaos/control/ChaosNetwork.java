package dev.portolan.chaos.control;

import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.util.List;

/**
 * The network between the nodes, and between the test and each node. Nodes are numbered from 1.
 * Partitions are silent: the sender gets no error, and connections hang.
 */
interface ChaosNetwork extends AutoCloseable {
    /** The number of the first etcd member, which nodes dial and block as they do peers. */
    int FIRST_ETCD_MEMBER = 101;

    /**
     * Returns the address on which a node listens for Raft, which is also its address in the
     * membership.
     */
    HostPort raftAddress(int node);

    /** Returns the address that one node dials to reach another, which may be a proxy's. */
    HostPort peerAddress(int from, int to);

    /** Returns the address on which a node serves test clients. Client traffic is never blocked. */
    HostPort clientAddress(int node);

    /** Returns the command line prefix that runs a process in a node's network. */
    List<String> commandPrefix(int node);

    /** Blocks all traffic from one node to another. The reverse direction is unaffected. */
    void block(int from, int to) throws IOException, InterruptedException;

    /** Unblocks all directions. */
    void heal() throws IOException, InterruptedException;

    @Override
    void close() throws IOException, InterruptedException;
}
