package dev.portolan.members.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.control.Term;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class MemberCertificatesTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey SECRET = MemberAuthority.GATEWAYS.secretOf(FRA);
    private static final ResourceKey VOLUME_SECRET = MemberAuthority.VOLUMES.secretOf(FRA);
    private static final Instant START = Instant.parse("2026-03-01T00:00:00Z");

    private Duration offset = Duration.ZERO;
    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final VirtualTimeDriver driver =
            new VirtualTimeDriver(
                    store,
                    new Term(1),
                    (_, _, _, _) -> {},
                    List.of(
                            MemberCertificates.of(MemberAuthority.GATEWAYS, store, this::now),
                            MemberCertificates.of(MemberAuthority.VOLUMES, store, this::now)));

    @BeforeEach
    void join() {
        putMember("first", "\"managedGateway\": {}");
    }

    @Test
    void renewsEachMonthUnderTheSameIdentity() {
        X509Certificate first = certificate(SECRET);
        driver.advance(Duration.ofDays(29));
        assertThat(certificate(SECRET)).isEqualTo(first);

        driver.advance(Duration.ofDays(2));

        assertThat(certificate(SECRET).getPublicKey()).isNotEqualTo(first.getPublicKey());
        assertThat(certificate(SECRET).getSubjectX500Principal())
                .isEqualTo(first.getSubjectX500Principal());
    }

    @Test
    void aDeletedSecretOrAReplacedMemberGetsAnotherIdentity() {
        X509Certificate first = certificate(SECRET);
        delete(SECRET);
        X509Certificate second = certificate(SECRET);
        putMember("second", "\"managedGateway\": {\"image\": \"other\"}");

        assertThat(List.of(first, second, certificate(SECRET)))
                .map(X509Certificate::getSubjectX500Principal)
                .doesNotHaveDuplicates();
    }

    @Test
    void aDeletedAuthorityIsReplacedWithAllItsCertificates() throws Exception {
        delete(MemberAuthority.GATEWAYS.key());

        certificate(SECRET).verify(certificate(MemberAuthority.GATEWAYS.key()).getPublicKey());
    }

    @Test
    void theCertificateGoesWithTheGatewayOrTheMember() {
        putMember("first", "\"region\": \"eu\"");
        assertThat(find(SECRET)).isEmpty();

        join();
        delete(MemberCluster.key(FRA));
        assertThat(find(SECRET)).isEmpty();
    }

    @Test
    void anOverlapEndsTenMinutesAfterEveryMemberHasItsCertificate() {
        rotate(MemberAuthority.GATEWAYS);
        X509Certificate issued = certificate(SECRET);
        assertThat(Authority.generationOf(issued.getIssuerX500Principal())).isEqualTo(2);

        driver.advance(Duration.ofDays(1));
        assertThat(trustedIn(SECRET)).as("while the member is away").hasSize(2);

        StoredObject member = find(MemberCluster.key(FRA)).orElseThrow();
        store.write(
                Write.replace(
                        member,
                        member.content()
                                .edit(root ->
                                        root.withObject("/status")
                                                .set(
                                                        "credentials",
                                                        Json.array(
                                                                List.of(
                                                                        MemberCredential.issued(
                                                                                "gateways",
                                                                                issued)))))));
        driver.advance(Duration.ofMinutes(9));
        assertThat(trustedIn(SECRET)).hasSize(2);
        driver.advance(Duration.ofMinutes(3));
        assertThat(trustedIn(SECRET)).hasSize(1);
        assertThat(certificate(SECRET)).isEqualTo(issued);
    }

    @Test
    void aClockThatJumpsIssuesNothingThatOthersRefuse() throws Exception {
        putMember("first", "\"managedGateway\": {}, \"volumeGateImage\": \"gate\"");
        X509Certificate authority = certificate(MemberAuthority.VOLUMES.key());
        for (Duration jump :
                List.of(Duration.ofDays(7_000), Duration.ZERO, Duration.ofDays(-7_000))) {
            offset = jump;
            driver.advance(Duration.ofHours(2));

            certificate(SECRET).checkValidity(Date.from(START));
            certificate(VOLUME_SECRET).checkValidity(Date.from(START));
            certificate(VOLUME_SECRET).verify(authority.getPublicKey());
        }
    }

    @Test
    void aRotationDoesNotUndoTheRevocationOfAVolumeCertificate() {
        putMember("first", "\"volumeGateImage\": \"gate\"");
        store.write(
                Write.create(
                        AgentObjects.REVOCATIONS,
                        Json.document(
                                Map.of(
                                        "data",
                                        Map.of(
                                                AgentObjects.revocationKey(FRA),
                                                START.toString())))));

        rotate(MemberAuthority.VOLUMES);
        assertThat(MemberAuthority.issueTime(certificate(VOLUME_SECRET))).isBefore(START);

        putMember("second", "\"volumeGateImage\": \"other\"");
        assertThat(MemberAuthority.issueTime(certificate(VOLUME_SECRET)))
                .as("after a new join")
                .isEqualTo(START);
    }

    private void rotate(MemberAuthority kind) {
        StoredObject secret = find(kind.key()).orElseThrow();
        store.write(
                Write.replace(
                        secret,
                        MemberAuthority.write(
                                secret.content(),
                                MemberAuthority.read(secret.content()).rotate(now()))));
        driver.advance(Duration.ofMinutes(1));
    }

    private List<X509Certificate> trustedIn(ResourceKey key) {
        return Pem.parseCertificates(
                "test",
                new SecretData(find(key).orElseThrow().content()).value("ca.crt").orElseThrow());
    }

    private Instant now() {
        return START.plus(driver.elapsed()).plus(offset);
    }

    private void putMember(String uid, String spec) {
        ResourceKey key = MemberCluster.key(FRA);
        store.write(
                Write.createOrUpdate(
                        key,
                        Document.parse(
                                "{\"metadata\": {\"name\": \"fra\", \"uid\": \"%s\"}, \"spec\": {\"endpoint\": \"https://fra\", %s}}"
                                        .formatted(uid, spec)),
                        find(key)));
        driver.advance(Duration.ofMinutes(1));
    }

    private void delete(ResourceKey key) {
        store.write(Write.delete(key, find(key).orElseThrow().revision()));
        driver.advance(Duration.ofMinutes(1));
    }

    private X509Certificate certificate(ResourceKey key) {
        return Pem.parseCertificates(
                        "test",
                        new SecretData(find(key).orElseThrow().content())
                                .value("tls.crt")
                                .orElseThrow())
                .getFirst();
    }

    private Optional<StoredObject> find(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL);
    }
}
