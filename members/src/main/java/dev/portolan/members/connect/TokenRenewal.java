package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;

/**
 * The leader's loop that renews the ServiceAccount tokens of the members that it connects to
 * directly (push mode). If a member's agent opens the connection (pull mode), the agent renews the
 * token. The old token stays valid until it expires, so a renewal that fails halfway loses nothing.
 */
public final class TokenRenewal {
    /**
     * The requested token lifetime. After an outage of two thirds of it, a member may have to join
     * again.
     */
    public static final Duration LIFETIME = Duration.ofDays(30);

    private static final Logger LOG = LoggerFactory.getLogger(TokenRenewal.class);
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    private final ResourceStore store;
    private final MemberConnectionRegistry connections;
    private final Leadership leadership;
    private final EventSink events;
    private final InstantSource clock;
    private final Map<ClusterName, Instant> retryAfter = new HashMap<>();

    public TokenRenewal(
            ResourceStore store,
            MemberConnectionRegistry connections,
            Leadership leadership,
            EventSink events,
            InstantSource clock) {
        this.store = store;
        this.connections = connections;
        this.leadership = leadership;
        this.events = events;
        this.clock = clock;
    }

    /** Runs until the thread is interrupted. */
    public void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                retryAfter.values().removeIf(clock.instant()::isAfter);
                for (ClusterName name : connections.names()) {
                    if (leadership.leaderTerm().isPresent()
                            && !retryAfter.containsKey(name)
                            && connections.find(name).orElse(null)
                                    instanceof MemberConnectionRegistry.Open open) {
                        checkMember(name, open.connection());
                    }
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=token-renewal-stopped");
        }
    }

    private void checkMember(ClusterName name, MemberConnection connection) {
        try {
            store.get(MemberCluster.key(name), ReadConsistency.LOCAL)
                    .ifPresent(member -> renewIfDue(member, connection));
        } catch (RuntimeException e) {
            LOG.warn("event=token-not-checked member={}", name, e);
        }
    }

    private void renewIfDue(StoredObject stored, MemberConnection connection) {
        try {
            MemberCluster member = MemberCluster.read(stored.content());
            member.spec()
                    .credentialsRef()
                    .flatMap(reference -> store.get(reference.key(), ReadConsistency.LOCAL))
                    .filter(this::isDue)
                    .ifPresent(secret -> renew(secret, connection));
        } catch (
                RuntimeException e) { // one member's failure must not end the renewal of the others
            retryAfter.put(connection.member(), clock.instant().plus(RETRY_DELAY));
            LOG.warn(
                    "event=token-not-renewed member={} reason=\"{}\"",
                    connection.member(),
                    e.getMessage());
            events.record(
                    stored,
                    EventSink.Severity.Warning,
                    "TokenNotRenewed",
                    e.getMessage() + "; if this lasts, run `portolan join` again");
        }
    }

    private boolean isDue(StoredObject secret) {
        return new SecretData(secret.content())
                .value(MemberToken.RENEW_AFTER_KEY)
                .map(Instant::parse)
                .filter(clock.instant()::isAfter)
                .isPresent();
    }

    private void renew(StoredObject secret, MemberConnection connection) {
        MemberToken token = MemberToken.request(connection, LIFETIME, clock.instant());
        Document renewed = new SecretData(secret.content()).with(token.secretValues());
        if (store.write(Write.update(secret.key(), renewed, secret.revision()))
                instanceof WriteOutcome.Written) {
            LOG.info(
                    "event=token-renewed member={} next={}",
                    connection.member(),
                    token.renewAfter());
        }
    }
}
