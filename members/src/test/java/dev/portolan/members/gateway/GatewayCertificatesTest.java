package dev.portolan.members.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Term;
import dev.portolan.model.net.Pem;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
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
import java.util.List;
import java.util.Optional;

class GatewayCertificatesTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey SECRET = GatewayCertificates.secretOf(FRA);
    private static final Instant START = Instant.parse("2026-03-01T00:00:00Z");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final VirtualTimeDriver driver =
            new VirtualTimeDriver(
                    store,
                    new Term(1),
                    (_, _, _, _) -> {},
                    List.of(GatewayCertificates.of(store, this::now)));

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
        delete(GatewayCertificates.AUTHORITY);

        certificate(SECRET).verify(certificate(GatewayCertificates.AUTHORITY).getPublicKey());
    }

    @Test
    void theCertificateGoesWithTheGatewayOrTheMember() {
        putMember("first", "");
        assertThat(find(SECRET)).isEmpty();

        join();
        delete(MemberCluster.key(FRA));
        assertThat(find(SECRET)).isEmpty();
    }

    private Instant now() {
        return START.plus(driver.elapsed());
    }

    private void putMember(String uid, String spec) {
        ResourceKey key = MemberCluster.key(FRA);
        store.write(
                Write.createOrUpdate(
                        key,
                        Document.parse(
                                "{\"metadata\": {\"uid\": \"%s\"}, \"spec\": {%s}}"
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
