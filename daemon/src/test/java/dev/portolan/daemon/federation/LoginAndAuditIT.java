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

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.grpc.placement.v1.PlaceBatchRequest;
import dev.portolan.grpc.placement.v1.PlaceRequest;
import dev.portolan.grpc.placement.v1.PlacementServiceGrpcClient;
import dev.portolan.grpc.replica.v1.FollowRequest;
import dev.portolan.grpc.replica.v1.ObjectType;
import dev.portolan.grpc.replica.v1.ReplicaServiceGrpcClient;
import dev.portolan.model.fixture.LocalKubeApiserver;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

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
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tests OIDC authentication and the audit log. With {@code -Dportolan.peer=true}, the same cases
 * run against a real kube-apiserver and record its audit events as the golden file.
 */
@Timeout(180)
@Tag("slow")
class LoginAndAuditIT {
    private static final boolean USE_KUBE_APISERVER = Boolean.getBoolean("portolan.peer");
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);
    private static final Path AUDIT_POLICY =
            Path.of("src/test/resources/audit/policy.yaml").toAbsolutePath();
    private static final String ADMIN_TOKEN = ConfiguredNode.ADMIN_TOKEN;
    private static final String CONFIG_MAPS_PATH = "/api/v1/namespaces/default/configmaps";
    private static final ComponentLifecycle LIFECYCLE = new ComponentLifecycle();

    @TempDir private static Path directory;
    private static FakeOidcIssuer issuer;
    private static ConfiguredNode node;
    private static BearerTokenClient api;
    private static Path log;

    @BeforeAll
    static void start() throws Exception {
        Vertx vertx = LIFECYCLE.addVertx();
        issuer = new FakeOidcIssuer(vertx, directory.resolve("issuer"));
        log = directory.resolve("audit.log");
        UserKubeconfig access =
                UserKubeconfig.find(
                        (USE_KUBE_APISERVER ? startKubeApiserver() : startNode(vertx)).toString(),
                        Map.of());
        api = BearerTokenClient.open(access, LIFECYCLE);
        await().atMost(AWAIT_TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        api.send(ADMIN_TOKEN, "GET", "/readyz", "").statusCode() == 200
                                && api.whoAmI(issuer.token("")).equals("ann"));
    }

    private static Path startNode(Vertx vertx) throws IOException {
        String oidc = "groupsClaim: groups, requiredClaims: [tenant=ours]";
        String audit = "audit: {path: '%s', policyFile: '%s'}".formatted(log, AUDIT_POLICY);
        Path home = directory.resolve("node");
        node = ConfiguredNode.startWithOidc(home, issuer, oidc, audit, vertx, LIFECYCLE);
        return node.kubeconfig();
    }

    private static Path startKubeApiserver() throws Exception {
        return LIFECYCLE
                .add(
                        "peer",
                        LocalKubeApiserver.start(
                                directory,
                                "--authorization-mode=RBAC",
                                "--audit-log-path=" + log,
                                "--audit-policy-file=" + AUDIT_POLICY,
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
    void validatesClaimsLikeKubernetes(String claims, String expected) throws Exception {
        assertThat(api.whoAmI(issuer.token(claims))).isEqualTo(expected);
    }

    @Test
    void refusesForgedTokens() throws Exception {
        String[] validParts = issuer.token("").split("\\.");
        String bossClaims = issuer.token("'email': 'boss'").split("\\.")[1];
        for (String forged :
                List.of(
                        validParts[0] + "." + bossClaims + "." + validParts[2],
                        Base64URL.encode("{\"alg\":\"none\"}") + "." + bossClaims + ".",
                        issuer.token(
                                "",
                                JWSAlgorithm.HS256,
                                new MACSigner(issuer.key().toPublicKey().getEncoded())),
                        issuer.token("", JWSAlgorithm.RS512, new RSASSASigner(issuer.key())),
                        validParts[0]
                                + "."
                                + Base64URL.encode("{\"a\":" + "[".repeat(4000))
                                + "."
                                + validParts[2],
                        Base64URL.encode("null") + ".e30.AA")) {
            assertThat(api.whoAmI(forged)).isEqualTo("401");
        }
    }

    @Test
    void refusesSystemIdentities() throws Exception {
        assumeFalse(USE_KUBE_APISERVER, "kube-apiserver accepts them");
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
        String configMap =
                "{'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': 'a'}, 'data': {'k':"
                        + " 'v'}}";
        List<HttpResponse<String>> responses =
                List.of(
                        api.send(ADMIN_TOKEN, "GET", "/healthz", ""),
                        api.send(ADMIN_TOKEN, "GET", CONFIG_MAPS_PATH + "/ignored", ""),
                        api.send(ADMIN_TOKEN, "POST", CONFIG_MAPS_PATH, configMap),
                        api.send(ADMIN_TOKEN, "POST", CONFIG_MAPS_PATH, configMap),
                        api.send(
                                ADMIN_TOKEN,
                                "PATCH",
                                CONFIG_MAPS_PATH + "/a",
                                "{'data': {'k': 'w'}}"),
                        api.send(ADMIN_TOKEN, "PUT", CONFIG_MAPS_PATH + "/a", configMap),
                        api.send(
                                ADMIN_TOKEN,
                                "GET",
                                CONFIG_MAPS_PATH + "?fieldSelector=metadata.name%3Da",
                                ""),
                        api.send(
                                ADMIN_TOKEN,
                                "GET",
                                CONFIG_MAPS_PATH + "?watch=true&timeoutSeconds=1",
                                ""),
                        api.send(ADMIN_TOKEN, "GET", "/api/v1/namespaces/default", ""),
                        api.send(
                                ADMIN_TOKEN,
                                "GET",
                                "/apis/apps/v1/namespaces/default/deployments/web/scale",
                                ""),
                        api.send(
                                ADMIN_TOKEN,
                                "GET",
                                CONFIG_MAPS_PATH,
                                "",
                                "Impersonate-User",
                                "bob",
                                "Impersonate-Group",
                                "dev"),
                        api.send(issuer.token(""), "GET", "/api/v1/secrets", ""),
                        api.send("guessed", "GET", CONFIG_MAPS_PATH, ""),
                        api.send(ADMIN_TOKEN, "DELETE", CONFIG_MAPS_PATH + "/a", ""),
                        api.send(ADMIN_TOKEN, "DELETE", CONFIG_MAPS_PATH, ""),
                        api.send(ADMIN_TOKEN, "GET", "/version", ""));
        Path expected = AUDIT_POLICY.resolveSibling("kube-apiserver.jsonl");
        if (USE_KUBE_APISERVER) {
            await().atMost(AWAIT_TIMEOUT)
                    .until(() -> !comparable(log, List.of(responses.getLast())).isEmpty());
            Files.write(
                    expected, comparable(log, responses).stream().map(Document::toJson).toList());
        }

        await().untilAsserted(() ->
                assertThat(comparable(log, responses)).containsExactlyElementsOf(read(expected)));
    }

    @Test
    void keepsSecretsAndTokensOutOfTheLog() throws Exception {
        assumeFalse(USE_KUBE_APISERVER, "kube-apiserver logs the bodies");
        String secret =
                "{'apiVersion': 'v1', 'kind': 'Secret', 'metadata': {'name': 's'}, 'data': {'k':"
                        + " %s}}";
        var responses =
                List.of(
                        api.send(
                                ADMIN_TOKEN,
                                "POST",
                                "/api/v1/namespaces/default/%73ecrets",
                                secret.formatted("'aHVudGVy'")),
                        api.send(
                                ADMIN_TOKEN,
                                "POST",
                                "/api/v1/namespaces/default/secrets",
                                secret.formatted("aHVudGVy")));

        assertThat(responses).extracting(HttpResponse::statusCode).containsExactly(201, 400);
        await().atMost(AWAIT_TIMEOUT).until(() -> comparable(log, responses).size() == 4);
        assertThat(Files.readString(log)).doesNotContain("aHVudGVy", ADMIN_TOKEN);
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
    void auditsAllowedAndDeniedGrpcCalls() throws Exception {
        assumeFalse(USE_KUBE_APISERVER);
        String ann = issuer.token("");
        for (String user :
                List.of(
                        ADMIN_TOKEN,
                        "guessed",
                        ann,
                        ann + "\n    as: boss\n    as-groups: ['system:masters']",
                        ADMIN_TOKEN + "\n    as: bob")) {
            Path kubeconfig =
                    Files.writeString(
                            directory.resolve("grpc"),
                            Files.readString(node.kubeconfig()).replace(ADMIN_TOKEN, user));
            ConfiguredNode.run(
                    "backup",
                    "create",
                    directory.resolve("backup" + user.length()),
                    "--kubeconfig",
                    kubeconfig,
                    "--grpc-port",
                    node.node().grpc().port());
        }

        await().untilAsserted(() ->
                assertThat(read(log))
                        .filteredOn(event -> event.text("requestURI").endsWith("/CreateBackup"))
                        .extracting(AuditEvents::callerAndStatus)
                        .containsExactlyInAnyOrder(
                                "admin> 200",
                                "> 401",
                                "ann> 403",
                                "ann>boss 403",
                                "admin>bob 403"));
    }

    @Test
    void auditsCancelledStreamAndRejectedAgentRequest() throws Exception {
        assumeFalse(USE_KUBE_APISERVER);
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
        api.getAnonymously("/portolan/v1/agents/x");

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
        assumeFalse(USE_KUBE_APISERVER);
        api.send(
                ADMIN_TOKEN,
                "POST",
                "/apis/portolan.dev/v1alpha1/namespaces/default/placementpolicies",
"""
{'metadata': {'name': 'twice'}, 'spec': {'resourceSelectors': [
  {'apiVersion': 'v1', 'kind': 'Service', 'name': 'twice'}]}}
""");
        // Each manifest is valid until the other one is stored.
        String manifest = "apiVersion: v1\nkind: Service\nmetadata: {name: twice}\nspec: ";
        var batch =
                PlaceBatchRequest.newBuilder()
                        .addManifests(manifest + "{ports: [{port: 80}]}")
                        .addManifests(manifest + "{clusterIP: None}")
                        .build();
        try (var caller = node.grpcCaller()) {
            await().untilAsserted(() ->
                    assertThatThrownBy(
                                    () -> caller.call(PlacementServiceGrpcClient.PlaceBatch, batch))
                            .hasMessageContaining("may not change"));
        }

        await().untilAsserted(() ->
                assertThat(read(log))
                        .extracting(AuditEvents::summary)
                        .contains("admin patch services/twice 201"));
    }

    @Test
    void recordsNoDecisionBeforeAuthorization() throws Exception {
        assumeFalse(USE_KUBE_APISERVER);
        api.send(ADMIN_TOKEN, "GET", "/api/v1/configmaps/undecided", "", "Impersonate-User", "bob");

        await().untilAsserted(() ->
                assertThat(read(log))
                        .filteredOn(event -> event.text("requestURI").endsWith("/undecided"))
                        .extracting(
                                event -> event.text("annotations", "authorization.k8s.io/decision"))
                        .containsExactly(""));
    }

    @Test
    void namesTheObjectOfAGrpcDryRun() throws Exception {
        assumeFalse(USE_KUBE_APISERVER);
        var request =
                PlaceRequest.newBuilder()
                        .setDryRun(true)
                        .setManifest("{apiVersion: v1, kind: ConfigMap, metadata: {name: tried}}")
                        .build();
        try (var caller = node.grpcCaller()) {
            assertThatThrownBy(() -> caller.call(PlacementServiceGrpcClient.Place, request))
                    .hasMessageContaining("no policy selects");
        }

        await().untilAsserted(() ->
                assertThat(read(log))
                        .filteredOn(event -> event.text("requestURI").endsWith("/Place"))
                        .map(event ->
                                event.text("annotations", "authorization.portolan.dev/access-0"))
                        .singleElement()
                        .asString()
                        .contains("patch", "configmaps", "default", "tried"));
    }

    @Test
    void aRequestCannotDisguiseItsVerbOrObject() throws Exception {
        assumeFalse(USE_KUBE_APISERVER);
        String configMapsPath = CONFIG_MAPS_PATH.replace("default", "portolan-system");
        var responses =
                List.of(
                        api.send(
                                ADMIN_TOKEN,
                                "POST",
                                configMapsPath + "?includeObject=None",
                                "{'metadata': {'name': 'table'}}",
                                "Accept",
                                "application/json;as=Table;v=v1;g=meta.k8s.io"),
                        api.send(
                                ADMIN_TOKEN,
                                "GET",
                                configMapsPath + "?WATCH=1&FIELDSELECTOR=metadata.name=ignored",
                                ""),
                        api.send(
                                ADMIN_TOKEN,
                                "GET",
                                configMapsPath + "?fieldSelector=metadata.name=x!=y",
                                ""));

        assertThat(Document.parse(responses.getLast().body()).items("items")).isEmpty();
        assertThat(List.of("=table", "table,", "%20table", "table/zzz"))
                .map(name ->
                        api.send(
                                        ADMIN_TOKEN,
                                        "GET",
                                        configMapsPath
                                                + "/"
                                                + name
                                                + "?watch=true&timeoutSeconds=1",
                                        "")
                                .statusCode())
                .containsExactly(400, 400, 400, 404);
        await().untilAsserted(() ->
                assertThat(comparable(log, responses))
                        .extracting(AuditEvents::summary)
                        .containsExactly(
                                "admin create configmaps/table 201",
                                "admin list configmaps/ 200",
                                "admin list configmaps/x!=y 200"));
    }
}
