package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.lease.WitnessClient;
import dev.portolan.replication.lease.WitnessServer;
import dev.portolan.replication.lease.WitnessVote;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * Collects the votes that renew the lease of one volume group while this member is its primary.
 * Each witness is asked on a thread of its own, so a dead one delays no other. The control
 * cluster's vote is requested in the VolumeGroup's status and arrives in its spec. {@link
 * WriteFence} counts the votes. Thread-safe; nothing here waits for the lock of the {@link
 * GroupAgent} or for a snapshot.
 */
final class VolumeLeaseRenewer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeLeaseRenewer.class);

    /** Tokens stay below 2^53, which every JSON parser represents exactly. */
    private static final long TOKEN_BOUND = 1L << 53;

    private static final Duration MAX_REQUEST_INTERVAL = WitnessServer.IDLE_TIMEOUT.dividedBy(2);

    private final ClusterName self;
    private final GroupName group;
    private final AgentPorts ports;
    private final GroupWriteGate gate;
    private final VolumeAgentOptions options;
    private final RandomGenerator tokens = new SecureRandom();
    private Optional<Polling> polling = Optional.empty(); // guarded by this

    /** The threads and connections that ask the witnesses of one set of terms. */
    private record Polling(LeaseTerms terms, AgentLoops loops, List<WitnessClient> clients) {}

    VolumeLeaseRenewer(GroupEnvironment environment, GroupName group, GroupWriteGate gate) {
        self = environment.self();
        this.group = group;
        ports = environment.ports();
        this.gate = gate;
        options = environment.options();
    }

    /**
     * Starts or stops asking witnesses if the ledger's terms have changed.
     *
     * @return the delay until the next call
     */
    synchronized Duration followTerms() {
        Optional<LeaseTerms> terms = gate.fence().terms();
        if (!terms.equals(polling.map(Polling::terms))) {
            close();
            polling = terms.map(this::startPolling);
        }
        return options.pollInterval().dividedBy(4);
    }

    /**
     * Returns the lease part of the status, which the caller must write promptly: a vote counts
     * from this call.
     */
    VolumeGroup.LeaseStatus report() {
        long token = tokens.nextLong(1, TOKEN_BOUND);
        gate.update(fence -> fence.withControlRequestIfDue(token, now()));
        return gate.fence().leaseStatus(gate.pauseReason().orElse(""));
    }

    /** Counts the control cluster's vote in a spec that was just read. */
    void observe(VolumeGroup.Spec spec) {
        gate.update(fence -> fence.withControlVote(spec));
    }

    private Polling startPolling(LeaseTerms terms) {
        LOG.info(
                "event=lease-terms member={} group={} epoch={} version={} seconds={} witnesses={}",
                self,
                group,
                terms.epoch(),
                terms.version(),
                terms.seconds(),
                terms.witnesses().stream().map(VolumeGroup.Target::member).toList());
        var loops =
                new AgentLoops(
                        "lease-" + self + "-" + group,
                        ports.pauseBarrier(),
                        options.pollInterval());
        List<WitnessClient> clients = new ArrayList<>();
        for (VolumeGroup.Target witness : terms.witnesses()) {
            var client =
                    new WitnessClient(
                            witness.member(),
                            () ->
                                    ports.network()
                                            .connect(
                                                    new InetSocketAddress(
                                                            witness.address(), witness.port()),
                                                    terms.duration().dividedBy(2)),
                            options.tls());
            clients.add(client);
            var granted = new AtomicBoolean(true);
            loops.repeat(
                    witness.member().value(), () -> ask(client, witness.member(), terms, granted));
        }
        return new Polling(terms, loops, clients);
    }

    /**
     * Asks one witness, and returns the delay until the next request.
     *
     * @param granted whether the previous request was granted; only changes are logged
     */
    private Duration ask(
            WitnessClient client, ClusterName witness, LeaseTerms terms, AtomicBoolean granted) {
        LeaseVotes.Moment asked = now();
        WitnessVote vote = client.ask(group, terms.epoch());
        gate.update(fence -> fence.withWitnessVote(witness, terms.epoch(), asked, vote));
        boolean isGranted = vote instanceof WitnessVote.Granted;
        if (granted.getAndSet(isGranted) != isGranted && !Thread.currentThread().isInterrupted()) {
            LOG.info(
                    "event=witness-vote member={} group={} witness={} vote=\"{}\"",
                    self,
                    group,
                    witness,
                    vote);
        }
        Duration interval =
                Collections.min(
                        List.of(
                                WriteFence.requestInterval(terms),
                                isGranted ? MAX_REQUEST_INTERVAL : options.pollInterval()));
        return Duration.ofNanos(Math.max(0, interval.toNanos() - (now().nanos() - asked.nanos())));
    }

    private LeaseVotes.Moment now() {
        return new LeaseVotes.Moment(
                ports.clock().nanos().getAsLong(), ports.clock().wall().instant());
    }

    /** Stops asking witnesses, until the next call of {@link #followTerms}. */
    @Override
    public synchronized void close() {
        polling.ifPresent(current -> {
            current.loops().close();
            current.clients().forEach(WitnessClient::close);
        });
        polling = Optional.empty();
    }
}
