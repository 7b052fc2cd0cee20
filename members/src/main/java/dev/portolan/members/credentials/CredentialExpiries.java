package dev.portolan.members.credentials;

import com.google.common.collect.Comparators;

import dev.portolan.members.connect.MemberAccess;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The credentials in the Secret that a MemberCluster names, as far as they expire. Pure.
 *
 * @param credentials empty if the Secret is unusable, which the condition Ready reports
 */
public record CredentialExpiries(List<MemberCredential> credentials) {
    /** The end of the year 9999, after which RFC 3339 has no dates. */
    private static final long MAX_EPOCH_SECOND = 253_402_300_799L;

    public CredentialExpiries {
        credentials = List.copyOf(credentials);
    }

    /**
     * Returns the credentials for a member's status. A certificate from a {@link MemberAuthority}
     * counts once the member has it.
     *
     * @param control looks up the control cluster's objects
     * @param inMember looks up the objects that the member has received
     */
    public static List<MemberCredential> of(
            MemberCluster member,
            Function<ResourceKey, Optional<Document>> control,
            Function<ResourceKey, Optional<Document>> inMember) {
        List<MemberCredential> all = new ArrayList<>();
        member.spec()
                .credentialsRef()
                .flatMap(reference -> control.apply(reference.key()))
                .map(secret ->
                        secret.decodeCached(
                                CredentialExpiries.class, _ -> read(member.spec(), secret)))
                .ifPresent(access -> all.addAll(access.credentials));
        for (MemberAuthority authority : MemberAuthority.values()) {
            String serial =
                    inMember.apply(authority.keyInMember())
                            .map(secret ->
                                    secret.text("metadata", "annotations", MemberAuthority.SERIAL))
                            .orElse("");
            if (authority.isUsedBy(member)) {
                control.apply(authority.secretOf(member.name()))
                        .flatMap(MemberAuthority::certificateIn)
                        .filter(certificate ->
                                certificate.getSerialNumber().toString().equals(serial))
                        .map(certificate ->
                                MemberCredential.issued(authority.toString(), certificate))
                        .or(() -> member.credential(authority.toString()))
                        .ifPresent(all::add);
            }
        }
        return all;
    }

    private static CredentialExpiries read(MemberCluster.Spec spec, Document secret) {
        try {
            MemberCredentials access = MemberAccess.of(spec, secret).credentials();
            return new CredentialExpiries(
                    Stream.of(
                                    access.token().flatMap(CredentialExpiries::ofToken),
                                    access.clientCertificate()
                                            .map(client ->
                                                    MemberCredential.of(
                                                            "client-certificate",
                                                            parse(client.certificate())
                                                                    .getFirst())),
                                    access.caCertificate()
                                            .flatMap(pem ->
                                                    parse(pem).stream()
                                                            .max(
                                                                    Comparator.comparing(
                                                                            X509Certificate
                                                                                    ::getNotAfter)))
                                            .map(latest ->
                                                    MemberCredential.of("api-authority", latest)),
                                    new SecretData(secret)
                                            .value(JoinToken.AGENT_CERTIFICATE_KEY)
                                            .map(pem ->
                                                    MemberCredential.issued(
                                                            MemberCredential.AGENT,
                                                            parse(pem).getFirst())))
                            .flatMap(Optional::stream)
                            .toList());
        } catch (IllegalArgumentException _) {
            return new CredentialExpiries(List.of());
        }
    }

    private static List<X509Certificate> parse(String pem) {
        return Pem.parseCertificates("the Secret", pem);
    }

    /** Reads the dates of a JSON Web Token (RFC 7519). Other tokens show no expiry. */
    private static Optional<MemberCredential> ofToken(String token) {
        String[] parts = token.split("\\.", 4);
        try {
            Document claims =
                    parts.length == 3
                            ? Document.parse(Base64.getUrlDecoder().decode(parts[1]))
                            : Document.empty();
            Function<String, Instant> time =
                    claim ->
                            Instant.ofEpochSecond(
                                    Math.clamp(claims.at(claim).asLong(), 0, MAX_EPOCH_SECOND));
            return claims.has("exp")
                    ? Optional.of(
                            MemberCredential.of(
                                    "token",
                                    Comparators.min(time.apply("iat"), time.apply("exp")),
                                    time.apply("exp")))
                    : Optional.empty();
        } catch (IllegalArgumentException | DocumentException _) {
            return Optional.empty();
        }
    }
}
