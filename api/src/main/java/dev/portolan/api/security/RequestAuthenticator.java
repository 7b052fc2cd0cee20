package dev.portolan.api.security;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;

import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Authenticates a request by its bearer token or its TLS-verified client certificate. A token takes
 * precedence. As in Kubernetes, a certificate's common name is the user and its organizations are
 * the groups.
 */
public final class RequestAuthenticator {
    /** The prefix of the URI subject alternative names of control nodes and agents. */
    private static final String INTERNAL_URI_PREFIX = "portolan://";

    /** The attribute of a subject that Kubernetes reads as the user's UID. */
    private static final ASN1ObjectIdentifier UID = new ASN1ObjectIdentifier("1.3.6.1.4.1.57683.2");

    private final BearerTokens tokens;
    private final Optional<OidcTokenVerifier> oidc;
    private final Optional<ServiceAccountTokens> serviceAccounts;
    private final CertificateCheck certificates;

    public RequestAuthenticator(BearerTokens tokens) {
        this(tokens, Optional.empty(), Optional.empty(), CertificateCheck.NONE);
    }

    public RequestAuthenticator(
            BearerTokens tokens,
            Optional<OidcTokenVerifier> oidc,
            Optional<ServiceAccountTokens> serviceAccounts,
            CertificateCheck certificates) {
        this.certificates = certificates;
        this.serviceAccounts = serviceAccounts;
        this.tokens = tokens;
        this.oidc = oidc;
    }

    /**
     * Returns a handler that holds back a request whose ID token names an unknown key until the
     * issuer's keys have been fetched again, and one whose ServiceAccount token is newer than the
     * store until this node has caught up. {@link #authenticate} therefore never waits.
     *
     * @param clientOf names the sender of a request, so that senders share the places for waiting
     */
    public Handler<HttpServerRequest> withTokenRefresh(
            Vertx vertx,
            Function<HttpServerRequest, String> clientOf,
            Handler<HttpServerRequest> next) {
        if (oidc.isEmpty() && serviceAccounts.isEmpty()) {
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
                            .flatMap(RequestAuthenticator::bearerToken);
            if (token.isPresent() && startsRefresh(token.get(), clientOf.apply(request), resume)) {
                request.pause();
            } else {
                next.handle(request);
            }
        };
    }

    private boolean startsRefresh(String token, String client, Runnable resume) {
        return (serviceAccounts.isPresent() && serviceAccounts.get().catchUpIfBehind(token, resume))
                || (oidc.isPresent() && oidc.get().refreshKeysIfUnknown(token, client, resume));
    }

    /** Returns the issuer of ServiceAccount tokens, if the server has one. */
    public Optional<ServiceAccountTokens> serviceAccounts() {
        return serviceAccounts;
    }

    /**
     * Authenticates a request without blocking.
     *
     * @param authorization the value of the Authorization header
     * @param peerCertificates supplies the verified client certificate chain, leaf first, or an
     *     empty list; called only if the header is absent
     */
    public AuthenticationResult authenticate(
            Optional<String> authorization, Supplier<List<X509Certificate>> peerCertificates) {
        if (authorization.isPresent()) {
            return authenticateToken(authorization.get());
        }
        List<X509Certificate> chain = peerCertificates.get();
        if (chain.isEmpty()) {
            return new AuthenticationResult.Anonymous();
        }
        AuthenticationResult result = authenticateCertificate(chain.getFirst());
        return certificates
                .refusal(chain, userOf(result))
                .<AuthenticationResult>map(AuthenticationResult.Rejected::new)
                .orElse(result);
    }

    /**
     * Returns a supplier of the current reason to refuse a user's, node's or agent's certificate.
     */
    public Supplier<Optional<String>> refusalOf(List<X509Certificate> chain) {
        Optional<String> user = userOf(authenticateCertificate(chain.getFirst()));
        return () -> certificates.refusal(chain, user);
    }

    private static Optional<String> userOf(AuthenticationResult result) {
        return result instanceof AuthenticationResult.Authenticated authenticated
                ? Optional.of(authenticated.identity().user())
                : Optional.empty();
    }

    private AuthenticationResult authenticateToken(String authorization) {
        Optional<String> token = bearerToken(authorization);
        if (token.isEmpty()) {
            return new AuthenticationResult.Rejected(
                    "the Authorization header must be \"Bearer TOKEN\"");
        }
        return tokens.find(token.get())
                .map(UserIdentity::withAuthenticatedGroup)
                .or(() -> serviceAccountOf(token.get()))
                .<AuthenticationResult>map(AuthenticationResult.Authenticated::new)
                .or(() -> oidc.flatMap(issuer -> issuer.authenticate(token.get())))
                .orElseGet(
                        () -> new AuthenticationResult.Rejected("the bearer token is not known"));
    }

    private Optional<UserIdentity> serviceAccountOf(String token) {
        return serviceAccounts
                .flatMap(issuer -> issuer.verify(token, List.of(ServiceAccountTokens.API_AUDIENCE)))
                .map(ServiceAccountTokens.Verified::identity);
    }

    private static Optional<String> bearerToken(String authorization) {
        String[] parts = authorization.trim().split(" ", 2);
        return parts.length == 2 && parts[0].equalsIgnoreCase("Bearer")
                ? Optional.of(parts[1].trim())
                : Optional.empty();
    }

    private static AuthenticationResult authenticateCertificate(X509Certificate certificate) {
        if (isNodeOrAgentCertificate(certificate)) {
            return new AuthenticationResult.Rejected(
                    "the client certificate is a control node's or an agent's, not a user's");
        }
        X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        List<String> names = attributeValues(subject, BCStyle.CN);
        if (names.isEmpty()) {
            return new AuthenticationResult.Rejected("the client certificate has no common name");
        }
        List<String> uids = attributeValues(subject, UID);
        if (uids.size() > 1 || uids.contains("")) {
            return new AuthenticationResult.Rejected(
                    "the client certificate has an empty UID, or several");
        }
        List<String> groups = attributeValues(subject, BCStyle.O);
        return new AuthenticationResult.Authenticated(
                new UserIdentity(names.getFirst(), groups, String.join("", uids), Map.of())
                        .withAuthenticatedGroup()
                        .withDetail("credential-id", "X509SHA256=" + fingerprint(certificate)));
    }

    private static HashCode fingerprint(X509Certificate certificate) {
        try {
            return Hashing.sha256().hashBytes(certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot encode a verified certificate", e);
        }
    }

    /**
     * Returns true for certificates from {@link CertificateAuthority#issueNode} or {@link
     * CertificateAuthority#issueAgent}.
     */
    private static boolean isNodeOrAgentCertificate(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(name ->
                                    name.getFirst().equals(GeneralName.uniformResourceIdentifier)
                                            && name.getLast() instanceof String uri
                                            && uri.startsWith(INTERNAL_URI_PREFIX));
        } catch (CertificateParsingException e) {
            // Fail closed: a certificate with unreadable names is not accepted as a user's.
            return true;
        }
    }

    private static List<String> attributeValues(X500Name subject, ASN1ObjectIdentifier attribute) {
        return Stream.of(subject.getRDNs(attribute))
                .flatMap(rdn -> Stream.of(rdn.getTypesAndValues()))
                .filter(pair -> pair.getType().equals(attribute))
                .map(pair -> plainText(pair.getValue()))
                .toList();
    }

    /** Returns the raw attribute value, without distinguished name escaping. */
    private static String plainText(ASN1Encodable value) {
        return value instanceof ASN1String text ? text.getString() : value.toString();
    }
}
