package dev.portolan.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.InstrumentedStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class ServiceAccountTokensTest {
    private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");
    private static final Duration MAX_LIFETIME = Duration.ofDays(1);
    private static final List<String> API = List.of(ServiceAccountTokens.API_AUDIENCE);

    @TempDir private Path pki;
    private final InstrumentedStore store = new InstrumentedStore();
    private final StoredObject account = create(store, ResourceType.SERVICE_ACCOUNTS, "1");

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void isValidWhereverTheAuthorityIsLoadedUntilItExpires() {
        String token = issue(Optional.empty());

        assertThat(node(NOW.plusSeconds(599)).verify(token, API))
                .map(verified -> verified.identity().user())
                .contains("system:serviceaccount:shop:web");
        assertThat(node(NOW.plusSeconds(600)).verify(token, API)).isEmpty();
        assertThat(node(NOW).verify(token, List.of("vault"))).isEmpty();
        InstantSource clock = InstantSource.fixed(NOW);
        assertThat(
                        new ServiceAccountTokens(
                                        CertificateAuthority.inMemory("other", clock),
                                        store,
                                        clock,
                                        MAX_LIFETIME)
                                .verify(token, API))
                .isEmpty();
    }

    @Test
    void endsWithItsServiceAccountAndItsBoundObject() {
        StoredObject secret = create(store, ResourceType.SECRETS, "2");
        String bound = issue(Optional.of(secret));
        String unbound = issue(Optional.empty());
        assertThat(node(NOW).verify(bound, API)).isPresent();

        store.write(Write.delete(secret.key(), secret.revision()));
        assertThat(node(NOW).verify(bound, API)).isEmpty();
        assertThat(node(NOW).verify(unbound, API)).isPresent();

        store.write(Write.delete(account.key(), account.revision()));
        create(store, ResourceType.SERVICE_ACCOUNTS, "3");
        assertThat(node(NOW).verify(unbound, API)).isEmpty();
    }

    @Test
    void namesItsServiceAccountItsPodAndItself() {
        String token = issue(Optional.of(create(store, ResourceType.PODS, "2")));

        UserIdentity identity = node(NOW).verify(token, API).orElseThrow().identity();

        assertThat(identity.uid()).isEqualTo("1");
        assertThat(identity.extra())
                .containsEntry("authentication.kubernetes.io/pod-name", List.of("web"))
                .containsEntry("authentication.kubernetes.io/pod-uid", List.of("2"))
                .containsKey("authentication.kubernetes.io/credential-id");
    }

    @Test
    void endsAtTheMaximumLifetimeWhateverItsExpiry() {
        String token = node(NOW).issue(account, Optional.empty(), API, NOW.plusSeconds(1L << 32));

        assertThat(node(NOW.plus(MAX_LIFETIME).minusSeconds(1)).verify(token, API)).isPresent();
        assertThat(node(NOW.plus(MAX_LIFETIME)).verify(token, API)).isEmpty();
    }

    @Test
    void rejectsForgeries() {
        List<String> parts = List.of(issue(Optional.empty()).split("\\.", -1));
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String claims =
                new String(Base64.getUrlDecoder().decode(parts.get(1)), StandardCharsets.UTF_8);
        String changed =
                base64.encodeToString(
                        claims.replace("\"exp\":", "\"exp\":9").getBytes(StandardCharsets.UTF_8));
        String unsigned =
                base64.encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.UTF_8));

        assertThat(
                        List.of(
                                parts.get(0) + "." + changed + "." + parts.get(2),
                                parts.get(0) + "." + parts.get(1) + ".",
                                unsigned + "." + parts.get(1) + ".",
                                parts.get(0) + "....."))
                .allSatisfy(forged -> assertThat(node(NOW).verify(forged, API)).isEmpty());
    }

    @Test
    void aNodeThatIsBehindWaitsForTheServiceAccount() throws InterruptedException {
        String token = issue(Optional.empty());
        try (var behind = new InstrumentedStore()) {
            InstantSource clock = InstantSource.fixed(NOW);
            var follower =
                    new ServiceAccountTokens(
                            CertificateAuthority.loadOrCreate(pki, "test", clock),
                            behind,
                            clock,
                            MAX_LIFETIME);
            var resumed = new CountDownLatch(1);

            assertThat(follower.catchUpIfBehind(token, resumed::countDown)).isTrue();
            create(behind, ResourceType.SERVICE_ACCOUNTS, "1");

            assertThat(resumed.await(30, TimeUnit.SECONDS)).isTrue();
            assertThat(follower.verify(token, API)).isPresent();
            assertThat(follower.catchUpIfBehind(token, resumed::countDown)).isFalse();
        }
    }

    @Test
    void theServiceAccountsOfANamespaceShareTheirLimits() {
        String limitedAs = UserIdentity.serviceAccount(Namespace.of("shop"), "a").limitedAs();

        assertThat(UserIdentity.serviceAccount(Namespace.of("shop"), "b").limitedAs())
                .isEqualTo(limitedAs);
        assertThat(UserIdentity.serviceAccount(Namespace.of("blog"), "a").limitedAs())
                .isNotEqualTo(limitedAs);
    }

    private String issue(Optional<StoredObject> boundTo) {
        return node(NOW).issue(account, boundTo, API, NOW.plusSeconds(600));
    }

    private ServiceAccountTokens node(Instant now) {
        InstantSource clock = InstantSource.fixed(now);
        return new ServiceAccountTokens(
                CertificateAuthority.loadOrCreate(pki, "test", clock), store, clock, MAX_LIFETIME);
    }

    private static StoredObject create(ResourceStore store, ResourceType type, String uid) {
        Document content =
                Document.parse("{\"metadata\": {\"name\": \"web\", \"uid\": \"" + uid + "\"}}");
        return ((WriteOutcome.Written)
                        store.write(
                                Write.create(
                                        new ResourceKey(type, Namespace.of("shop"), "web"),
                                        content)))
                .singleObject();
    }
}
