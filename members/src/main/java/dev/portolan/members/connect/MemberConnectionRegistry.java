package dev.portolan.members.connect;

import dev.portolan.controller.Listeners;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import io.fabric8.kubernetes.client.KubernetesClientException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The connections to all member clusters. A connection is reopened when the endpoint or credentials
 * change, and closed when the MemberCluster is deleted. Thread-safe.
 */
public final class MemberConnectionRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConnectionRegistry.class);

    private final ResourceStore store;
    private final MemberClients clients;
    private final Function<ClusterName, TunnelProxy> tunnels;
    private final MembersOptions options;
    private final ExternalCredentials external;
    private final WriteAuthority authority;
    private final ConcurrentSkipListMap<ClusterName, Entry> entries = new ConcurrentSkipListMap<>();
    private final Map<ClusterName, StreamingClient> streamingClients = new ConcurrentHashMap<>();

    private final Listeners<ClusterName> changes = new Listeners<>();

    /** Creates a registry that is empty until the first {@link #refresh}. */
    public MemberConnectionRegistry(
            ResourceStore store,
            MemberClients clients,
            Function<ClusterName, TunnelProxy> tunnels,
            ExternalCredentials external,
            WriteAuthority authority,
            MembersOptions options) {
        this.authority = authority;
        this.external = external;
        this.tunnels = tunnels;
        this.store = store;
        this.clients = clients;
        this.options = options;
    }

    /** The connection state of one member. */
    public sealed interface Entry {
        /**
         * Returns the fingerprint of the settings behind this entry. If it changes, the entry is
         * replaced.
         */
        ConnectionFingerprint fingerprint();
    }

    /** A member with a client. Clients connect lazily, so the member may still be unreachable. */
    public record Open(MemberConnection connection, ConnectionFingerprint fingerprint)
            implements Entry {}

    /**
     * A member for which no client can be created.
     *
     * @param reason the reason of the Ready condition and the event
     * @param message the explanation for the operator
     */
    public record Unusable(Reason reason, String message, ConnectionFingerprint fingerprint)
            implements Entry {}

    /** The reasons for a missing connection. The names appear in conditions and events. */
    public enum Reason {
        AwaitingAgent,
        CredentialsInvalid,
        KubeconfigInvalid
    }

    /**
     * Reconciles a member's connection with its MemberCluster and Secret in the local store. It may
     * wait for Vault, and must not run twice at once for one member.
     *
     * @return the delay after which credentials from Vault are due to be read again
     */
    public Optional<Duration> refresh(ClusterName name) {
        StoredObject member = store.getLocal(MemberCluster.key(name)).orElse(null);
        if (member == null) {
            remove(name);
            return Optional.empty();
        }
        Optional<Document> secret =
                secretKey(member.content())
                        .flatMap(key -> store.getLocal(key))
                        .map(StoredObject::content);
        if (secret.filter(ExternalCredentials::isReference).isEmpty()) {
            reopenIfChanged(name, member.content(), secret);
            return Optional.empty();
        }
        try {
            reopenIfChanged(
                    name, member.content(), Optional.of(external.resolve(member, secret.get())));
        } catch (IOException | DocumentException e) {
            String message = String.valueOf(e.getMessage());
            replaceIfChanged(
                    name,
                    new ConnectionFingerprint(message),
                    fingerprint -> unusable(message, fingerprint));
        }
        return Optional.of(options.resyncInterval());
    }

    private synchronized void remove(ClusterName member) {
        external.forget(member);
        if (entries.containsKey(member)) {
            close(member, entries.remove(member));
            changes.publish(member);
        }
    }

    /** Sends a listener the name of each member whose entry is new, replaced or removed. */
    public ResourceStore.Subscription subscribe(Consumer<ClusterName> listener) {
        return changes.add(listener);
    }

    private void reopenIfChanged(ClusterName name, Document object, Optional<Document> secret) {
        replaceIfChanged(
                name,
                ConnectionFingerprint.of(object, secret),
                fingerprint -> open(name, object, secret, fingerprint));
    }

    private synchronized void replaceIfChanged(
            ClusterName name,
            ConnectionFingerprint fingerprint,
            Function<ConnectionFingerprint, Entry> newEntry) {
        Entry existing = entries.get(name);
        if (existing == null || !existing.fingerprint().equals(fingerprint)) {

            close(name, existing);
            entries.put(name, newEntry.apply(fingerprint));
            changes.publish(name);
        }
    }

    private Entry open(
            ClusterName name,
            Document object,
            Optional<Document> secret,
            ConnectionFingerprint fingerprint) {
        try {
            MemberCluster.Spec spec = MemberCluster.read(object).spec();
            if (spec.credentialsRef().isEmpty()) {
                return unusable(
                        "spec.credentialsRef is missing: name a Secret with token and ca.crt, or"
                                + " with kubeconfig",
                        fingerprint);
            }
            if (secret.isEmpty()) {
                var reference = spec.credentialsRef().get();
                return unusable(
                        "Secret %s/%s does not exist"
                                .formatted(reference.namespace(), reference.name()),
                        fingerprint);
            }
            boolean pull = spec.mode() == ConnectionMode.Pull;
            if (pull && !new SecretData(secret.get()).has(MemberToken.TOKEN_KEY)) {
                return new Unusable(
                        Reason.AwaitingAgent,
                        "the agent has not registered yet; if this lasts, read `kubectl -n"
                                + " portolan-system logs deployment/portolan-agent` in the member",
                        fingerprint);
            }
            return switch (MemberAccess.parse(spec, secret.get())) {
                case MemberAccess.Unusable(Reason reason, String message) ->
                        new Unusable(reason, message, fingerprint);
                case MemberAccess.Usable(MemberAccess access) ->
                        new Open(connect(name, access, pull), fingerprint);
            };
        } catch (DocumentException e) {
            return unusable(String.valueOf(e.getMessage()), fingerprint);
        } catch (KubernetesClientException | IllegalArgumentException e) {
            return unusable(
                    "endpoint or credentials cannot be used: " + e.getMessage(), fingerprint);
        }
    }

    private MemberConnection connect(ClusterName name, MemberAccess access, boolean pull) {
        Optional<TunnelProxy> tunnel = pull ? Optional.of(tunnels.apply(name)) : Optional.empty();
        var client =
                tunnel.map(proxy -> clients.open(access.endpoint(), access.credentials(), proxy))
                        .orElseGet(() -> clients.open(access.endpoint(), access.credentials()));
        var connection = new MemberConnection(name, client, options.requestTimeout(), authority);
        streamingClients.put(name, new StreamingClient(clients.vertx(), name, access, tunnel));
        return connection;
    }

    private static Unusable unusable(String message, ConnectionFingerprint fingerprint) {
        return new Unusable(Reason.CredentialsInvalid, message, fingerprint);
    }

    /** Returns the key of the Secret that a MemberCluster names. */
    public static Optional<ResourceKey> secretKey(Document member) {
        return member.optionalText("spec", "credentialsRef", "name")
                .map(name ->
                        new ResourceKey(
                                ResourceType.SECRETS,
                                Namespace.of(member.text("spec", "credentialsRef", "namespace")),
                                name));
    }

    private void close(ClusterName name, @org.jspecify.annotations.Nullable Entry entry) {
        if (entry instanceof Open open) {
            LOG.info("event=member-connection-closed member={}", name);
            open.connection().close();
            Optional.ofNullable(streamingClients.remove(name)).ifPresent(StreamingClient::close);
        }
    }

    /** Returns the names of all members, including unusable ones. */
    public Set<ClusterName> names() {
        return new TreeSet<>(entries.keySet());
    }

    public Optional<Entry> find(ClusterName member) {
        return Optional.ofNullable(entries.get(member));
    }

    /**
     * Returns the client for users' requests to a member.
     *
     * @throws MemberException if the member has no connection
     */
    public StreamingClient streamingClient(ClusterName member) {
        return Optional.ofNullable(streamingClients.get(member))
                .orElseThrow(() ->
                        MemberException.unreachable(
                                member, "there is no connection; see its Ready condition"));
    }

    /**
     * Returns the connection to a member.
     *
     * @throws MemberException if there is none
     */
    public MemberConnection connection(ClusterName member) {
        return switch (entries.get(member)) {
            case Open open -> open.connection();
            case Unusable unusable -> throw MemberException.unreachable(member, unusable.message());
            case null -> throw MemberException.unreachable(member, "no such MemberCluster");
        };
    }

    @Override
    public synchronized void close() {
        for (ClusterName name : names()) {
            close(name, entries.remove(name));
        }
    }
}
