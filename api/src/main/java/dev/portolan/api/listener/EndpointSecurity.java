package dev.portolan.api.listener;

import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateCheck;
import dev.portolan.api.security.CertificateFiles;
import dev.portolan.api.security.OidcTokenVerifier;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.ServiceAccountTokens;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Optional;

/**
 * The authentication and audit settings of a server port.
 *
 * @param certificate an externally managed server certificate, served to clients that request one
 *     of its names through SNI
 */
@RecordBuilder
public record EndpointSecurity(
        BearerTokens tokens,
        Optional<OidcTokenVerifier> oidc,
        Optional<ServiceAccountTokens> serviceAccounts,
        Optional<CertificateFiles> certificate,
        AuditLog audit,
        CertificateCheck clientCertificates)
        implements EndpointSecurityBuilder.With {
    /** Creates settings that leave client certificates to the TLS handshake. */
    public EndpointSecurity(
            BearerTokens tokens,
            Optional<OidcTokenVerifier> oidc,
            Optional<ServiceAccountTokens> serviceAccounts,
            Optional<CertificateFiles> certificate,
            AuditLog audit) {
        this(tokens, oidc, serviceAccounts, certificate, audit, CertificateCheck.NONE);
    }

    /** Returns settings with static tokens, but no OIDC, external certificate or audit log. */
    public static EndpointSecurity of(BearerTokens tokens) {
        return new EndpointSecurity(
                tokens, Optional.empty(), Optional.empty(), Optional.empty(), AuditLog.DISABLED);
    }

    public EndpointSecurity withServiceAccounts(ServiceAccountTokens issuer) {
        return withServiceAccounts(Optional.of(issuer));
    }

    public RequestAuthenticator authenticator() {
        return new RequestAuthenticator(tokens, oidc, serviceAccounts, clientCertificates);
    }
}
