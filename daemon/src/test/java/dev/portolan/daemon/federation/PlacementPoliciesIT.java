package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tests the placement features that docs/concepts/comparison.md compares with other multi-cluster
 * schedulers. Each case applies a policy with the real kubectl and checks the resulting Placement.
 */
@Timeout(200)
@Tag("slow")
class PlacementPoliciesIT {
    private static final int NETWORK_OCTET = 53;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    @TempDir private static Path home;
    private static KubectlFederation federation;

    /** Starts five members at three sites. Tokyo is tainted, and Oregon is the cheapest. */
    @BeforeAll
    static void start() throws Exception {
        federation = KubectlFederation.start(5, NETWORK_OCTET, home);
        for (String site :
                List.of(
                        "aws-frankfurt site=eu",
                        "gcp-london site=eu",
                        "azure-virginia site=us",
                        "aws-oregon site=us tier=gold",
                        "gcp-tokyo site=asia")) {
            federation.run(("label membercluster " + site).split(" "));
        }
        patchMember(
                "gcp-tokyo",
                """
                {"taints": [{"key": "reserved", "effect": "NoSchedule"}], "costPerCoreHour": 0.05}\
                """);
        patchMember("aws-oregon", "{\"costPerCoreHour\": 0.01}");
        patchMember("azure-virginia", "{\"costPerCoreHour\": 0.05}");
        patchMember("gcp-london", "{\"costPerCoreHour\": 0.05}");
        patchMember("aws-frankfurt", "{\"costPerCoreHour\": 0.05}");
    }

    private static void patchMember(String member, String spec) throws Exception {
        federation.run(
                "patch", "membercluster", member, "--type=merge", "-p", "{\"spec\": " + spec + "}");
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    static Stream<Arguments> policies() {
        return Stream.of(
                policyCase(
                        "duplicated",
                        2,
                        "replicas: {mode: Duplicate}",
                        "aws-frankfurt=2 aws-oregon=2 azure-virginia=2 gcp-london=2"),
                policyCase(
                        "static-weights",
                        6,
                        """
                        replicas:
                            mode: Divide
                            division: Weighted
                            perCluster:
                              - {clusters: {clusterNames: [aws-frankfurt]}, weight: 2}
                              - {clusters: {clusterNames: [gcp-london]}, weight: 1}\
                        """,
                        "aws-frankfurt=4 gcp-london=2"),
                policyCase(
                        "weights-with-a-maximum",
                        8,
                        """
                        replicas:
                            mode: Divide
                            division: Weighted
                            perCluster:
                              - {clusters: {clusterNames: [aws-frankfurt]}, weight: 9, max: 2}
                              - {clusters: {exclude: [aws-oregon]}}\
                        """,
                        "aws-frankfurt=2 azure-virginia=3 gcp-london=3"),
                policyCase(
                        "evenly",
                        4,
                        "replicas: {mode: Divide, division: Even}",
                        "aws-frankfurt=1 aws-oregon=1 azure-virginia=1 gcp-london=1"),
                policyCase(
                        "by-free-capacity",
                        12,
                        """
                        clusterAffinity: {clusterNames: [aws-frankfurt, azure-virginia]}
                          replicas: {mode: Divide, division: Capacity}\
                        """,
                        "aws-frankfurt=[78] azure-virginia=[45]"),
                policyCase(
                        "packed",
                        3,
                        """
                        clusterAffinity: {clusterNames: [aws-frankfurt, azure-virginia]}
                          replicas: {mode: Divide, division: Pack}\
                        """,
                        "\\S+=3"),
                policyCase(
                        "at-most-two-each",
                        6,
                        """
                        clusterAffinity: {exclude: [aws-oregon]}
                          replicas: {mode: Divide, division: Pack, perCluster: [{max: 2}]}\
                        """,
                        "aws-frankfurt=2 azure-virginia=2 gcp-london=2"),
                policyCase(
                        "over-three-providers",
                        3,
                        """
                        clusterAffinity: {exclude: [aws-oregon]}
                          spread: [{topologyKey: provider, minGroups: 3}]
                          replicas: {mode: Divide, division: Pack}\
                        """,
                        "aws-frankfurt=1 azure-virginia=1 gcp-london=1"),
                policyCase(
                        "over-two-sites",
                        2,
                        """
                        clusterAffinity: {exclude: [gcp-london, aws-oregon]}
                          spread: [{topologyKey: site, minGroups: 2}]
                          replicas: {mode: Divide, division: Pack}\
                        """,
                        "aws-frankfurt=1 azure-virginia=1"),
                policyCase(
                        "one-first-then-the-other",
                        5,
                        """
                        clusterGroups:
                            - {name: own, clusterAffinity: {clusterNames: [aws-frankfurt]}}
                            - {name: cloud, clusterAffinity: {clusterNames: [azure-virginia]}}
                          replicas: {mode: Divide, division: Pack, perCluster: [{max: 3}]}\
                        """,
                        "aws-frankfurt=3 azure-virginia=2"),
                policyCase(
                        "cheapest",
                        1,
                        """
                        scoreWeights: {cost: 10}
                          replicas: {mode: Divide, division: Pack}\
                        """,
                        "aws-oregon=1"),
                policyCase(
                        "near-its-users",
                        1,
                        """
                        latency: {clients: [{cluster: gcp-tokyo, share: 1}]}
                          tolerations: [{key: reserved, operator: Exists}]
                          scoreWeights: {latency: 10}
                          replicas: {mode: Divide, division: Pack}\
                        """,
                        "gcp-tokyo=1"),
                policyCase(
                        "by-an-expression",
                        1,
                        """
                        clusterAffinity: {celExpressions: ["cluster.labels['tier'] == 'gold'"]}
                          replicas: {mode: Divide, division: Pack}\
                        """,
                        "aws-oregon=1"),
                policyCase(
                        "all-or-none",
                        5000,
                        "replicas: {mode: Divide, division: Pack, allOrNothing: true}",
                        ""));
    }

    /**
     * Returns one test case.
     *
     * @param expectedPlacement a regular expression for the acceptable {@code cluster=replicas}
     *     lists
     */
    private static Arguments policyCase(
            String name, int replicas, String policy, String expectedPlacement) {
        return Arguments.of(name, replicas, policy, expectedPlacement);
    }

    @ParameterizedTest(name = "{0}: {3}")
    @MethodSource("policies")
    void placesReplicasAccordingToPolicy(
            String name, int replicas, String policy, String expectedPlacement) throws Exception {
        federation.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: %1$s}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: %1$s}]
                  %3$s
                ---
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: %1$s, labels: {app: %1$s}}
                spec:
                  replicas: %2$d
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec:
                      containers:
                        - name: server
                          image: registry.example.org/server:1
                          resources: {requests: {cpu: 100m, memory: 64Mi}}
                """
                        .formatted(name, replicas, policy));
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        federation
                                                .run(
                                                        "get",
                                                        "placement",
                                                        name + "-deployment",
                                                        "-o",
                                                        "jsonpath={range .spec.clusters[*]}"
                                                                + "{.cluster}={.replicas} {end}")
                                                .strip())
                                .matches(expectedPlacement));
    }
}
