package dev.portolan.control.peer;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The translation of the JDK's TLS handshake errors into messages that name the cause and the remedy.
 */
final class TlsFailure {
    private TlsFailure() {}

    static String inWords(Throwable error, NodeCredentials own) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            switch (cause) {
                case CertificateExpiredException expired -> {
                    return "the presented certificate has expired (" + expired.getMessage() + "); renew it";
                }
                case CertificateNotYetValidException early -> {
                    return "the presented certificate is not valid yet (" + early.getMessage() + "); check the nodes' clocks";
                }
                case CertPathBuilderException unknown -> {
                    return "the presented certificate is signed by an unknown authority; this node trusts " + authorities(own) + ", and all control nodes must share a certificate authority";
                }
                default -> {}
            }
        }
        return fromMessage(String.valueOf(error.getMessage()), own);
    }

    private static String fromMessage(String message, NodeCredentials own) {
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
                    + PeerIdentity.of(own.own()).map(PeerIdentity::toString).orElse("no node")
                    + ", valid until "
                    + own.own().getNotAfter().toInstant()
                    + ", issued by "
                    + own.own().getIssuerX500Principal();
        }
        return message;
    }

    private static String authorities(NodeCredentials own) {
        return own.authorities().stream()
                .flatMap(authority -> Stream.of(authority.getSubjectX500Principal().getName()))
                .collect(Collectors.joining(", "));
    }
}
