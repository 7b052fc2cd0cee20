package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies invalid input to a running federation with the real kubectl. Each mistake must produce
 * one clear message and leave existing objects unchanged.
 */
@Timeout(200)
@Tag("slow")
class BadInputIT {
    private static final int NETWORK_OCTET = 33;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);
    private static final String DEPLOYMENT =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: web}
            spec:
              replicas: 2
              selector: {matchLabels: {app: web}}
              template:
                metadata: {labels: {app: web}}
                spec:
                  containers:
                    - name: server
                      image: registry.example.org/web:1
                      resources: {requests: {cpu: 100m}}
            """;

    @TempDir private static Path home;
    private static TestFederation federation;
    private static IsolatedKubectl kubectl;

    @BeforeAll
    static void start() throws Exception {
        Path binary = ExternalPrograms.kubectl();
        federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(1).onFreePorts(NETWORK_OCTET), 1);
        kubectl = new IsolatedKubectl(binary, federation.kubeconfig(), home);
        assertThat(kubectl.apply("web.yaml", DEPLOYMENT))
                .isEqualTo(new IsolatedKubectl.Result(0, "deployment.apps/web created\n", ""));
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void rejectsCreateWithUnknownField() throws Exception {
        assertRejected(
                DEPLOYMENT
                        .replace("name: web", "name: other")
                        .replace("replicas: 2", "replicaz: 3"),
                """
                Error from server (BadRequest): error when creating "FILE": strict decoding error: \
                unknown field "spec.replicaz"
                """);
    }

    @Test
    void rejectsUpdateWithUnknownField() throws Exception {
        List<String> before = storedSpecs();
        IsolatedKubectl.Result result =
                kubectl.apply("refused.yaml", DEPLOYMENT.replace("replicas: 2", "replicaz: 3"));
        assertThat(result.exitCode()).isEqualTo(1);

        assertThat(result.err())
                .startsWith("The request is invalid: patch: ")
                .endsWith(": strict decoding error: unknown field \"spec.replicaz\"\n");
        assertThat(storedSpecs()).isEqualTo(before);
    }

    @Test
    void rejectsInvalidQuantity() throws Exception {
        assertRejected(
                DEPLOYMENT.replace("cpu: 100m", "cpu: a lot"),
                """
                The Deployment "web" is invalid: patch: Invalid value: \
                spec.template.spec.containers[0].resources.requests[cpu]: Invalid value: "a lot": \
                must be a quantity, such as 250m, 1.5, 512Mi, 2G
                """);
    }

    @Test
    void rejectsPolicyWithoutSelectors() throws Exception {
        assertRejected(
                policy("empty", "resourceSelectors: []"),
                """
                The PlacementPolicy "empty" is invalid: spec: Invalid value: a policy needs at \
                least one entry in resourceSelectors
                """);
    }

    @Test
    void appliesNothingFromMalformedYaml() throws Exception {
        assertRejected(
                DEPLOYMENT + "  : }",
                """
                error: error parsing FILE: error converting YAML to JSON: yaml: line 13: did not \
                find expected key
                """);
    }

    @Test
    void warnsOfAPolicyThatSelectsNothing() throws Exception {
        assertThat(
                        kubectl.apply(
                                "selects-nothing.yaml",
                                policy(
                                        "selects-nothing",
                                        "resourceSelectors: [{apiVersion: apps/v1, kind:"
                                                + " Deployment, name: wbe}]")))
                .isEqualTo(
                        new IsolatedKubectl.Result(
                                0,
                                "placementpolicy.portolan.dev/selects-nothing created\n",
                                "Warning: PlacementPolicy default/selects-nothing selects nothing"
                                        + " yet: no object matches spec.resourceSelectors apps/v1"
                                        + " Deployment wbe\n"));
        assertThat(federation.placement(Namespace.of("default"), "web-deployment")).isEmpty();
    }

    @Test
    void warnsOfAClusterThatHasNotJoined() throws Exception {
        kubectl.apply("raft.yaml", DEPLOYMENT.replace("name: web", "name: raft"));
        assertThat(
                        kubectl.apply(
                                "atlantis.yaml",
                                """
                                apiVersion: portolan.dev/v1alpha1
                                kind: ClusterPlacementPolicy
                                metadata: {name: atlantis}
                                spec:
                                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: raft}]
                                  clusterAffinity: {clusterNames: [atlantis]}
                                """))
                .isEqualTo(
                        new IsolatedKubectl.Result(
                                0,
                                "clusterplacementpolicy.portolan.dev/atlantis created\n",
                                "Warning: ClusterPlacementPolicy atlantis names cluster"
                                        + " \"atlantis\", which has not joined the federation\n"));
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(federation.placement(Namespace.of("default"), "raft-deployment"))
                                .get()
                                .satisfies(raft -> {
                                    assertThat(raft.spec().clusters()).isEmpty();
                                    assertThat(raft.status().unplaced()).isEqualTo(2);
                                }));
    }

    @Test
    void reportsInvalidCredentialsInMemberStatus() throws Exception {
        assertThat(
                        kubectl.apply(
                                        "lisbon.yaml",
                                        """
                                        apiVersion: v1
                                        kind: Secret
                                        metadata: {name: member-lisbon, namespace: portolan-system}
                                        stringData: {token: secret, ca.crt: "this is no certificate"}
                                        ---
                                        apiVersion: portolan.dev/v1alpha1
                                        kind: MemberCluster
                                        metadata: {name: lisbon}
                                        spec:
                                          endpoint: https://127.0.0.1:1
                                          credentialsRef: {namespace: portolan-system, name: member-lisbon}
                                        """)
                                .exitCode())
                .isZero();
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(readyCondition(new ClusterName("lisbon")))
                                .get()
                                .returns(false, Condition::isTrue)
                                .extracting(Condition::message)
                                .asString()
                                .startsWith("Secret portolan-system/member-lisbon, key ca.crt: "));
        assertThat(readyCondition(new ClusterName("aws-frankfurt")))
                .get()
                .matches(Condition::isTrue);
    }

    @Test
    void reportsInvalidKubeconfigInMemberStatus() throws Exception {
        assertThat(
                        kubectl.apply(
                                        "porto.yaml",
                                        """
                                        apiVersion: v1
                                        kind: Secret
                                        metadata: {name: member-porto, namespace: portolan-system}
                                        stringData:
                                          kubeconfig: |
                                            apiVersion: v1
                                            kind: Config
                                            clusters: [{name: porto, cluster: {server: "https://127.0.0.1:1"}}
                                            users: [{name: me, user: {token: top-secret}}]
                                        ---
                                        apiVersion: portolan.dev/v1alpha1
                                        kind: MemberCluster
                                        metadata: {name: porto}
                                        spec:
                                          credentialsRef: {namespace: portolan-system, name: member-porto}
                                        """)
                                .exitCode())
                .isZero();
        String expectedError =
                "Secret portolan-system/member-porto, key kubeconfig, line 4, column 1 is not"
                        + " YAML: expected ',' or ']', but got <scalar>";
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(readyCondition(new ClusterName("porto")))
                                .get()
                                .returns(false, Condition::isTrue)
                                .returns("KubeconfigInvalid", Condition::reason)
                                .returns(expectedError, Condition::message));
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(kubectl.run("describe", "membercluster", "porto").out())
                                .containsPattern(
                                        "Warning +KubeconfigInvalid .*"
                                                + Pattern.quote(expectedError)));
        assertThat(readyCondition(new ClusterName("aws-frankfurt")))
                .get()
                .matches(Condition::isTrue);
    }

    @Test
    void rejectsMemberWithoutEndpointOrCredentials() throws Exception {
        assertRejected(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: MemberCluster
                metadata: {name: nowhere}
                spec: {region: eu}
                """,
                """
                The MemberCluster "nowhere" is invalid: spec: Invalid value: a member needs an \
                endpoint, such as https://10.0.0.1:6443, or a credentialsRef to a Secret with a \
                kubeconfig
                """);
    }

    /**
     * Asserts that applying the manifest fails with this error and changes no Deployment or policy.
     *
     * @param expectedError the expected error, with FILE in place of the manifest's path
     */
    private static void assertRejected(String manifest, String expectedError)
            throws IOException, InterruptedException {
        List<String> before = storedSpecs();
        IsolatedKubectl.Result result = kubectl.apply("refused.yaml", manifest);
        String file = home.resolve("refused.yaml").toString();
        assertThat(result)
                .isEqualTo(new IsolatedKubectl.Result(1, "", expectedError.replace("FILE", file)));
        assertThat(storedSpecs()).isEqualTo(before);
    }

    private static List<String> storedSpecs() {
        return Stream.of(
                        "/apis/apps/v1/namespaces/default/deployments",
                        "/apis/portolan.dev/v1alpha1/namespaces/default/placementpolicies")
                .flatMap(path -> federation.client().list(path).stream())
                .map(object -> object.name() + " " + object.at("spec"))
                .toList();
    }

    private static String policy(String name, String spec) {
        return "apiVersion: portolan.dev/v1alpha1\nkind: PlacementPolicy\nmetadata: {name: "
                + name
                + "}\nspec:\n  "
                + spec
                + "\n";
    }

    private static Optional<Condition> readyCondition(ClusterName member) {
        return federation.members().stream()
                .filter(candidate -> candidate.name().equals(member))
                .map(MemberCluster::status)
                .flatMap(status -> status.conditions().stream())
                .filter(condition -> condition.type().equals("Ready"))
                .findFirst();
    }
}
