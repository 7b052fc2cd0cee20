package dev.portolan.members.credentials;

import dev.portolan.members.connect.MemberAccess;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.connect.MemberToken;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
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
                                    access.token().flatMap(MemberToken::datesOf),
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
}
