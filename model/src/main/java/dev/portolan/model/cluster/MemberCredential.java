package dev.portolan.model.cluster;

import com.google.common.collect.Comparators;

import dev.portolan.model.net.Authority;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A token or certificate that a member's connections depend on ({@code
 * MemberCluster.status.credentials}).
 *
 * @param warnAfter the time from which it should have been replaced
 * @param generation that of the {@link Authority}, if Portolan has issued it
 */
public record MemberCredential(
        String name, Instant expires, Instant warnAfter, Optional<Integer> generation) {
    /** The name of the certificate with which an agent in pull mode opens tunnels. */
    public static final String AGENT = "agent";

    public static final Duration WARNING_TIME = Duration.ofDays(14);

    /** Warns two weeks ahead, or in the last third of a short life. */
    public static MemberCredential of(String name, Instant start, Instant expires) {
        Duration third = Duration.ofSeconds(Duration.between(start, expires).toSeconds() / 3);
        return new MemberCredential(
                name,
                expires,
                expires.minus(Comparators.min(third, WARNING_TIME)),
                Optional.empty());
    }

    public static MemberCredential of(String name, X509Certificate certificate) {
        return of(
                name,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /** Describes a certificate from one of Portolan's authorities. */
    public static MemberCredential issued(String name, X509Certificate certificate) {
        MemberCredential dates = of(name, certificate);
        int generation = Authority.generationOf(certificate.getIssuerX500Principal());
        return new MemberCredential(name, dates.expires, dates.warnAfter, Optional.of(generation));
    }
}
