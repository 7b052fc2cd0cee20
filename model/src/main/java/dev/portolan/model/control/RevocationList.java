package dev.portolan.model.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The revoked certificates of nodes, agents and users, which the ConfigMap {@link #KEY} holds. Each
 * of its keys selects certificates, and each value is a time, a space and a description.
 *
 * @param entries the revocations by {@link Subject#id}
 */
public record RevocationList(Map<String, Revocation> entries) {
    public static final ResourceKey KEY =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, "revoked-certificates");

    /** The separate list for volume agents, which have their own authority. */
    public static final ResourceKey VOLUME_AGENTS_KEY =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, "volume-revocations");

    private static final Pattern ID = Pattern.compile("node\\..+|(key|user)\\.[0-9a-f]{64}");

    /** The names that a node presents to its peers, and to the leader's tunnel relay. */
    private static final Pattern NODE_URI =
            Pattern.compile("portolan://(?:control/tunnels/relay|[^/]+)/([^/]+)");

    public RevocationList {
        entries = ImmutableCopy.of(entries);
    }

    /**
     * A set of certificates that are revoked together.
     *
     * @param id the key in the ConfigMap
     */
    public record Subject(String id, String description) {
        /** Selects all certificates of a node, even future ones, because a node issues its own. */
        public static Subject node(String name) {
            return new Subject("node." + name, "node " + name);
        }

        /**
         * Selects the certificates of a user that had become valid by the time of the revocation.
         */
        public static Subject user(String name) {
            return new Subject("user." + Hashing.sha256().hashString(name, UTF_8), "user " + name);
        }

        /** Selects all certificates for a public key, given as a SubjectPublicKeyInfo in DER. */
        public static Subject key(byte[] publicKey, String owner) {
            return new Subject(
                    "key." + Hashing.sha256().hashBytes(publicKey), "the key of " + owner);
        }
    }

    /** One entry of the list. */
    public record Revocation(Instant time, String description) {
        /** Returns the value in the ConfigMap. */
        public String format() {
            return time + " " + description;
        }
    }

    /**
     * Reads the ConfigMap.
     *
     * @throws DocumentException naming a malformed entry; admission keeps those out of the store
     */
    public static RevocationList read(Document configMap) {
        Map<String, Revocation> entries = new HashMap<>();
        configMap.textMap("data").forEach((id, value) -> entries.put(id, parse(id, value)));
        return new RevocationList(entries);
    }

    private static Revocation parse(String id, String value) {
        String field = "data[" + id + "]";
        if (!ID.matcher(id).matches()) {
            throw new DocumentException(
                    field, "must be node.NAME, key.SHA256 or user.SHA256; use `portolan revoke`");
        }
        String[] parts = value.split(" ", 2);
        try {
            return new Revocation(Instant.parse(parts[0]), parts.length == 2 ? parts[1] : id);
        } catch (DateTimeParseException e) {
            throw new DocumentException(
                    field, "must begin with a time such as 2026-01-31T12:00:00Z");
        }
    }

    /** Returns the list that a ConfigMap holds, which is parsed once for each version. */
    public static RevocationList of(Optional<Document> configMap) {
        return configMap
                .map(stored -> stored.decodeCached(RevocationList.class, RevocationList::read))
                .orElseGet(() -> new RevocationList(Map.of()));
    }

    /** Returns true if this list revokes a public key that the other does not. */
    public boolean hasKeysBeyond(RevocationList other) {
        return entries.keySet().stream()
                .anyMatch(id -> id.startsWith("key.") && !other.entries.containsKey(id));
    }

    public Optional<Revocation> find(Subject subject) {
        return Optional.ofNullable(entries.get(subject.id()));
    }

    /**
     * Returns the reason why a certificate that TLS has verified is no longer valid, if any.
     *
     * @param user the user whom it authenticates; empty for a node or an agent
     */
    public Optional<String> refusal(
            X509Certificate certificate, Optional<String> user, Instant now) {
        Instant expiry = certificate.getNotAfter().toInstant();
        if (now.isAfter(expiry)) {
            return Optional.of("the certificate expired at " + expiry);
        }
        if (entries.isEmpty()) {
            return Optional.empty();
        }
        try {
            return revocationOf(certificate, user)
                    .map(found -> found.description() + " was revoked at " + found.time());
        } catch (CertificateParsingException e) {
            return Optional.of("the names in the certificate are unreadable");
        }
    }

    private Optional<Revocation> revocationOf(X509Certificate certificate, Optional<String> user)
            throws CertificateParsingException {
        Optional<Revocation> found = find(Subject.key(certificate.getPublicKey().getEncoded(), ""));
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        for (List<?> name : names == null ? List.<List<?>>of() : names) {
            Matcher node = NODE_URI.matcher(String.valueOf(name.get(1)));
            if (found.isEmpty() && node.matches()) {
                found = find(Subject.node(node.group(1)));
            }
        }
        Instant validFrom = certificate.getNotBefore().toInstant();
        return found.or(() ->
                user.flatMap(name -> find(Subject.user(name)))
                        .filter(revocation -> !validFrom.isAfter(revocation.time())));
    }
}
