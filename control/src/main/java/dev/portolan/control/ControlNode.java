package dev.portolan.control;

import dev.portolan.control.atomix.AtomixCommandLog;
import dev.portolan.control.atomix.AtomixOptions;
import dev.portolan.control.backup.OnlineBackups;
import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.encryption.EncryptingStore;
import dev.portolan.control.encryption.KeyRotationLoop;
import dev.portolan.control.encryption.SecretCipher;
import dev.portolan.control.log.DurableLog;
import dev.portolan.control.log.LeaderState;
import dev.portolan.control.log.LogIndex;
import dev.portolan.control.log.RaftCommandLog;
import dev.portolan.control.log.RaftOptions;
import dev.portolan.control.log.Steering;
import dev.portolan.control.raft.Timing;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.FeatureLevel;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Limits;
import dev.portolan.control.watch.LocalCopy;
import dev.portolan.model.control.Backups;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.LeaseBook;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.volume.EpochBook;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * One node of the control cluster. Runs the command log and the state machine, and exposes them through the ports of the model. Acknowledged writes survive a crash of all nodes. Thread-safe.
 */
public final class ControlNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlNode.class);
    private static final int ATOMIX_SEGMENT = 16 * 1024 * 1024;
    private static final Duration FETCHING = Duration.ofMinutes(2);

    private final ControlOptions options;
    private final LocalCopy copy;
    private final FileSnapshots snapshots;
    private final DurableLog log;
    private final Proposer proposer;
    private final FeatureLevels levels;
    private final SecretCipher cipher;
    private final KeyRotationLoop keyRotation;
    private final ResourceStore store;
    private final ReplicatedBooks books;
    private final StoredEvents events;
    private final ControlCluster cluster;
    private final LeaderState leadership = new LeaderState();

    private ControlNode(ControlOptions options, Function<Replica, DurableLog> opener) {
        this.options = options;
        this.cipher = new SecretCipher(options.keyFile());
        this.copy = new LocalCopy(FederationState.empty());
        this.snapshots =
                new FileSnapshots(options.dataDir().resolve(FileSnapshots.FOLDER), FETCHING);
        Replica replica = new Replica(copy, snapshots);
        this.log = opener.apply(replica);
        this.cluster =
                log instanceof Steering steering
                        ? new ReplicatedCluster(
                                steering, options.electionTimeout(), options.writePatience())
                        : new SettledCluster(options, log.leadership());
        this.proposer =
                new Proposer(log, replica, options.nodeId().value(), options.writePatience());
        this.levels =
                new FeatureLevels(
                        proposer,
                        copy::state,
                        options.nodeId().value(),
                        this::nodeNames,
                        FeatureLevel.NEWEST);
        var replicated = new ReplicatedStore(log, copy, proposer, options.readPatience());
        this.store = new EncryptingStore(replicated, cipher);
        this.keyRotation =
                new KeyRotationLoop(
                        replicated,
                        cipher,
                        options.nodeId(),
                        this::nodeNames,
                        leadership,
                        options.clock());
        this.books = new ReplicatedBooks(replicated, proposer);
        this.events = new StoredEvents(store, options.clock());
        log.leadership().onChange(this::beginTerm);
        beginTerm();
        levels.start();
        if (options.keyFile().isPresent()) {
            keyRotation.start();
        }
    }

    private List<String> nodeNames() {
        return cluster.nodes().nodes().stream().map(node -> node.address().node().value()).toList();
    }

    /**
 * Starts a node. Connecting to peers and electing a leader happen in the background; see {@link #awaitReady}.
 * @param fatal called if continuing could lose or corrupt data; must end the process
 * @throws IllegalStateException if the data directory is in use, damaged or belongs to other peers
 * @throws java.io.UncheckedIOException if the directory or the port cannot be used
 */
    public static ControlNode start(ControlOptions options, FatalHandler fatal) {
        return new ControlNode(
                options,
                replica ->
                        switch (options.engine()) {
                            case PORTOLAN ->
                                    RaftCommandLog.start(raftOptions(options), replica, fatal);
                            case ATOMIX ->
                                    AtomixCommandLog.start(atomixOptions(options), replica, fatal);
                        });
    }

    private static RaftOptions raftOptions(ControlOptions options) {
        return new RaftOptions(
                options.cluster(),
                options.nodeId(),
                options.peers(),
                options.join(),
                options.dataDir(),
                new Timing(options.electionTimeout(), options.heartbeat()),
                options.credentials(),
                options.routes());
    }

    private static AtomixOptions atomixOptions(ControlOptions options) {
        return new AtomixOptions(
                options.cluster(),
                options.nodeId(),
                options.peers(),
                options.dataDir(),
                new Timing(options.electionTimeout(), options.heartbeat()),
                ATOMIX_SEGMENT,
                options.credentials());
    }

    /**
 * Starts a node that logs a fatal error and then halts the JVM.
 */
    public static ControlNode start(ControlOptions options) {
        return start(options, ControlNode::halt);
    }

    /**
 * Waits until this node has reached a leader and applied every write acknowledged so far.
 * @throws StoreException on timeout
 */
    public void awaitReady(Duration patience) {
        LogIndex index = log.readIndex(patience);
        LOG.info(
                "node={} ready=true index={} revision={}",
                options.nodeId(),
                index.value(),
                copy.state().revision());
    }

    /**
 * Waits until this node has reloaded its state from its own disk.
 * @return true if there is state to serve before a leader is reached
 * @throws StoreException on timeout
 */
    public boolean recall(Duration patience) {
        try {
            LogIndex index = log.recalled().get(patience.toMillis(), TimeUnit.MILLISECONDS);
            Revision revision = copy.state().revision();
            LOG.info("node={} recalled={} revision={}", options.nodeId(), index.value(), revision);
            return revision.isAfter(Revision.ZERO);
        } catch (ExecutionException | TimeoutException e) {
            throw new StoreException(
                    Reason.UNAVAILABLE, "cannot load this node's state from disk within the timeout", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.CLOSED, "interrupted while loading the state from disk", e);
        }
    }

    /**
     * Checks that this node can decrypt every Secret in its state.
     *
     * @throws dev.portolan.control.encryption.EncryptionException naming the missing or wrong key
     */
    public void requireSecretKeys() {
        cipher.requireReadable(state().list(ResourceType.SECRETS, Namespace.NONE));
    }

    /**
 * Returns the object store, which decrypts Secrets. {@link #state} holds them encrypted.
 */
    public ResourceStore store() {
        return store;
    }

    public PlanCommitter committer() {
        return books;
    }

    public EpochBook epochs() {
        return books;
    }

    public LeaseBook leases() {
        return books;
    }

    /**
 * Returns the interface for listing, adding and removing control nodes.
 */
    public ControlCluster cluster() {
        return cluster;
    }

    /**
 * Returns this node's leadership, which starts only after its {@code BeginTerm} command is committed.
 */
    public Leadership leadership() {
        return leadership;
    }

    public EventSink events() {
        return events;
    }

    public Backups backups() {
        return new OnlineBackups(
                options.cluster(),
                () -> log.readIndex(options.readPatience()),
                copy::state,
                options.clock());
    }

    public ControlOptions options() {
        return options;
    }

    /**
 * Returns the latest locally applied state, which may lag behind the leader's.
 */
    public FederationState state() {
        return copy.state();
    }

    /**
 * Takes a snapshot and compacts the log in the background. Compaction also runs automatically as the log grows.
 */
    public void compact() {
        log.compact();
    }

    /**
 * Returns the number of journal fsyncs since this node started.
 */
    public long forced() {
        return log.forced();
    }

    /**
 * Transfers leadership to another node if this node leads. Call before shutdown, so that the other nodes do not wait for an election timeout.
 */
    public void retire() {
        if (leadership.leading().isPresent()) {
            LOG.info("node={} retired={}", options.nodeId(), cluster.transfer(Optional.empty()));
        }
    }

    /**
 * Stops the node without notifying its peers, as a crash would. Acknowledged writes are kept.
 */
    @Override
    public void close() {
        leadership.close();
        keyRotation.close();
        levels.close();
        events.close();
        log.close();
        snapshots.close();
        copy.close();
    }

    /**
 * Handles a leadership change. A newly elected leader commits its term, which fences earlier leaders, before its controllers may act.
 */
    private synchronized void beginTerm() {
        Optional<Term> elected = log.leadership().leading();
        leadership.set(Optional.empty());
        while (elected.isPresent() && log.leadership().leading().equals(elected)) {
            Term term = elected.get();
            try {
                proposer.propose(new Command.BeginTerm(term));
                configure();
                if (cluster instanceof ReplicatedCluster nodes) {
                    nodes.moveTo(own());
                }
                LOG.info("node={} leading=true term={}", options.nodeId(), term.value());
                leadership.set(elected);
                return;
            } catch (StoreException e) {
                LOG.warn(
                        "node={} leading=false term={} cause=\"{}\"",
                        options.nodeId(),
                        term.value(),
                        e.getMessage());
            }
        }
    }

    private NodeAddress own() {
        return options.peers().stream()
                .filter(peer -> peer.node().equals(options.nodeId()))
                .findFirst()
                .orElseThrow();
    }

    /**
 * Replicates this node's configured retention limits if they differ from those in the state.
 */
    private void configure() {
        Limits limits = options.limits();
        if (!copy.state().limits().equals(limits)) {
            proposer.propose(new Command.Configure(limits));
        }
    }

    private static void halt(String what, Throwable cause) {
        LOG.error("node=halted cause=\"{}\"", what, cause);
        Runtime.getRuntime().halt(70);
    }
}
