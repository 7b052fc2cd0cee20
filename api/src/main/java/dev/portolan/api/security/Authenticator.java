package dev.portolan.api.security;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Authenticates a request by its bearer token or its TLS-verified client certificate. A token takes precedence. As in Kubernetes, a certificate's common name is the user and its organizations are the groups.
 */
public final class Authenticator {
    /**
 * The prefix of the URI subject alternative names of control nodes and agents.
 */
    private static final String NODE = "portolan://";

    private final BearerTokens tokens;
    private final Optional<OidcTokens> oidc;

    public Authenticator(BearerTokens tokens) {
        this(tokens, Optional.empty());
    }

    public Authenticator(BearerTokens tokens, Optional<OidcTokens> oidc) {
        this.tokens = tokens;
        this.oidc = oidc;
    }

    /**
     * Returns a handler that holds back a request whose ID token names an unknown key until the
     * issuer's keys have been fetched again. {@link #authenticate} therefore never waits.
     */
    public Handler<HttpServerRequest> afterKeyFetch(Vertx vertx, Handler<HttpServerRequest> next) {
        if (oidc.isEmpty()) {
            return next;
        }
        return request -> {
            Context context = vertx.getOrCreateContext();
            Runnable resume =
                    () ->
                            context.runOnContext(_ -> {
                                request.resume();
                                if (!request.response().closed()) {
                                    next.handle(request);
                                }
                            });
            Optional<String> token =
                    Optional.ofNullable(request.getHeader("authorization"))
                            .flatMap(Authenticator::bearerToken);
            if (token.isPresent() && oidc.get().fetchKeyFor(token.get(), resume)) {
                request.pause();
            } else {
                next.handle(request);
            }
        };
    }

    /**
 * Authenticates a request without blocking.
 * @param authorization the value of the Authorization header
 * @param peer supplies the verified client certificate chain, leaf first, or an empty list; called only if the header is absent
 */
    public Authentication authenticate(
            Optional<String> authorization, Supplier<List<X509Certificate>> peer) {
        if (authorization.isPresent()) {
            return byToken(authorization.get());
        }
        List<X509Certificate> chain = peer.get();
        return chain.isEmpty() ? new Authentication.Anonymous() : byCertificate(chain.getFirst());
    }

    private Authentication byToken(String authorization) {
        Optional<String> token = bearerToken(authorization);
        if (token.isEmpty()) {
            return new Authentication.Refused("the Authorization header must be \"Bearer TOKEN\"");
        }
        return tokens.find(token.get())
                .<Authentication>map(
                        identity -> new Authentication.Authenticated(identity.authenticated()))
                .or(() -> oidc.flatMap(issuer -> issuer.authenticate(token.get())))
                .orElseGet(() -> new Authentication.Refused("the bearer token is not known"));
    }

    private static Optional<String> bearerToken(String authorization) {
        String[] words = authorization.trim().split("\\s+", 2);
        return words.length == 2 && words[0].equalsIgnoreCase("Bearer")
                ? Optional.of(words[1])
                : Optional.empty();
    }

    private static Authentication byCertificate(X509Certificate certificate) {
        if (isOfNode(certificate)) {
            return new Authentication.Refused(
                    "the client certificate is a control node's or an agent's, not a user's");
        }
        X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        List<String> names = values(subject, BCStyle.CN);
        if (names.isEmpty()) {
            return new Authentication.Refused("the client certificate has no common name");
        }
        return new Authentication.Authenticated(
                new Identity(names.getFirst(), values(subject, BCStyle.O)).authenticated());
    }

    /**
 * Returns true for certificates from {@link CertificateAuthority#issueNode} or {@link CertificateAuthority#issueAgent}.
 */
    private static boolean isOfNode(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(name ->
                                    name.getFirst().equals(GeneralName.uniformResourceIdentifier)
                                            && name.getLast() instanceof String uri
                                            && uri.startsWith(NODE));
        } catch (CertificateParsingException e) {
            // Fail closed: a certificate with unreadable names is not accepted as a user's.
            return true;
        }
    }

    private static List<String> values(X500Name subject, ASN1ObjectIdentifier attribute) {
        return Stream.of(subject.getRDNs(attribute))
                .map(RDN::getFirst)
                .map(pair -> plainText(pair.getValue()))
                .toList();
    }

    /**
 * Returns the raw attribute value, without distinguished name escaping.
 */
    private static String plainText(ASN1Encodable value) {
        return value instanceof ASN1String text ? text.getString() : value.toString();
    }
}
