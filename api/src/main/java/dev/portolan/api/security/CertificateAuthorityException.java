package dev.portolan.api.security;

/**
 * Thrown when a certificate, key or kubeconfig cannot be read, created or written. The message
 * names the file, if there is one.
 */
public final class CertificateAuthorityException extends RuntimeException {
    public CertificateAuthorityException(String message) {
        super(message);
    }

    public CertificateAuthorityException(String message, Throwable cause) {
        super(message, cause);
    }
}
