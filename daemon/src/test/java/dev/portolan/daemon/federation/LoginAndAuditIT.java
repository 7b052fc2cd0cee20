package dev.portolan.daemon.federation;

import static dev.portolan.daemon.federation.AuditEvents.comparable;
import static dev.portolan.daemon.federation.AuditEvents.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.util.Base64URL;

import dev.portolan.api.grpc.v1.FollowRequest;
import dev.portolan.api.grpc.v1.ObjectType;
import dev.portolan.api.grpc.v1.PlaceBatchRequest;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcClient;
import dev.portolan.api.grpc.v1.ReplicaServiceGrpcClient;
import dev.portolan.daemon.Lifecycle;
import dev.portolan.daemon.client.Kubeconfig;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tests OIDC authentication and the audit log. With {@code -Dportolan.peer=true}, the same cases run against a real kube-apiserver and record its audit events as the golden file.
 */
@Timeout(180)
class LoginAndAuditIT {
    private static final boolean PEER = Boolean.getBoolean("portolan.peer");
    private static final Duration SOON = Duration.ofSeconds(90);
    private static final Path POLICY =
            Path.of("src/test/resources/audit/policy.yaml").toAbsolutePath();
    private static final String ADMIN = ConfiguredNode.ADMIN_TOKEN;
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final Lifecycle LIFECYCLE = new Lifecycle();

    @TempDir private static Path folder;
    private static TestIssuer issuer;
    private static ConfiguredNode node;
    private static BearerTokenClient api;
    private static Path log;

    @BeforeAll
    static void start() throws Exception {
        Vertx vertx = LIFECYCLE.addVertx();
        issuer = new TestIssuer(vertx, folder.resolve("issuer"));
        log = folder.resolve("audit.log");
        Kubeconfig access =
                Kubeconfig.find((PEER ? startPeer() : startNode(vertx)).toString(), Map.of());
        api = BearerTokenClient.open(access, LIFECYCLE);
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() ->
                        api.send(ADMIN, "GET", "/readyz", "").statusCode() == 200
                                && api.whoAmI(issuer.token("")).equals("ann"));
    }

    private static Path startNode(Vertx vertx) throws IOException {
        String oidc = "groupsClaim: groups, requiredClaims: [tenant=ours]";
        String audit = "audit: {path: '%s', policyFile: '%s'}".formatted(log, POLICY);
        Path home = folder.resolve("node");
        node = ConfiguredNode.startWithOidc(home, issuer, oidc, audit, vertx, LIFECYCLE);
        return node.kubeconfig();
    }

    private static Path startPeer() throws Exception {
        return LIFECYCLE
                .add(
                        "peer",
                        RealKubernetes.start(
                                folder,
                                "--authorization-mode=RBAC",
                                "--audit-log-path=" + log,
                                "--audit-policy-file=" + POLICY,
                                "--oidc-issuer-url=" + issuer.url(),
                                "--oidc-ca-file=" + issuer.caFile,
                                "--oidc-client-id=portolan",
                                "--oidc-username-claim=email",
                                "--oidc-groups-claim=groups",
                                "--oidc-required-claim=tenant=ours"))
                .kubeconfig();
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
                    'groups': ['dev', 'ops']         | ann dev ops
                    'groups': 'dev'                  | ann dev
                    'groups': [1]                    | 401
                    'aud': ['other', 'portolan']     | ann
                    'aud': 'other'                   | 401
                    'aud': null                      | 401
                    'iss': 'https://other.example'   | 401
                    'exp': 1000                      | 401
                    'exp': null                      | 401
                    'nbf': 9000000000                | 401
                    'email': null                    | 401
                    'email': 7                       | 401
                    'email_verified': true           | ann
                    'email_verified': false          | 401
                    'email_verified': 'true'         | 401
                    'tenant': 'theirs'               | 401
                    'tenant': null                   | 401
                    """)
    void judgesClaimsAsKubernetesDoes(String claims, String expected) throws Exception {
        assertThat(api.whoAmI(issuer.token(claims))).isEqualTo(expected);
    }

    @Test
    void refusesForgedTokens() throws Exception {
        String[] own = issuer.token("").split("\\.");
        String bossClaims = issuer.token("'email': 'boss'").split("\\.")[1];
        for (String forged :
                List.of(
                        own[0] + "." + bossClaims + "." + own[2],
                        Base64URL.encode("{\"alg\":\"none\"}") + "." + bossClaims + ".",
                        issuer.token(
                                "",
                                JWSAlgorithm.HS256,
                                new MACSigner(issuer.key().toPublicKey().getEncoded())),
                        issuer.token("", JWSAlgorithm.RS512, new RSASSASigner(issuer.key())),
                        own[0]
                                + "."
                                + Base64URL.encode("{\"a\":" + "[".repeat(4000))
                                + "."
                                + own[2],
                        Base64URL.encode("null") + ".e30.AA")) {
            assertThat(api.whoAmI(forged)).isEqualTo("401");
        }
    }

    @Test
    void refusesSystemIdentities() throws Exception {
        assumeFalse(PEER, "kube-apiserver accepts them");
        assertThat(api.whoAmI(issuer.token("'groups': ['system:masters']"))).isEqualTo("401");
        assertThat(api.whoAmI(issuer.token("'email': 'system:serviceaccount:a:b'")))
                .isEqualTo("401");
    }

    @Test
    void followsAKeyRotationWithOneFetchAndNoFailedRequest() throws Exception {
        String old = issuer.token("'email': 'old'");
        issuer.rotateKey();
        int fetches = issuer.keyFetches.get();

        assertThat(api.whoAmI(issuer.token("'email': 'one'"))).isEqualTo("one");
        assertThat(api.whoAmI(issuer.token("'email': 'two'"))).isEqualTo("two");
        assertThat(issuer.keyFetches).hasValue(fetches + 1);
        assertThat(api.whoAmI(old)).isEqualTo("401");
    }

    @Test
    void writesTheEventsThatKubernetesWrites() throws Exception {
        String map =
                "{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': 'a'}, 'data': {'k':"
                        + " 'v'}}";
        List<HttpResponse<String>> responses =
                List.of(
                        api.send(ADMIN, "GET", "/healthz", ""),
                        api.send(ADMIN, "GET", MAPS + "/ignored", ""),
                        api.send(ADMIN, "POST", MAPS, map),
                        api.send(ADMIN, "POST", MAPS, map),
                        api.send(ADMIN, "PATCH", MAPS + "/a", "{'data': {'k': 'w'}}"),
                        api.send(ADMIN, "PUT", MAPS + "/a", map),
                        api.send(ADMIN, "GET", MAPS + "?fieldSelector=metadata.name%3Da", ""),
                        api.send(ADMIN, "GET", MAPS + "?watch=true&timeoutSeconds=1", ""),
                        api.send(ADMIN, "GET", "/api/v1/namespaces/default", ""),
                        api.send(
                                ADMIN,
                                "GET",
                                "/apis/apps/v1/namespaces/default/deployments/web/scale",
                                ""),
                        api.send(
                                ADMIN,
                                "GET",
                                MAPS,
                                "",
                                "Impersonate-User",
                                "bob",
                                "Impersonate-Group",
                                "dev"),
                        api.send(issuer.token(""), "GET", "/api/v1/secrets", ""),
                        api.send("guessed", "GET", MAPS, ""),
                        api.send(ADMIN, "DELETE", MAPS + "/a", ""),
                        api.send(ADMIN, "DELETE", MAPS, ""),
                        api.send(ADMIN, "GET", "/version", ""));
        Path expected = POLICY.resolveSibling("kube-apiserver.jsonl");
        if (PEER) {
            await().atMost(SOON)
                    .until(() -> !comparable(log, List.of(responses.getLast())).isEmpty());
            Files.write(
                    expected, comparable(log, responses).stream().map(Document::toJson).toList());
        }

        await().untilAsserted(() ->
                assertThat(comparable(log, responses)).containsExactlyElementsOf(read(expected)));
    }

    @Test
    void keepsSecretsAndTokensOutOfTheLog() throws Exception {
        assumeFalse(PEER, "kube-apiserver logs the bodies");
        String secret =
                "{'apiVersion': 'v1', 'kind': 'Secret', 'metadata': {'name': 's'}, 'data': {'k':"
                        + " %s}}";
        var responses =
                List.of(
                        api.send(
                                ADMIN,
                                "POST",
                                "/api/v1/namespaces/default/%73ecrets",
                                secret.formatted("'aHVudGVy'")),
                        api.send(
                                ADMIN,
                                "POST",
                                "/api/v1/namespaces/default/secrets",
                                secret.formatted("aHVudGVy")));

        assertThat(responses).extracting(HttpResponse::statusCode).containsExactly(201, 400);
        await().atMost(SOON).until(() -> comparable(log, responses).size() == 4);
        assertThat(Files.readString(log)).doesNotContain("aHVudGVy", ADMIN);
        assertThat(
                        node.node()
                                .control()
                                .state()
                                .list(ResourceType.SECRETS, Namespace.NONE)
                                .getFirst()
                                .content()
                                .toJson())
                .as("a new cluster encrypts by default")
                .doesNotContain("aHVudGVy");
    }

    @Test
    void recordsGrpcCallsAndTheirRefusals() throws Exception {
        assumeFalse(PEER);
        String ann = issuer.token("");
        for (String user :
                List.of(
                        ADMIN,
                        "guessed",
                        ann,
                        ann + "\n    as: boss\n    as-groups: ['system:masters']",
                        ADMIN + "\n    as: bob")) {
            Path kubeconfig =
                    Files.writeString(
                            folder.resolve("grpc"),
                            Files.readString(node.kubeconfig()).replace(ADMIN, user));
            ConfiguredNode.run(
                    "backup",
                    "create",
                    folder.resolve("backup" + user.length()),
                    "--kubeconfig",
                    kubeconfig,
                    "--grpc-port",
                    node.node().grpc().port());
        }

        await().untilAsserted(() ->
                assertThat(read(log))
                        .filteredOn(event -> event.text("requestURI").endsWith("/CreateBackup"))
                        .extracting(event ->
                                event.text("user", "username")
                                        + ">"
                                        + event.text("impersonatedUser", "username")
                                        + " "
                                        + event.text("responseStatus", "code"))
                        .containsExactlyInAnyOrder(
                                "admin> 200",
                                "> 401",
                                "ann> 403",
                                "ann>boss 403",
                                "admin>bob 403"));
    }

    @Test
    void recordsAStreamThatItsClientAbandonsAndARefusedAgent() throws Exception {
        assumeFalse(PEER);
        var request =
                FollowRequest.newBuilder()
                        .addTypes(ObjectType.newBuilder().setPlural("secrets"))
                        .build();
        try (var caller = node.grpcCaller()) {
            assertThatThrownBy(() ->
                            caller.stream(
                                    ReplicaServiceGrpcClient.Follow,
                                    request,
                                    _ -> {
                                        throw new IOException("enough");
                                    }))
                    .hasMessage("enough");
        }
        try (var stranger =
                HttpClient.newBuilder()
                        .sslContext(api.http().sslContext())
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            stranger.send(
                    HttpRequest.newBuilder(api.server().resolve("/portolan/v1/agents/x")).build(),
                    HttpResponse.BodyHandlers.discarding());
        }

        await().untilAsserted(() ->
                assertThat(read(log))
                        .filteredOn(
                                event -> event.text("requestURI").matches(".*/(Follow|agents/x)"))
                        .extracting(event ->
                                event.text("stage") + " " + event.text("responseStatus", "code"))
                        .containsExactlyInAnyOrder(
                                "ResponseStarted 200",
                                "ResponseComplete 499",
                                "ResponseComplete 404"));
    }

    @Test
    void recordsTheObjectsThatAFailedGrpcCallWrote() throws Exception {
        assumeFalse(PEER);
        var batch =
                PlaceBatchRequest.newBuilder()
                        .addManifests(
                                "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: unplaced}")
                        .build();
        try (var caller = node.grpcCaller()) {
            assertThatThrownBy(() -> caller.call(PlacementServiceGrpcClient.PlaceBatch, batch))
                    .hasMessageContaining("no policy selects");
        }

        await().untilAsserted(() ->
                assertThat(read(log))
                        .extracting(AuditEvents::summary)
                        .contains("admin patch serviceaccounts/unplaced 201"));
    }

    @Test
    void aRequestCannotDisguiseItsVerbOrObject() throws Exception {
        assumeFalse(PEER);
        String maps = MAPS.replace("default", "portolan-system");
        var responses =
                List.of(
                        api.send(
                                ADMIN,
                                "POST",
                                maps + "?includeObject=None",
                                "{'metadata': {'name': 'table'}}",
                                "Accept",
                                "application/json;as=Table;v=v1;g=meta.k8s.io"),
                        api.send(
                                ADMIN,
                                "GET",
                                maps + "?WATCH=1&FIELDSELECTOR=metadata.name=ignored",
                                ""),
                        api.send(ADMIN, "GET", maps + "?fieldSelector=metadata.name=x!=y", ""));

        assertThat(Document.parse(responses.getLast().body()).items("items")).isEmpty();
        await().untilAsserted(() ->
                assertThat(comparable(log, responses))
                        .extracting(AuditEvents::summary)
                        .containsExactly(
                                "admin create configmaps/table 201",
                                "admin list configmaps/ 200",
                                "admin list configmaps/x!=y 200"));
    }
}
