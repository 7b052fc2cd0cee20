package dev.portolan.control.raft.peer;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The translation of the JDK's TLS handshake errors into messages that name the cause and the
 * remedy.
 */
final class TlsErrorMessages {
    private TlsErrorMessages() {}

    static String describe(Throwable error, NodeCredentials credentials) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case CertificateExpiredException expired -> {
                    return "the presented certificate has expired ("
                            + expired.getMessage()
                            + "); renew it";
                }
                case CertificateNotYetValidException notYetValid -> {
                    return "the presented certificate is not valid yet ("
                            + notYetValid.getMessage()
                            + "); check the nodes' clocks";
                }
                case CertPathBuilderException untrusted -> {
                    return "the presented certificate is signed by an unknown authority; this node"
                            + " trusts "
                            + authorities(credentials)
                            + ", and all control nodes must share a certificate authority";
                }
                default -> {}
            }
        }
        return fromMessage(String.valueOf(error.getMessage()), credentials);
    }

    private static String fromMessage(String message, NodeCredentials credentials) {
        if (message.contains("Empty client certificate chain")) {
            return "the peer presented no certificate; control nodes require mutual TLS";
        }
        if (message.contains("Unsupported or unrecognized SSL message")
                || message.contains("plaintext connection")) {
            return "the peer does not speak TLS; control nodes require mutual TLS 1.3";
        }
        if (message.startsWith("Received fatal alert: ") || message.startsWith("(")) {
            return "the other side refused this node's certificate ("
                    + message
                    + "); it is for "
                    + PeerIdentity.of(credentials.leafCertificate())
                            .map(PeerIdentity::toString)
                            .orElse("no node")
                    + ", valid until "
                    + credentials.leafCertificate().getNotAfter().toInstant()
                    + ", issued by "
                    + credentials.leafCertificate().getIssuerX500Principal();
        }
        return message;
    }

    private static String authorities(NodeCredentials credentials) {
        return credentials.authorities().stream()
                .flatMap(authority -> Stream.of(authority.getSubjectX500Principal().getName()))
                .collect(Collectors.joining(", "));
    }
}
