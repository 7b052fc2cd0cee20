package dev.portolan.api.security;

import dev.portolan.model.net.TlsIdentity;

/**
 * A certificate and its private key, as PEM text. {@link CertificateAuthority} issues PKCS#8 keys:
 * RSA for clients, which all common libraries read, and P-256 for servers.
 *
 * @param certificatePem the leaf certificate, followed by any intermediates
 * @param privateKeyPem the private key, which must be kept secret
 */
public record IssuedCertificate(String certificatePem, String privateKeyPem) {

    /** Parses both texts; see {@link TlsIdentity#parse}. */
    public TlsIdentity parse(String where) {
        return TlsIdentity.parse(where, certificatePem, privateKeyPem);
    }

    /** Omits the private key, so that it cannot reach a log. */
    @Override
    public String toString() {
        return "IssuedCertificate[" + certificatePem.length() + " characters of PEM, key hidden]";
    }
}
