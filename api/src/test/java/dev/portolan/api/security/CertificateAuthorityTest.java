package dev.portolan.api.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

class CertificateAuthorityTest {
    private static final InstantSource CLOCK =
            InstantSource.fixed(Instant.parse("2026-05-01T12:00:00Z"));

    @TempDir Path directory;

    @Test
    void serverCertificateCoversNamesAndAddresses() throws Exception {
        CertificateAuthority authority = CertificateAuthority.inMemory("test", CLOCK);
        X509Certificate server =
                parseCertificate(
                        authority
                                .issueServer(List.of("127.0.0.1", "api.example.com"))
                                .certificatePem());

        server.verify(parseCertificate(authority.certificatePem()).getPublicKey());
        assertThat(server.getSubjectAlternativeNames().toString())
                .contains("127.0.0.1", "api.example.com");
        assertThat(server.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
        assertThat(server.getNotAfter()).isAfter(java.util.Date.from(CLOCK.instant()));
    }

    @Test
    void nodeCertificateAllowsServerAndClientAuthentication() throws Exception {
        CertificateAuthority authority = CertificateAuthority.inMemory("test", CLOCK);
        X509Certificate node =
                parseCertificate(
                        authority
                                .issueNode(URI.create("portolan://north/node-1"))
                                .certificatePem());

        node.verify(parseCertificate(authority.certificatePem()).getPublicKey());
        assertThat(node.getSubjectAlternativeNames())
                .containsExactly(List.of(6, "portolan://north/node-1"));
        assertThat(node.getExtendedKeyUsage())
                .containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    }

    @Test
    void nodeCertificateCannotAuthenticateToApi() throws Exception {
        X509Certificate node =
                parseCertificate(
                        CertificateAuthority.inMemory("test", CLOCK)
                                .issueNode(URI.create("portolan://north/node-1"))
                                .certificatePem());
        assertThat(
                        new RequestAuthenticator(BearerTokens.NONE)
                                .authenticate(Optional.empty(), () -> List.of(node)))
                .isInstanceOfSatisfying(
                        AuthenticationResult.Rejected.class,
                        rejected -> assertThat(rejected.reason()).contains("control node"));
    }

    @Test
    void clientCertificateCarriesUserAndGroups() throws Exception {
        CertificateAuthority authority = CertificateAuthority.inMemory("test", CLOCK);
        X509Certificate client =
                parseCertificate(
                        authority
                                .issueClient(
                                        new UserIdentity("alice", List.of("admins", "dev, team")))
                                .certificatePem());

        AuthenticationResult result =
                new RequestAuthenticator(BearerTokens.NONE)
                        .authenticate(Optional.empty(), () -> List.of(client));
        assertThat(result)
                .isEqualTo(
                        new AuthenticationResult.Authenticated(
                                new UserIdentity(
                                                "alice",
                                                List.of(
                                                        "admins",
                                                        "dev, team",
                                                        "system:authenticated"))
                                        .withDetail(
                                                "credential-id",
                                                "X509SHA256="
                                                        + Hashing.sha256()
                                                                .hashBytes(client.getEncoded()))));
    }

    @Test
    void persistsAcrossRestartWithOwnerOnlyKey() throws Exception {
        String before =
                CertificateAuthority.loadOrCreate(directory, "test", CLOCK).certificatePem();
        CertificateAuthority after = CertificateAuthority.loadOrCreate(directory, "test", CLOCK);

        assertThat(after.certificatePem()).isEqualTo(before);
        parseCertificate(after.issueServer(List.of("localhost")).certificatePem())
                .verify(parseCertificate(before).getPublicKey());
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(directory.resolve("ca.key"))))
                .isEqualTo("rw-------");
    }

    @Test
    void failsIfKeyFileIsMissing() throws Exception {
        CertificateAuthority.loadOrCreate(directory, "test", CLOCK);
        Files.delete(directory.resolve("ca.key"));
        assertThatThrownBy(() -> CertificateAuthority.loadOrCreate(directory, "test", CLOCK))
                .isInstanceOf(CertificateAuthorityException.class)
                .hasMessageContaining("ca.key")
                .hasMessageContaining("restore it");
    }

    private static X509Certificate parseCertificate(String pem) throws Exception {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    }
}
