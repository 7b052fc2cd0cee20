package dev.portolan.members.credentials;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The authorities with whose certificates members authenticate each other. Each authority, and each
 * member's certificate, is a Secret of the control cluster.
 */
public enum MemberAuthority {
    /**
     * The certificates last as long as the authority, because an expired one would stop lease
     * renewals, and with them the applications. They are revoked by their {@link #issueTime}.
     */
    VOLUMES("volume", "portolan-volumes"),

    /** The UID of a certificate's Secret is the gateway's identity, so deleting it revokes. */
    GATEWAYS("gateway", "portolan-gateway");

    /** The key in a volume certificate's Secret with the {@link #issueTime} that it must have. */
    public static final String ISSUED_KEY = "issued";

    /** The annotation of a Secret in a member with the serial number of its certificate. */
    public static final String SERIAL = "portolan.dev/certificate-serial";

    /** Volume certificates are backdated by this amount, for members whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    /** The issue time of a volume certificate whose member has never had one revoked. */
    static final Instant FIRST_ISSUE_TIME = Instant.EPOCH.plus(CLOCK_SKEW);

    private final String prefix;
    private final String nameInMember;

    MemberAuthority(String prefix, String nameInMember) {
        this.prefix = prefix;
        this.nameInMember = nameInMember;
    }

    /** Returns the key of the authority's Secret. */
    public ResourceKey key() {
        return secret(prefix + "-authority");
    }

    /** Returns the key of the Secret with a member's certificate. */
    public ResourceKey secretOf(ClusterName member) {
        return secret(prefix + "-certificate-" + member);
    }

    /** Returns the key of the Secret that carries the certificate into the member. */
    public ResourceKey keyInMember() {
        return secret(nameInMember);
    }

    private static ResourceKey secret(String name) {
        return new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, name);
    }

    /** Reverses {@link #secretOf}. */
    public Optional<ClusterName> memberOf(ResourceKey key) {
        String start = prefix + "-certificate-";
        return key.name().startsWith(start)
                ? ClusterName.tryParse(key.name().substring(start.length()))
                        .filter(member -> secretOf(member).equals(key))
                : Optional.empty();
    }

    /** Returns true if a member needs a certificate. */
    public boolean isUsedBy(MemberCluster member) {
        return switch (this) {
            case VOLUMES -> !member.spec().volumeGateImage().isEmpty();
            case GATEWAYS -> member.spec().managedGateway().isPresent();
        };
    }

    /** Returns the members that have not received a certificate of this generation. */
    public List<ClusterName> lacking(int generation, Collection<MemberCluster> members) {
        return members.stream()
                .filter(this::isUsedBy)
                .filter(member ->
                        !member.credential(toString())
                                .flatMap(MemberCredential::generation)
                                .equals(Optional.of(generation)))
                .map(MemberCluster::name)
                .toList();
    }

    /**
     * Reads an authority's Secret.
     *
     * @throws dev.portolan.model.net.PemException if it is damaged
     */
    public static Authority read(Document secret) {
        var data = new SecretData(secret);
        return secret.decodeCached(
                Authority.class,
                _ ->
                        Authority.parse(
                                data.describe(),
                                data.value("tls.crt").orElse(""),
                                data.value("tls.key").orElse("")));
    }

    /** Returns a Secret with the authority in it. */
    public static Document write(Document secret, Authority authority) {
        return new SecretData(secret)
                .with(
                        Map.of(
                                "tls.crt",
                                authority.certificatesPem(),
                                "tls.key",
                                authority.keysPem()));
    }

    /** Returns the certificate in a member's Secret; empty if that is new or damaged. */
    public static Optional<X509Certificate> certificateIn(Document secret) {
        try {
            return new SecretData(secret)
                    .value("tls.crt")
                    .map(pem -> Pem.parseCertificates("tls.crt", pem).getFirst());
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** Returns the profile of the certificate that all volume agents of a member share. */
    public static Authority.Profile volumeProfile(
            ClusterName member, Instant issueTime, Authority authority) {
        return Authority.Profile.ofPeer(
                member.value(), Optional.empty(), issueTime.minus(CLOCK_SKEW), authority.expiry());
    }

    /** Returns the time that {@link #volumeProfile} was given, to the second. */
    public static Instant issueTime(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant().plus(CLOCK_SKEW);
    }

    /** Returns the name in commands and in a member's status. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
