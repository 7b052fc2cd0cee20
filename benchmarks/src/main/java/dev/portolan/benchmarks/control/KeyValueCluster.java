package dev.portolan.benchmarks.control;

/**
 * A replicated store under test, etcd or Portolan. It runs in child processes and serves etcd's KV
 * API without TLS.
 */
interface KeyValueCluster extends AutoCloseable {
    String name();

    /** Waits for a leader, and returns its client port on loopback. */
    int awaitLeaderPort();

    /** Kills the processes and waits for them to exit. */
    @Override
    void close();
}
