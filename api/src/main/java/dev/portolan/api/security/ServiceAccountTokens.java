package dev.portolan.api.security;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;

import dev.portolan.model.control.NodeCertificates;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.security.interfaces.ECPrivateKey;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Issues and verifies the tokens of the control cluster's ServiceAccounts: JWTs with the claims
 * that Kubernetes uses. A token is not stored. It is valid until it expires, or until its
 * ServiceAccount or bound object is deleted. Thread-safe.
 *
 * <p>The signing key is derived from the certificate authority's key, which every control node has,
 * so tokens survive restarts and need no key distribution. They end with the overlap of a rotation.
 */
public final class ServiceAccountTokens {
    /** The issuer, and the audience of tokens for this API. */
    public static final String API_AUDIENCE = "https://portolan.dev/api";

    /** The kinds that a token can be bound to. */
    public static final Map<String, ResourceType> BINDABLE_KINDS =
            Map.of("Secret", ResourceType.SECRETS, "Pod", ResourceType.PODS);

    private static final Logger LOG = LoggerFactory.getLogger(ServiceAccountTokens.class);
    private static final JWSHeader HEADER = new JWSHeader(JWSAlgorithm.HS256);
    private static final String TOKEN_PREFIX = HEADER.toBase64URL() + ".";
    private static final long MAX_CACHED_BYTES = 4 << 20;
    private static final String OBJECTS_CLAIM = "kubernetes.io";

    /** The claim with the revision at which the token's objects are known to exist. */
    private static final String REVISION_CLAIM = "portolan.dev/revision";

    private final CertificateAuthority authority;
    private final ResourceStore store;
    private final InstantSource clock;
    private final Duration maxLifetime;

    /**
     * The claims of tokens with a valid signature, by the token's SHA-256. A client sends one token
     * with many requests.
     */
    private final Cache<HashCode, Signed> signed =
            CacheBuilder.newBuilder()
                    .maximumWeight(MAX_CACHED_BYTES)
                    .weigher((HashCode _, Signed token) -> (int) token.claims().treeBytes())
                    .build();

    private record Signed(Document claims, TlsIdentity signer) {}

    /** A valid token. */
    public record Verified(UserIdentity identity, List<String> audiences) {}

    public ServiceAccountTokens(
            CertificateAuthority authority,
            ResourceStore store,
            InstantSource clock,
            Duration maxLifetime) {
        this.authority = authority;
        this.store = store;
        this.clock = clock;
        this.maxLifetime = maxLifetime;
    }

    /** Returns the age from which a token is refused, whatever its expiry. */
    public Duration maxLifetime() {
        return maxLifetime;
    }

    /**
     * Issues a token for a ServiceAccount, which may also be bound to an object in its namespace.
     */
    public String issue(
            StoredObject account,
            Optional<StoredObject> boundTo,
            List<String> audiences,
            Instant expiry) {
        Namespace namespace = account.key().namespace();
        ObjectNode claims =
                Json.mapper()
                        .createObjectNode()
                        .put("iss", API_AUDIENCE)
                        .put(
                                "sub",
                                UserIdentity.serviceAccount(namespace, account.key().name()).user())
                        .put("iat", clock.instant().getEpochSecond())
                        .put("exp", expiry.getEpochSecond())
                        .put("jti", UUID.randomUUID().toString())
                        .put(REVISION_CLAIM, store.revision().value());
        claims.set("aud", Json.array(audiences));
        ObjectNode objects = claims.putObject(OBJECTS_CLAIM).put("namespace", namespace.name());
        Stream.concat(Stream.of(account), boundTo.stream())
                .forEach(object ->
                        objects.putObject(claimOf(object.key().type()))
                                .put("name", object.key().name())
                                .put("uid", object.content().uid()));
        var token = new JWSObject(HEADER, new Payload(claims.toString()));
        try {
            token.sign(new MACSigner(keyOf(signer())));
        } catch (JOSEException e) {
            throw new IllegalStateException("cannot sign a ServiceAccount token", e);
        }
        return token.serialize();
    }

    /** Returns the newest authority that all nodes have, so that each of them accepts the token. */
    private TlsIdentity signer() {
        List<TlsIdentity> trusted = authority.trusted();
        boolean isAhead =
                trusted.size() > 1
                        && !NodeCertificates.of(store.localContent(NodeCertificates.KEY))
                                .lacking(trusted.getFirst().leaf())
                                .isEmpty();
        return isAhead ? trusted.getLast() : trusted.getFirst();
    }

    private static byte[] keyOf(TlsIdentity authority) {
        // The encoding of an EC key has optional parts, which may differ between a new and a loaded
        // key.
        byte[] secret =
                authority.key() instanceof ECPrivateKey ec
                        ? ec.getS().toByteArray()
                        : authority.key().getEncoded();
        return Hashing.hmacSha256(secret)
                .hashString("service-account-tokens", StandardCharsets.UTF_8)
                .asBytes();
    }

    /**
     * Verifies a token against this node's copy of the store, without blocking.
     *
     * @param audiences the audiences of which the token must have at least one
     * @return empty if the token is not one of these, or no longer valid
     */
    public Optional<Verified> verify(String token, List<String> audiences) {
        return signedClaims(token).flatMap(claims -> verifyClaims(claims, audiences));
    }

    private Optional<Verified> verifyClaims(Document claims, List<String> audiences) {
        Set<String> granted =
                claims.at("aud").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
        List<String> shared = audiences.stream().filter(granted::contains).toList();
        JsonNode objects = claims.at(OBJECTS_CLAIM);
        Namespace namespace = Namespace.of(objects.path("namespace").asText());
        boolean valid =
                !shared.isEmpty()
                        && clock.instant().getEpochSecond()
                                < Math.min(
                                        claims.at("exp").asLong(),
                                        claims.at("iat").asLong() + maxLifetime.toSeconds())
                        && Stream.concat(
                                        Stream.of(ResourceType.SERVICE_ACCOUNTS),
                                        BINDABLE_KINDS.values().stream())
                                .filter(type -> objects.has(claimOf(type)))
                                .allMatch(type ->
                                        exists(type, namespace, objects.path(claimOf(type))));
        if (!valid) {
            return Optional.empty();
        }
        JsonNode account = objects.path(claimOf(ResourceType.SERVICE_ACCOUNTS));
        var named = UserIdentity.serviceAccount(namespace, account.path("name").asText());
        UserIdentity identity =
                new UserIdentity(
                                named.user(),
                                named.groups(),
                                account.path("uid").asText(),
                                Map.of())
                        .withDetail("credential-id", "JTI=" + claims.text("jti"));
        for (var field : objects.path(claimOf(ResourceType.PODS)).properties()) {
            identity = identity.withDetail("pod-" + field.getKey(), field.getValue().asText());
        }
        return Optional.of(new Verified(identity, shared));
    }

    /**
     * Starts a wait if another node issued the token from state that this node has not applied yet.
     *
     * @param resume called on another thread when the node has caught up, or has given up
     * @return true if {@code resume} will be called
     */
    boolean catchUpIfBehind(String token, Runnable resume) {
        Optional<Revision> needed =
                signedClaims(token)
                        .map(claims -> new Revision(claims.at(REVISION_CLAIM).asLong()))
                        .filter(revision -> revision.isAfter(store.revision()));
        needed.ifPresent(revision ->
                Thread.ofVirtual().name("token-catch-up").start(() -> catchUp(revision, resume)));
        return needed.isPresent();
    }

    private void catchUp(Revision revision, Runnable resume) {
        try {
            store.get(
                    ResourceKey.of(ResourceType.NAMESPACES, "default"),
                    new ReadConsistency.NotOlderThan(revision));
        } catch (StoreException e) {
            LOG.debug("event=token-newer-than-store revision={} reason={}", revision, e.reason());
        } finally {
            resume.run();
        }
    }

    /**
     * Returns the claims if the signature is valid. Nothing of a forged token is parsed but its
     * fixed header.
     */
    private Optional<Document> signedClaims(String token) {
        if (!token.startsWith(TOKEN_PREFIX)) {
            return Optional.empty();
        }
        HashCode digest = Hashing.sha256().hashString(token, StandardCharsets.UTF_8);
        List<TlsIdentity> trusted = authority.trusted();
        return Optional.ofNullable(signed.getIfPresent(digest))
                .filter(known -> trusted.contains(known.signer()))
                .or(() -> {
                    Optional<Signed> verified = verifySignature(token, trusted);
                    verified.ifPresent(valid -> signed.put(digest, valid));
                    return verified;
                })
                .map(Signed::claims);
    }

    private static Optional<Signed> verifySignature(String token, List<TlsIdentity> signers) {
        try {
            JWSObject parsed = JWSObject.parse(token);
            for (TlsIdentity signer : signers) {
                if (parsed.verify(new MACVerifier(keyOf(signer)))) {
                    return Optional.of(
                            new Signed(Document.parse(parsed.getPayload().toBytes()), signer));
                }
            }
            return Optional.empty();
        } catch (ParseException | JOSEException malformed) {
            return Optional.empty();
        }
    }

    private boolean exists(ResourceType type, Namespace namespace, JsonNode reference) {
        try {
            var key = new ResourceKey(type, namespace, reference.path("name").asText());
            return store.localContent(key)
                    .filter(object ->
                            object.uid().equals(reference.path("uid").asText())
                                    && !object.has("metadata", "deletionTimestamp"))
                    .isPresent();
        } catch (StoreException e) {
            LOG.debug("event=token-not-verifiable reason={}", e.reason());
            return false;
        }
    }

    /** Returns the singular of a type, such as {@code serviceaccount}. */
    private static String claimOf(ResourceType type) {
        return type.plural().substring(0, type.plural().length() - 1);
    }
}
