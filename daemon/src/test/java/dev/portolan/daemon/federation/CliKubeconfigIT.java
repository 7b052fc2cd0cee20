package dev.portolan.daemon.federation;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.cli.client.BackupClient;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.members.connect.MemberAccess;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.net.PemException;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Tests that kubectl and the CLI's HTTP and gRPC clients interpret a kubeconfig alike: all
 * authenticate as the same user, or all fail.
 */
@Timeout(120)
@Tag("slow")
class CliKubeconfigIT {
    private static final String REFUSED = "refused";
    private static final String REVIEWS_PATH = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    static final String REVIEW =
            "{\"apiVersion\":\"authentication.k8s.io/v1\",\"kind\":\"SelfSubjectReview\"}";
    private static final ComponentLifecycle LIFECYCLE = new ComponentLifecycle();

    @TempDir private static Path home;
    private static Path directory;
    private static FakeOidcIssuer issuer;
    private static PortolanNode node;
    private static Map<String, String> variables;

    @BeforeAll
    static void start() throws Exception {
        Vertx vertx = LIFECYCLE.addVertx();
        issuer = new FakeOidcIssuer(vertx, home.resolve("issuer"));
        directory = home.resolve("node");
        IssuedCertificate wildcardCertificate =
                CertificateAuthority.loadOrCreate(
                                directory.resolve("corporate"), "corporate", InstantSource.system())
                        .issueServer(List.of("*.example.org"));
        Path certificateAndKey =
                Files.writeString(
                        directory.resolve("named.pem"),
                        wildcardCertificate.certificatePem() + wildcardCertificate.privateKeyPem());
        String tls = "  tls: {certificate: '%1$s', key: '%1$s'}".formatted(certificateAndKey);
        node =
                ConfiguredNode.startWithOidc(
                                directory, issuer, "usernamePrefix: 'o:'", tls, vertx, LIFECYCLE)
                        .node();
        writeCredentials();
        variables =
                Map.of(
                        "$OWN",
                        "server: '" + node.api().url() + "', certificate-authority: pki/ca.crt",
                        "$URL",
                        "server: '" + node.api().url() + "'",
                        "$PORT",
                        String.valueOf(node.api().port()),
                        "$ANN",
                        issuer.token(""),
                        "$EXPIRED",
                        issuer.token("'exp': 1000"),
                        "$PROXY",
                        "127.0.0.1:" + LoopbackProxy.start(vertx).actualPort(),
                        "$EXEC",
                        "apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never,"
                            + " provideClusterInfo: true, command: ./plugin, env: [{name: SUFFIX,"
                            + " value: json}]",
                        "$IDP",
                        "client-id: portolan, refresh-token: first, idp-issuer-url: '%s', idp-certificate-authority: '%s'"
                                .formatted(issuer.url(), issuer.caFile));
    }

    private static void writeCredentials() throws Exception {
        Files.writeString(directory.resolve("token"), issuer.token("'email': 'file'") + "\n");
        openssl("genrsa -traditional -out pkcs1.key 2048");
        openssl("ecparam -name prime256v1 -genkey -out sec1.key");
        openssl("pkcs8 -topk8 -nocrypt -in sec1.key -out pkcs8.key");
        openssl("genpkey -algorithm ed25519 -out ed.key");
        for (String name : List.of("pkcs1", "sec1", "pkcs8", "ed")) {
            openssl(
                    "req -x509 -CA pki/ca.crt -CAkey pki/ca.key -key %1$s.key -subj /CN=%1$s -out %1$s.crt"
                            .formatted(name));
        }
        writeExecCredential(
                "token.json",
                Map.of(
                        "token",
                        issuer.token("'email': 'exec'"),
                        "expirationTimestamp",
                        "2000-01-01T00:00:00Z"));
        writeExecCredential(
                "cert.json",
                Map.of(
                        "clientCertificateData",
                        Files.readString(directory.resolve("sec1.crt")),
                        "clientKeyData",
                        Files.readString(directory.resolve("sec1.key"))));
        Path plugin =
                Files.writeString(
                        directory.resolve("plugin"),
                        """
                        #!/bin/sh
                        # A separate stderr is that of the build, so write only to one that joins stdout.
                        [ /dev/fd/2 -ef /dev/fd/1 ] && echo "a note on stderr is no credential" >&2
                        case $KUBERNETES_EXEC_INFO in *certificate-authority-data*) cat "${0%/*}/$1.$SUFFIX" 2>/dev/null;; esac
                        """);
        assertThat(plugin.toFile().setExecutable(true)).isTrue();
    }

    private static void writeExecCredential(String file, Map<String, String> status)
            throws IOException {
        Files.writeString(
                directory.resolve(file),
                Json.tree(
                                Map.of(
                                        "apiVersion",
                                        "client.authentication.k8s.io/v1",
                                        "kind",
                                        "ExecCredential",
                                        "status",
                                        status))
                        .toString());
    }

    private static void openssl(String arguments) throws Exception {
        var command =
                new ProcessBuilder(ExternalPrograms.require("openssl").toString())
                        .directory(directory.toFile())
                        .redirectErrorStream(true);
        command.command().addAll(List.of(arguments.split(" ")));
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    @AfterAll
    static void close() {
        LIFECYCLE.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    o:ann       | $OWN | token: $ANN
                    o:file      | $OWN | tokenFile: token
                    o:file      | $OWN | tokenFile: token, token: $ANN
                    o:ann       | $OWN | tokenFile: missing, token: $ANN
                    pkcs1       | $OWN | client-certificate: pkcs1.crt, client-key: pkcs1.key
                    sec1        | $OWN | client-certificate: sec1.crt, client-key: sec1.key
                    pkcs8       | $OWN | client-certificate: pkcs8.crt, client-key: pkcs8.key
                    ed          | $OWN | client-certificate: ed.crt, client-key: ed.key
                    refused     | $OWN | client-certificate: sec1.crt, client-key: pkcs1.key
                    o:exec      | $OWN | exec: {$EXEC, args: [token]}
                    sec1        | $OWN | exec: {$EXEC, args: [cert]}
                    refused     | $OWN | exec: {$EXEC, args: [missing]}
                    o:ann       | $OWN | exec: {$EXEC, args: [missing]}, token: $ANN
                    bob         | $OWN | token: of-a-test, as: bob, as-groups: [dev]
                    o:ann       | $OWN | auth-provider: {name: oidc, config: {$IDP, id-token: $ANN}}
                    o:refreshed | $OWN | auth-provider: {name: oidc, config: {$IDP, id-token: $EXPIRED}}
                    refused     | $URL | token: $ANN
                    o:ann       | $URL, insecure-skip-tls-verify: true | token: $ANN
                    refused     | $OWN, insecure-skip-tls-verify: true | token: $ANN
                    refused     | $OWN, tls-server-name: wrong.test | token: $ANN
                    o:ann       | $URL, tls-server-name: api.example.org, certificate-authority: corporate/ca.crt | token: $ANN
                    o:ann       | server: 'https://api.example.org:$PORT', proxy-url: 'http://$PROXY', certificate-authority: corporate/ca.crt | token: $ANN
                    """)
    void authenticatesAsKubectlDoes(String expected, String cluster, String user) throws Exception {
        assertThat(usernameViaKubectl(writeKubeconfig(cluster, user), ""))
                .as("kubectl")
                .isEqualTo(expected);
        String file =
                writeKubeconfig(cluster, user); // again, since kubectl saves a refreshed token

        assertThat(usernameViaHttp(file, "")).startsWith(expected);
        assertThat(usernameViaGrpc(file)).startsWith(expected);
        assertThat(
                        asMember(clients ->
                                clients.open(UserKubeconfig.find(file, Map.of()).clientSettings())))
                .startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource({"api.example.org, corporate, ed", "wrong.test, pki, refused"})
    void theDaemonVerifiesAMembersServerName(String name, String authority, String expected)
            throws Exception {
        String ca = Files.readString(directory.resolve(authority + "/ca.crt"));
        String certificate = Files.readString(directory.resolve("ed.crt"));
        String key = Files.readString(directory.resolve("ed.key"));
        var values =
                Map.of(
                        "ca.crt",
                        ca,
                        "tls.crt",
                        certificate,
                        "tls.key",
                        key,
                        "tls-server-name",
                        name);
        var member = aCluster("fra").withEndpoint(node.api().url()).build();
        var secret = new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "fra");
        var access = MemberAccess.of(member.spec(), SecretData.create(secret, values));

        assertThat(asMember(clients -> clients.open(access.endpoint(), access.credentials())))
                .startsWith(expected);
    }

    @ParameterizedTest
    @CsvSource({"true,second", "false,first"})
    void savesARefreshedTokenForKubectl(boolean rotates, String refreshToken) throws Exception {
        issuer.rotatesRefreshToken.set(rotates);
        String file =
                writeKubeconfig(
                        "$OWN", "auth-provider: {name: oidc, config: {$IDP, id-token: $EXPIRED}}");

        assertThat(usernameViaHttp(file, "")).isEqualTo("o:refreshed");

        assertThat(Path.of(file))
                .content()
                .contains(refreshToken)
                .doesNotContain(variables.get("$EXPIRED"));
        assertThat(usernameViaKubectl(file, "")).isEqualTo("o:refreshed");
    }

    @Test
    void runsThePluginAgainAfterARefusalAndPresentsItsNewCertificate() throws Exception {
        writeExecCredential("changing.json", Map.of("token", "revoked"));
        String file = writeKubeconfig("$OWN", "exec: {$EXEC, args: [changing]}");
        try (var http = new ControlClient(UserKubeconfig.find(file, Map.of()));
                var grpc =
                        new BackupClient(UserKubeconfig.find(file, Map.of()), node.grpc().port())) {
            assertThat(http.send("POST", REVIEWS_PATH, "application/json", REVIEW).status())
                    .isEqualTo(401);
            assertThatThrownBy(() -> grpc.write(OutputStream.nullOutputStream(), _ -> {}))
                    .isInstanceOf(ClientException.class);

            Files.write(
                    directory.resolve("changing.json"),
                    Files.readAllBytes(directory.resolve("cert.json")));

            assertThat(http.send("POST", REVIEWS_PATH, "application/json", REVIEW).body().toJson())
                    .contains("sec1");
            assertThatThrownBy(() -> grpc.write(OutputStream.nullOutputStream(), _ -> {}))
                    .hasMessageStartingWith("sec1");
        }
    }

    @Test
    void mergesAListOfFilesAndSelectsAContext() throws Exception {
        Path first =
                Files.writeString(
                        home.resolve("first"),
                        """
                        current-context: mine
                        contexts: [{name: mine, context: {cluster: c, user: &boss boss}}]
                        users: [{name: *boss, user: {token: of-a-test}}, {name: u, user: {tokenFile: node/token}}]
                        """);
        String list =
                home.resolve("absent")
                        + "::"
                        + Files.writeString(home.resolve("empty"), "")
                        + ":"
                        + first
                        + ":"
                        + writeKubeconfig("$OWN", "token: $ANN");
        for (var user : Map.of("", "admin", "c", "o:file", "typo", REFUSED).entrySet()) {
            assertThat(usernameViaKubectl(list, user.getKey())).isEqualTo(user.getValue());
            assertThat(usernameViaHttp(list, user.getKey())).startsWith(user.getValue());
        }
    }

    @Test
    void keepsTheServersPathAndSendsNoTokenWithoutTls() throws Exception {
        String file =
                writeKubeconfig(
                        "server: 'http://$PROXY/clusters/one/'",
                        "token: $ANN, as: bob, as-uid: u7");

        assertThat(usernameViaHttp(file, ""))
                .isEqualTo("/clusters/one" + REVIEWS_PATH + " null u7")
                .isEqualTo(
                        asMember(clients ->
                                clients.open(UserKubeconfig.find(file, Map.of()).clientSettings())))
                .isEqualTo(usernameViaKubectl(file, ""));
    }

    private static String writeKubeconfig(String cluster, String user) throws IOException {
        String yaml =
                """
                apiVersion: v1
                kind: Config
                current-context: c
                contexts: [{name: c, context: {cluster: c, user: u}}]
                clusters: [{name: c, cluster: {%s}}]
                users: [{name: u, user: {%s}}]
                """
                        .formatted(cluster, user);
        for (var variable : variables.entrySet()) {
            yaml = yaml.replace(variable.getKey(), variable.getValue());
        }
        return Files.writeString(directory.resolve("config"), yaml).toString();
    }

    private static String usernameViaKubectl(String files, String context) throws Exception {
        var result =
                new IsolatedKubectl(ExternalPrograms.kubectl(), Path.of(files), home)
                        .run(
                                "auth",
                                "whoami",
                                "--context=" + context,
                                "-o=jsonpath={.status.userInfo.username}");
        return result.exitCode() == 0 ? result.out() : REFUSED;
    }

    private static String usernameViaHttp(String files, String context) {
        try (var client =
                new ControlClient(UserKubeconfig.find("", context, Map.of("KUBECONFIG", files)))) {
            return client.send("POST", REVIEWS_PATH, "application/json", REVIEW)
                    .body()
                    .text("status", "userInfo", "username");
        } catch (ClientException | PemException e) {
            return REFUSED + ": " + e.getMessage();
        }
    }

    /**
     * Returns the user name that the server sees when it is called with the fabric8 client that
     * Portolan uses for member clusters.
     */
    private static String asMember(Function<MemberClientFactory, KubernetesClient> open) {
        try (var clients = new MemberClientFactory(Duration.ofSeconds(30));
                var client = open.apply(clients)) {
            return Document.parse(client.raw(REVIEWS_PATH, "POST", REVIEW))
                    .text("status", "userInfo", "username");
        } catch (ClientException | PemException | KubernetesClientException e) {
            return REFUSED + ": " + e.getMessage();
        }
    }

    /** Requests a backup and returns the authorization error, which starts with the user name. */
    private static String usernameViaGrpc(String file) throws Exception {
        try (var client =
                new BackupClient(UserKubeconfig.find(file, Map.of()), node.grpc().port())) {
            client.write(OutputStream.nullOutputStream(), _ -> {});
            return "an administrator";
        } catch (ClientException | PemException e) {
            return (e.getMessage().contains("may not take a backup") ? "" : REFUSED + ": ")
                    + e.getMessage();
        }
    }
}
