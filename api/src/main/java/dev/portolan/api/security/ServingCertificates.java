package dev.portolan.api.security;

import dev.portolan.model.net.TlsIdentity;

import java.util.List;
import java.util.Optional;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;

/**
 * Selects a listener's server certificate for each handshake. A client whose SNI name matches the
 * externally managed certificate gets that one, as with kube-apiserver's {@code
 * --tls-sni-cert-key}. Other clients get a self-issued certificate. The first handshake after two
 * thirds of its lifetime renews it, which takes a few milliseconds. Thread-safe.
 */
public final class ServingCertificates {
    private final CertificateAuthority authority;
    private final List<String> names;
    private final Optional<CertificateFiles> files;

    // guarded by this
    private TlsIdentity selfIssued;

    /**
     * @param names the host names and addresses of the self-issued certificate
     */
    public ServingCertificates(
            CertificateAuthority authority, List<String> names, Optional<CertificateFiles> files) {
        this.authority = authority;
        this.names = List.copyOf(names);
        this.files = files;
        this.selfIssued = issue();
    }

    /** Returns the certificate for a handshake in progress. Reads no file. */
    public TlsIdentity choose(SSLEngine engine) {
        return files.flatMap(external -> requestedHost(engine).flatMap(external::forHost))
                .orElseGet(this::selfIssued);
    }

    private static Optional<String> requestedHost(SSLEngine engine) {
        return ((ExtendedSSLSession) engine.getHandshakeSession())
                .getRequestedServerNames().stream()
                        .filter(SNIHostName.class::isInstance)
                        .map(name -> ((SNIHostName) name).getAsciiName())
                        .findFirst();
    }

    private synchronized TlsIdentity selfIssued() {
        if (authority.isDueForRenewal(selfIssued.leaf())) {
            selfIssued = issue();
        }
        return selfIssued;
    }

    private TlsIdentity issue() {
        return authority.issueServer(names).parse("the self-issued certificate");
    }
}
