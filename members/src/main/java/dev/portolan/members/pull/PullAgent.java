package dev.portolan.members.pull;

import dev.portolan.members.connect.FailureLog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberToken;
import dev.portolan.model.cluster.MemberException;

import io.vertx.core.Vertx;
import io.vertx.core.http.UpgradeRejectedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/**
 * The agent's loop in pull mode, in which the control cluster reaches the member's API server
 * through tunnels that the agent opens. The loop renews the agent's credentials by registering
 * again, and keeps one idle tunnel open to the leader, which it finds by trying the control nodes
 * in turn. One thread calls {@link #run}.
 */
public final class PullAgent {
    private static final Logger LOG = LoggerFactory.getLogger(PullAgent.class);
    private static final Duration MIN_BACKOFF = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

    /**
     * The attempts before the backoff grows. Behind a load balancer, each reaches the leader only
     * by chance.
     */
    private static final int QUICK_ATTEMPTS = 12;

    private static final Duration RENEWAL_RETRY_DELAY = Duration.ofMinutes(1);

    /**
     * After an outage, the control cluster may have been restored with a token that has expired.
     */
    private static final Duration RENEWAL_AFTER_OUTAGE = Duration.ofMinutes(1);

    private static final Duration AUTHORITY_CHECK_INTERVAL = Duration.ofSeconds(10);

    private final List<URI> nodes;
    private final AgentRegistration registration;
    private final TunnelDialer dialer;
    private final InstantSource clock;
    private final FailureLog failures = new FailureLog(LOG, "control-connection");
    private AgentRegistration.@Nullable Registered registered;
    private Instant attemptedAt = Instant.MIN;
    private long authoritiesReadNanos = System.nanoTime();
    private volatile boolean connected;

    /**
     * @param member the connection to the agent's own cluster
     * @param vertx owns the tunnels
     */
    public PullAgent(
            MemberConnection member, PullOptions options, Vertx vertx, InstantSource clock) {
        this.nodes = options.controlNodes();
        this.registration = new AgentRegistration(member, options, vertx);
        this.dialer = new TunnelDialer(vertx, member.member(), options);
        this.clock = clock;
    }

    /** Returns true once the leader has accepted a tunnel. Any thread may call it. */
    public boolean hasConnected() {
        return connected;
    }

    /** Runs until the thread is interrupted. */
    public void run() throws InterruptedException {
        int nodeIndex = 0;
        long failedAttempts = 0;
        Duration backoff = MIN_BACKOFF;
        while (true) {
            if (offerTunnel(nodes.get(nodeIndex))) {
                backoff = MIN_BACKOFF;
                failedAttempts = 0;
            } else {
                nodeIndex = (nodeIndex + 1) % nodes.size();
                if (++failedAttempts > QUICK_ATTEMPTS) {
                    backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
                }
            }
            Thread.sleep(backoff);
        }
    }

    /**
     * Returns true once the tunnel is in use or closed, and false if the node did not accept it.
     */
    private boolean offerTunnel(URI node) throws InterruptedException {
        try {
            CountDownLatch usedOrClosed =
                    dialer.open(node, registration.tlsOf(ensureRegistered(node)));
            failures.succeeded();
            connected = true;
            while (!usedOrClosed.await(1, TimeUnit.SECONDS)) {
                ensureRegistered(node);
            }
            return true;
        } catch (IOException | MemberException e) {
            int status =
                    e.getCause() instanceof UpgradeRejectedException rejected
                            ? rejected.getStatus()
                            : 0;
            if (status == 403 || e.getCause() instanceof SSLException) {
                registered = null; // revoked or expired: look for a new join token
            }
            if (status != 503) { // 503 is the normal response of a follower
                renewBy(clock.instant().plus(RENEWAL_AFTER_OUTAGE));
                failures.failed(new IOException(node + ": " + e.getMessage(), e));
            }
            return false;
        }
    }

    /** Renews the certificate once all control nodes have a newer authority. */
    private void followRotation() {
        if (registered != null
                && System.nanoTime() - authoritiesReadNanos > AUTHORITY_CHECK_INTERVAL.toNanos()) {
            authoritiesReadNanos = System.nanoTime();
            try {
                if (registration.readAuthorities() > registered.identity().generation()) {
                    renewBy(Instant.EPOCH);
                }
            } catch (IOException | MemberException e) {
                failures.failed(e);
            }
        }
    }

    private void renewBy(Instant deadline) {
        if (connected && registered != null && registered.renewAfter().isAfter(deadline)) {
            registered = new AgentRegistration.Registered(registered.identity(), deadline);
        }
    }

    /** Registers or renews if it is due. A failed renewal keeps the credentials that still work. */
    private AgentIdentity ensureRegistered(URI node) throws IOException, InterruptedException {
        followRotation();
        AgentRegistration.Registered current = registered;
        if (current == null
                || MemberToken.isDue(attemptedAt, current.renewAfter(), clock.instant())) {
            attemptedAt = clock.instant();
            if (current != null) {
                registered =
                        new AgentRegistration.Registered(
                                current.identity(), clock.instant().plus(RENEWAL_RETRY_DELAY));
            }
            current = registration.register(node, clock.instant());
            registered = current;
            LOG.info("event=agent-registered node={} renewAfter={}", node, current.renewAfter());
        }
        return current.identity();
    }
}
