package dev.portolan.members.gateway;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.CertificateIssuer;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Issues and renews the certificate of each managed gateway, as a Secret of the control cluster.
 * The Secret's UID is the gateway's identity, so deleting it revokes all certificates that it has
 * held.
 */
public record GatewayCertificates(ResourceStore store, InstantSource clock)
        implements Reconciler<ClusterName> {
    /** The Secret with the key that signs all certificates. */
    public static final ResourceKey AUTHORITY =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "gateway-authority");

    private static final Logger LOG = LoggerFactory.getLogger(GatewayCertificates.class);
    private static final String PREFIX = "gateway-certificate-";
    private static final String OWNER_KEY = "member-uid";
    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3650);
    private static final Duration VALIDITY = Duration.ofDays(90);
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

    /**
     * The least validity that a certificate has left, and so the outage of the control cluster that
     * the gateways survive.
     */
    private static final Duration RESERVE = Duration.ofDays(60);

    public static Controller<ClusterName> of(ResourceStore store, InstantSource clock) {
        return Controller.of(
                "gateway-certificates",
                Controller.Concurrency.PER_NAMESPACE,
                MemberCluster::key,
                _ -> new GatewayCertificates(store, clock));
    }

    static ResourceKey secretOf(ClusterName member) {
        return new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, PREFIX + member);
    }

    /** Returns the member whose certificate an object is. */
    public static Optional<ClusterName> memberOf(ResourceKey key) {
        return key.name().startsWith(PREFIX)
                ? ClusterName.tryParse(key.name().substring(PREFIX.length()))
                        .filter(member -> secretOf(member).equals(key))
                : Optional.empty();
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_CLUSTERS, ResourceType.SECRETS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ClusterName> enqueue) {
        ResourceKey key = event.object().key();
        if (key.equals(AUTHORITY)) {
            store.listLocal(ResourceType.MEMBER_CLUSTERS, Namespace.NONE)
                    .forEach(
                            member -> ClusterName.tryParse(member.key().name()).ifPresent(enqueue));
        } else if (key.type().equals(ResourceType.SECRETS)) {
            memberOf(key).ifPresent(enqueue);
        } else if (event.changes(member -> member.at("spec", "managedGateway"))) {
            ClusterName.tryParse(key.name()).ifPresent(enqueue);
        }
    }

    @Override
    public ReconcileResult reconcile(ClusterName name) {
        Instant now = clock.instant();
        Optional<StoredObject> stored = store.getLocal(secretOf(name));
        Optional<String> owner =
                store.getLocal(MemberCluster.key(name))
                        .map(StoredObject::content)
                        .filter(member -> member.has("spec", "managedGateway"))
                        .map(Document::uid);
        if (stored.isPresent()
                && !new SecretData(stored.get().content()).value(OWNER_KEY).equals(owner)) {
            LOG.info("event=gateway-certificate-revoked member={}", name);
            return write(Write.delete(secretOf(name), stored.get().revision()));
        }
        if (owner.isEmpty()) {
            return ReconcileResult.DONE;
        }
        TlsIdentity authority =
                store.getLocal(AUTHORITY).map(found -> parse(found.content())).orElse(null);
        if (authority == null) {
            return write(
                    Write.create(
                            AUTHORITY,
                            holding(
                                    newSecret(AUTHORITY, now),
                                    issuer(now, AUTHORITY_VALIDITY)
                                            .createAuthority("Portolan gateways"))));
        }
        Document secret =
                stored.map(StoredObject::content).orElseGet(() -> newSecret(secretOf(name), now));
        if (isCurrent(secret, authority, now)) {
            return ReconcileResult.after(CHECK_INTERVAL);
        }
        TlsIdentity issued =
                issuer(now, VALIDITY)
                        .issue(
                                authority,
                                secret.uid(),
                                Optional.of("*." + GatewayPeers.domainOf(secret.uid())));
        LOG.info("event=gateway-certificate-issued member={}", name);
        Document renewed =
                new SecretData(holding(secret, issued))
                        .with(
                                Map.of(
                                        OWNER_KEY,
                                        owner.get(),
                                        "ca.crt",
                                        Pem.encode(authority.leaf())));
        return write(Write.createOrUpdate(secretOf(name), renewed, stored));
    }

    private static boolean isCurrent(Document secret, TlsIdentity authority, Instant now) {
        try {
            X509Certificate own = parse(secret).leaf();
            return new SecretData(secret)
                            .value("ca.crt")
                            .equals(Optional.of(Pem.encode(authority.leaf())))
                    && own.getSubjectX500Principal().getName().equals("CN=" + secret.uid())
                    && now.isAfter(own.getNotBefore().toInstant())
                    && now.plus(RESERVE).isBefore(own.getNotAfter().toInstant());
        } catch (PemException _) {
            return false; // The Secret is new, or was edited.
        }
    }

    private static TlsIdentity parse(Document secret) {
        var data = new SecretData(secret);
        return TlsIdentity.parse(
                "the Secret " + secret.name(),
                data.value("tls.crt").orElse(""),
                data.value("tls.key").orElse(""));
    }

    private static Document holding(Document secret, TlsIdentity identity) {
        return new SecretData(secret)
                .with(
                        Map.of(
                                "tls.crt",
                                Pem.encode(identity.leaf()),
                                "tls.key",
                                Pem.encode(identity.key())));
    }

    private static Document newSecret(ResourceKey key, Instant now) {
        return SystemObjects.create("v1", "Secret", key, now);
    }

    private static CertificateIssuer issuer(Instant now, Duration validity) {
        return new CertificateIssuer(now.minus(CLOCK_SKEW), now.plus(validity));
    }

    private static ReconcileResult write(Write write) {
        return ReconcileResult.write(List.of(write));
    }
}
