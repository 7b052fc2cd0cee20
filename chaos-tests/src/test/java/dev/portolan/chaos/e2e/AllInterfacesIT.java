package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests kubectl, gRPC and DNS together, while first the leader and then a member cluster lose
 * power.
 */
@EndToEnd
class AllInterfacesIT {
    private static final String NAMESPACE = "all-interfaces";
    private static final List<Integer> NODES = List.of(1, 2, 3);

    private static final String POLICY_AND_DNS_MANIFESTS =
            TestNamespace.policyManifest(
                            "shop",
                            TestNamespace.withFailover(TestNamespace.EVENLY, 5),
                            "apps/v1 Deployment")
                    + """
                    apiVersion: v1
                    kind: Service
                    metadata: {name: shop}
                    spec: {type: LoadBalancer, selector: {app: shop}, ports: [{port: 8088, targetPort: 8080}]}
                    ---
                    apiVersion: multicluster.x-k8s.io/v1beta1
                    kind: ServiceExport
                    metadata: {name: shop}
                    ---
                    apiVersion: portolan.dev/v1alpha1
                    kind: ZoneDelegation
                    metadata: {name: lab}
                    spec: {zone: lab.example, namespaces: ["*"]}
                    ---
                    apiVersion: portolan.dev/v1alpha1
                    kind: GlobalName
                    metadata: {name: shop}
                    spec:
                      hostname: shop.lab.example
                      service: shop
                      strategy: Failover
                      members: [{cluster: beta}, {cluster: alpha}]
                    """;

    private static final String WORKLOAD =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: shop, namespace: all-interfaces}
            spec:
              replicas: 3
              selector: {matchLabels: {app: shop}}
              template:
                metadata: {labels: {app: shop}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                    - name: httpd
                      image: busybox:1
                      command: [sh, -c, "mkdir /www; echo $NODE >/www/index.html; exec httpd -f -h /www -p 8080"]
                      env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
            """;

    private final LabFederation federation;
    private final List<Runnable> cleanups = new ArrayList<>();

    AllInterfacesIT(LabFederation federation) {
        this.federation = federation;
    }

    @Test
    void watchAndGlobalNameSurviveLossOfLeaderAndMember(@TempDir Path directory) throws Exception {
        assumeTrue(federation.controlNodes() == 3, "needs scripts/lab up --control-nodes 3");
        int leader = federation.leader();
        List<Integer> survivors = NODES.stream().filter(node -> node != leader).toList();
        LabKubectl control = federation.control(survivors.getFirst()).in(NAMESPACE);
        control.run("create", "namespace", NAMESPACE);
        cleanups.add(() -> control.run("delete", "namespace", NAMESPACE, "--wait=false"));
        control.apply(POLICY_AND_DNS_MANIFESTS);

        Path output = directory.resolve("output");
        Process grpcClient = startGrpcClient(output, leader, survivors);
        eventually(() ->
                assertThat(output)
                        .content()
                        .containsPattern("revision \\d+: .alpha=1, beta=1, gamma=1"));
        String alpha = provideLoadBalancer("alpha");
        String beta = provideLoadBalancer("beta");
        eventually(() -> assertServedBy("beta", beta, NODES));

        cleanups.add(this::awaitRecovery);
        cutPower("control-" + leader);
        assertThat(survivors).allSatisfy(node -> assertThat(dig(node)).isNotEmpty());
        eventually(() ->
                control.run(
                        "annotate",
                        "--overwrite",
                        "globalname/shop",
                        "written=without-the-leader"));
        eventually(() -> assertServedBy("beta", beta, survivors));

        cutPower("beta");
        eventually(() -> assertServedBy("alpha", alpha, survivors));
        eventually(() ->
                assertThat(output)
                        .content()
                        .containsPattern("(?s)trying.*(alpha=2, gamma=1|alpha=1, gamma=2)"));
        eventually(() -> assertThat(readyReplicas("alpha") + readyReplicas("gamma")).isEqualTo(3));

        control.run("delete", "deployment/shop", "--wait=false");
        assertThat(grpcClient.waitFor(Duration.ofMinutes(1))).as("the gRPC client exits").isTrue();
        assertThat(Files.readAllLines(output))
                .endsWith("removed")
                .filteredOn(line -> line.startsWith("revision"))
                .doesNotHaveDuplicates();
    }

    @AfterEach
    void restoreTheLab() {
        assertThat(cleanups.reversed()).allSatisfy(Runnable::run);
    }

    /**
     * Starts {@link PlaceAndWatch}. The client connects to the leader first, so losing the leader
     * breaks its watch.
     */
    private Process startGrpcClient(Path output, int leader, List<Integer> others)
            throws IOException {
        Path data = federation.controlKubeconfig(1).getParent();
        List<String> command =
                federation.inLabNetwork(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PlaceAndWatch.class.getName(),
                        Files.writeString(output.resolveSibling("shop.yaml"), WORKLOAD).toString(),
                        data.resolve("pki/ca.crt").toString(),
                        data.resolve("pki/admin.token").toString(),
                        address(leader) + ":8444",
                        address(others.getFirst()) + ":8444",
                        address(others.getLast()) + ":8444");
        Process grpcClient =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        cleanups.add(grpcClient::destroyForcibly);
        return grpcClient;
    }

    /**
     * Sets and returns the Service's load balancer address. The lab has no load balancer
     * controller, so this uses a node address, which kube-proxy serves.
     */
    private String provideLoadBalancer(String name) {
        LabKubectl member = federation.member(name).in(NAMESPACE);
        String address =
                member.field(
                        "nodes", "{.items[0].status.addresses[?(@.type=='InternalIP')].address}");
        String status = "status: {loadBalancer: {ingress: [{ip: " + address + "}]}}";
        eventually(() -> member.run("patch", "service/shop", "--subresource=status", "-p", status));
        return address;
    }

    private void assertServedBy(String member, String address, List<Integer> nodes) {
        assertThat(nodes).allSatisfy(node -> assertThat(dig(node)).isEqualTo(address));
        assertThat(
                        run(
                                "timeout",
                                "5",
                                "busybox",
                                "wget",
                                "-Y",
                                "off",
                                "-qO-",
                                "http://" + address + ":8088"))
                .startsWith(member);
    }

    private void cutPower(String name) {
        cleanups.add(() -> federation.lab("start", name));
        federation.lab("stop", name);
    }

    private void awaitRecovery() {
        eventually(() ->
                federation
                        .control()
                        .run("wait", "--for=condition=Ready", "memberclusters", "--all"));
    }

    private int readyReplicas(String member) {
        return federation
                .member(member)
                .in(NAMESPACE)
                .get("deployment/shop")
                .at("status", "readyReplicas")
                .asInt();
    }

    private String dig(int node) {
        return federation.dig(node, "shop.lab.example");
    }

    private String run(String... command) {
        return CommandResult.run(federation.inLabNetwork(command), "").success();
    }

    private static String address(int node) {
        return "172.31.240." + node;
    }
}
