package dev.portolan.control.engines;

import dev.portolan.control.engines.atomix.AtomixCommandLog;
import dev.portolan.control.engines.atomix.AtomixOptions;
import dev.portolan.control.raft.RaftTiming;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.store.log.DurableLog;
import dev.portolan.control.store.log.StateMachine;

/**
 * The entry point of the Atomix engine. Only {@link AtomixLoader} creates it, possibly in another
 * class loader, so it may use only public members of this package.
 */
public final class AtomixEngine implements AtomixLoader.Engine {
    private static final int SEGMENT_BYTES = 16 * 1024 * 1024;

    @Override
    public DurableLog start(ControlOptions options, StateMachine state, FatalHandler fatalHandler) {
        return AtomixCommandLog.start(
                new AtomixOptions(
                        options.cluster(),
                        options.nodeId(),
                        options.peers(),
                        options.dataDir(),
                        new RaftTiming(options.electionTimeout(), options.heartbeat()),
                        SEGMENT_BYTES,
                        options.credentials()),
                state,
                fatalHandler);
    }
}
