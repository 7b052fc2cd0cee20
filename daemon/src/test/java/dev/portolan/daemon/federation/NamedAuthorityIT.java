package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.model.net.Pem;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.WebSocket;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/**
 * Tests that a client with a named certificate authority trusts no other, as in kubectl. The
 * server's authority is in the system trust store, like a public one.
 */
@Timeout(60)
class NamedAuthorityIT {
    private static final MemberClientFactory CLIENTS =
            new MemberClientFactory(Duration.ofSeconds(30));

    @TempDir private static Path directory;
    private static Properties originalProperties;
    private static FakeOidcIssuer server;
    private static Path otherAuthority;

    enum Client {
        COMMAND_LINE,
        MEMBER_KUBECONFIG,
        MEMBER_SECRET,
        SERVICE_ACCOUNT,
        WEB_SOCKET,
        OIDC_REFRESH
    }

    @BeforeAll
    static void start() throws Exception {
        server = new FakeOidcIssuer(CLIENTS.vertx(), directory.resolve("public"));
        otherAuthority =
                Files.writeString(
                        directory.resolve("other.crt"),
                        CertificateAuthority.inMemory("other", InstantSource.system())
                                .certificatePem());

        // Unlike PKCS12, JKS gives out its certificates without the password.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry(
                "public",
                Pem.parseCertificates("public", Files.readString(server.caFile)).getFirst());
        Path file = directory.resolve("cacerts");
        try (var out = Files.newOutputStream(file)) {
            store.store(out, "changeit".toCharArray());
        }
        originalProperties = (Properties) System.getProperties().clone();
        System.setProperty("javax.net.ssl.trustStore", file.toString());
    }

    @AfterAll
    static void stop() {
        System.setProperties(originalProperties);
        CLIENTS.close();
    }

    @ParameterizedTest
    @EnumSource
    void refusesASystemAuthorityIfAnotherIsNamed(Client client) {
        assertThatThrownBy(() -> connect(client, Optional.of(otherAuthority)))
                .hasStackTraceContaining("unable to find valid certification path");
    }

    @ParameterizedTest
    @EnumSource
    void trustsTheNamedAuthority(Client client) {
        assertThatCode(() -> connect(client, Optional.of(server.caFile)))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @EnumSource
    void trustsTheSystemAuthoritiesIfNoneIsNamed(Client client) {
        assertThatCode(() -> connect(client, Optional.empty())).doesNotThrowAnyException();
    }

    private static void connect(Client client, Optional<Path> authority) throws Exception {
        String file = authority.map(Path::toString).orElse("");
        switch (client) {
            case COMMAND_LINE -> get(kubeconfig(file, "token: any"));
            case MEMBER_KUBECONFIG ->
                    get(CLIENTS.open(kubeconfig(file, "token: any").clientSettings()));
            case MEMBER_SECRET -> {
                Optional<String> pem =
                        authority.isEmpty()
                                ? Optional.empty()
                                : Optional.of(Files.readString(authority.get()));
                get(
                        CLIENTS.open(
                                server.url(),
                                new MemberCredentials(pem, Optional.of("any"), Optional.empty())));
            }
            case SERVICE_ACCOUNT -> get(inCluster(authority));
            case WEB_SOCKET -> openWebSocket(inCluster(authority));
            case OIDC_REFRESH ->
                    get(
                            kubeconfig(
                                    server.caFile.toString(),
                                    """
                                    auth-provider: {name: oidc, config: {client-id: portolan, refresh-token: first,
                                      id-token: %s, idp-issuer-url: '%s', idp-certificate-authority: '%s'}}\
                                    """
                                            .formatted(
                                                    server.token("'exp': 1000"),
                                                    server.url(),
                                                    file)));
        }
    }

    private static UserKubeconfig kubeconfig(String authority, String user) throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("kubeconfig"),
                        """
                        current-context: test
                        contexts: [{name: test, context: {cluster: test, user: test}}]
                        clusters: [{name: test, cluster: {server: '%s', certificate-authority: '%s'}}]
                        users: [{name: test, user: {%s}}]
                        """
                                .formatted(server.url(), authority, user));
        return UserKubeconfig.find(file.toString(), Map.of());
    }

    /** Opens a client as the agents and the {@code kubernetes} DNS plugin do. */
    private static KubernetesClient inCluster(Optional<Path> authority) {
        var config = new ConfigBuilder().withAutoConfigure(false).withMasterUrl(server.url());
        authority.ifPresent(file -> config.withCaCertFile(file.toString()));
        return CLIENTS.open(new KubernetesClientSettings(config.build()));
    }

    private static void get(UserKubeconfig kubeconfig) {
        try (var client = new ControlClient(kubeconfig)) {
            var _ = client.find("/version").orElseThrow();
        }
    }

    private static void get(KubernetesClient client) {
        try (client) {
            Objects.requireNonNull(client.raw("/version"));
        }
    }

    private static void openWebSocket(KubernetesClient client) throws Exception {
        try (client) {
            client.getHttpClient()
                    .newWebSocketBuilder()
                    .uri(URI.create(server.url()))
                    .buildAsync(new WebSocket.Listener() {})
                    .get();
        }
    }
}
