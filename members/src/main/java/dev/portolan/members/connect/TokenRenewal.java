package dev.portolan.members.connect;

import static dev.portolan.controller.Controller.Concurrency.PER_KEY;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The reconciler that renews the ServiceAccount tokens of the members that it connects to directly
 * (push mode). If a member's agent opens the connection (pull mode), the agent renews the token.
 * The old token stays valid until it expires, so a renewal that fails halfway loses nothing.
 */
public final class TokenRenewal implements Reconciler<ResourceKey> {
    /**
     * The requested token lifetime. After an outage of two thirds of it, the member's agent may
     * have to send a new token.
     */
    public static final Duration LIFETIME = Duration.ofDays(30);

    private static final Logger LOG = LoggerFactory.getLogger(TokenRenewal.class);
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    private final ResourceStore store;
    private final MemberConnectionRegistry connections;

    private final EventSink events;
    private final InstantSource clock;

    private TokenRenewal(
            ResourceStore store,
            MemberConnectionRegistry connections,
            EventSink events,
            InstantSource clock) {
        this.store = store;
        this.connections = connections;
        this.events = events;
        this.clock = clock;
    }

    public static Controller<ResourceKey> of(
            ResourceStore store,
            MemberConnectionRegistry connections,
            EventSink events,
            InstantSource clock) {
        return Controller.of(
                        "member-tokens",
                        PER_KEY,
                        _ -> new TokenRenewal(store, connections, events, clock))
                .withBatchDelay(INTERVAL);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_CLUSTERS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (event.type() == WatchEvent.Type.ADDED) {
            enqueue.accept(event.object().key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        Optional<StoredObject> member = store.getLocal(key);
        if (member.isEmpty()) {
            return ReconcileResult.DONE;
        }
        boolean failed =
                connections.find(new ClusterName(key.name())).orElse(null)
                                instanceof MemberConnectionRegistry.Open open
                        && !renewIfDue(member.get(), open.connection());
        return ReconcileResult.after(failed ? RETRY_DELAY : INTERVAL);
    }

    /** Returns false after a failure. */
    private boolean renewIfDue(StoredObject stored, MemberConnection connection) {
        try {
            MemberCluster member = MemberCluster.read(stored.content());
            member.spec()
                    .credentialsRef()
                    .flatMap(reference -> store.getLocal(reference.key()))
                    .filter(secret -> !ExternalCredentials.isReference(secret.content()))
                    .filter(secret ->
                            MemberToken.isDue(new SecretData(secret.content()), clock.instant()))
                    .ifPresent(secret -> renew(secret, connection));
            return true;
        } catch (RuntimeException e) {
            LOG.warn(
                    "event=token-not-renewed member={} reason=\"{}\"",
                    connection.member(),
                    e.getMessage());
            events.record(
                    stored,
                    EventSink.Severity.Warning,
                    "TokenNotRenewed",
                    e.getMessage() + "; if this lasts, run `portolan join` again");
            return false;
        }
    }

    private void renew(StoredObject secret, MemberConnection connection) {
        MemberToken token = MemberToken.request(connection, LIFETIME, clock.instant());
        Document renewed = new SecretData(secret.content()).with(token.secretValues());
        if (store.write(Write.replace(secret, renewed)) instanceof WriteOutcome.Written) {
            LOG.info(
                    "event=token-renewed member={} next={}",
                    connection.member(),
                    token.renewAfter());
        }
    }
}
