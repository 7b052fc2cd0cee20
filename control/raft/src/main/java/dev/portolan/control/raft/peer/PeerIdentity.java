package dev.portolan.control.raft.peer;

import dev.portolan.model.control.NodeName;

import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A control node's identity. Its certificate carries it as exactly one URI subject alternative name
 * of the form {@code portolan://CLUSTER/NODE} (RFC 5280 section 4.2.1.6).
 *
 * @param cluster the control cluster's name
 */
public record PeerIdentity(String cluster, NodeName node) {
    private static final int SAN_TYPE_URI = 6;
    private static final Pattern CLUSTER_NAME =
            Pattern.compile("[a-z0-9]([-a-z0-9.]{0,61}[a-z0-9])?");
    private static final Pattern URI_PATTERN = Pattern.compile("portolan://([^/]+)/([^/]+)");

    public PeerIdentity {
        if (!CLUSTER_NAME.matcher(cluster).matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + cluster
                            + "\" is not a control cluster's name: use lower-case letters, digits,"
                            + " '-' and '.', at most 63");
        }
    }

    /** Returns the subject alternative name that this node's certificate must have. */
    public URI uri() {
        return URI.create("portolan://" + cluster + "/" + node);
    }

    /** Returns the identity in a certificate, or empty if it has none or more than one. */
    static Optional<PeerIdentity> of(X509Certificate certificate) {
        List<PeerIdentity> identities =
                alternativeNames(certificate).stream()
                        .filter(name ->
                                name.getFirst() instanceof Integer type && type == SAN_TYPE_URI)
                        .flatMap(name -> parse(String.valueOf(name.get(1))).stream())
                        .toList();
        return identities.size() == 1 ? Optional.of(identities.getFirst()) : Optional.empty();
    }

    private static Optional<PeerIdentity> parse(String uri) {
        Matcher matcher = URI_PATTERN.matcher(uri);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new PeerIdentity(matcher.group(1), new NodeName(matcher.group(2))));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Collection<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? List.of() : names;
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return uri().toString();
    }
}
