package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.fixture.LabLayout;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests managed gateways on the lab's separate networks; {@code scripts/gateway-story} runs it. The
 * load balancer of alpha has an address, that of beta a host name, and gamma takes no calls.
 */
@EndToEnd
@Tag("long")
@Tag("gateways")
class GatewayIT {
    private static final String NAMESPACE = "gateways";
    private static final String DOMAIN = ".gateways.svc.clusterset.local.";
    private static final String FAILED = "failed";
    private static final String POD =
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: %1$s, labels: {app: web}}
            spec:
              hostname: %1$s
              subdomain: pods
              terminationGracePeriodSeconds: 1
              containers:
                - name: main
                  image: busybox:1
                  # Without a request, the pod gets no CPU for seconds while all gateways of the lab reload.
                  resources: {requests: {cpu: 100m}}
                  command: [sh, -c, "echo %2$s >/tmp/index.html; echo %1$s >/tmp/name; httpd -h /tmp -p 8080; exec nc -ll -p 7000 -e cat"]
            ---
            """;
    private static final String EXPORT =
            """
            apiVersion: v1
            kind: Service
            metadata: {name: %1$s}
            spec: {%2$s selector: {app: web}, ports: [{name: http, port: 8080}, {name: echo, port: 7000}, {name: udp, port: 7000, protocol: UDP}]}
            ---
            apiVersion: multicluster.x-k8s.io/v1beta1
            kind: ServiceExport
            metadata: {name: %1$s}
            ---
            """;

    private static final String POSTGRES =
            """
            apiVersion: v1
            kind: Pod
            metadata: {name: db-0, labels: {app: db}}
            spec:
              hostname: db-0
              subdomain: db
              containers: [{name: main, image: "localhost/postgres:15", args: [postgres, -c, wal_level=logical], volumeMounts: [{name: data, mountPath: /var/lib/postgresql}]}]
              volumes: [{name: data, emptyDir: {}}]
            ---
            {apiVersion: v1, kind: Service, metadata: {name: db}, spec: {clusterIP: None, selector: {app: db}, ports: [{port: 5432}]}}
            ---
            {apiVersion: multicluster.x-k8s.io/v1beta1, kind: ServiceExport, metadata: {name: db}}
            """;

    private final LabFederation federation;
    private final LabKubectl alpha;
    private final LabKubectl beta;
    private final LabKubectl gamma;

    GatewayIT(LabFederation federation) {
        this.federation = federation;
        alpha = federation.member("alpha").in(NAMESPACE);
        beta = federation.member("beta").in(NAMESPACE);
        gamma = federation.member("gamma").in(NAMESPACE);
    }

    @BeforeAll
    void export() {
        assumeTrue(
                Files.exists(LabLayout.clusterDirectory("separate-networks")),
                "needs scripts/lab up --separate-networks");
        for (String name : LabFederation.MEMBERS) {
            LabKubectl member = federation.member(name).in(NAMESPACE);
            member.apply("{apiVersion: v1, kind: Namespace, metadata: {name: gateways}}");
            eventually(() ->
                    member.apply(
                            POD.formatted("web-0", name)
                                    + EXPORT.formatted("web", "")
                                    + EXPORT.formatted("pods", "clusterIP: None,")));
        }
        String near = EXPORT.formatted("near", "trafficDistribution: PreferClose,");
        alpha.apply(near);
        beta.apply(
                near
                        + POD.formatted("web-1", "beta")
                        + POD.formatted("web-2", "beta")
                        + EXPORT.formatted("remote", "")
                        + EXPORT.formatted("guarded", ""));
    }

    @BeforeEach
    void awaitRoutes() {
        eventually(() -> assertThat(calls(alpha, "web", 40)).containsOnly("alpha", "beta"));
        eventually(
                () -> assertThat(calls(gamma, "web", 40)).containsOnly("alpha", "beta", "gamma"));
    }

    @Test
    void dividesCallsByReadyEndpointsAndLeavesOutAMemberBehindNat() {
        eventually(() ->
                assertThat(calls(beta, "web", 300))
                        .containsOnly("alpha", "beta")
                        .filteredOn("alpha"::equals)
                        .hasSizeBetween(55, 95));
        assertThat(alpha.field("serviceimport/web", "{.status.conditions}"))
                .contains("no route to the endpoints in gamma");
        assertThat(federation.portolan("doctor", "gamma").out()).contains("cannot be called");
        assertThat(
                        federation
                                .lab("exec", "alpha", "iptables", "-t", "nat", "-S")
                                .lines()
                                .filter(rule -> rule.matches(".*route-.*-m udp -j DNAT.*")))
                .as("UDP leads only to the member's own pod")
                .isNotEmpty()
                .allMatch(rule -> rule.endsWith(":7000"));
    }

    @Test
    void reachesSinglePodsOfAHeadlessService() {
        eventually(() -> assertThat(calls(alpha, "web-1.beta.pods", 5)).containsOnly("beta"));
        eventually(() -> assertThat(calls(gamma, "web-0.alpha.pods", 5)).containsOnly("alpha"));
        // The C library would always choose an address in the client's own subnet.
        String callEach =
                "for ip in $(nslookup -type=a pods"
                        + DOMAIN
                        + " | sed -n 's/^Address: //p'); do timeout 3 wget -qO- $ip:8080; done";
        eventually(() ->
                assertThat(beta.exec("web-0", callEach).lines())
                        .containsExactlyInAnyOrder("alpha", "beta", "beta", "beta"));
        beta.exec("web-2", "echo second >/tmp/own");
        assertThat(alpha.exec("web-0", "wget -qO- web-2.beta.pods" + DOMAIN + ":8080/own"))
                .isEqualTo("second");
    }

    @Test
    void aPodWithoutAHostNameHasTheSameNameInEveryMember() {
        // The pods' subdomain names another Service, so they have no host names in this one.
        beta.apply(EXPORT.formatted("unnamed", "clusterIP: None,"));
        List<String> names =
                Stream.of("web-0", "web-1", "web-2")
                        .map(pod ->
                                beta.field("pod/" + pod, "{.status.podIP}").replace('.', '-')
                                        + ".beta.unnamed")
                        .toList();

        for (LabKubectl member : List.of(alpha, beta, gamma)) {
            eventually(() ->
                    assertThat(
                                    member.exec(
                                            "web-0",
                                            "nslookup -type=srv _http._tcp.unnamed" + DOMAIN))
                            .contains(names));
            eventually(() ->
                    assertThat(
                                    member.exec(
                                            "web-0",
                                            "timeout 3 wget -qO- "
                                                    + names.get(1)
                                                    + DOMAIN
                                                    + ":8080/name"))
                            .isEqualTo("web-1"));
        }
    }

    @Test
    void anExporterBehindGatewaysHasAnEndpointSlice() {
        eventually(() ->
                assertThat(
                                alpha.run(
                                        "get",
                                        "endpointslices",
                                        "-l",
                                        "multicluster.kubernetes.io/service-name=remote,multicluster.kubernetes.io/source-cluster=beta",
                                        "-o=jsonpath={.items[*].endpoints[*].addresses[0]}"))
                        .isNotEmpty()
                        .isEqualTo(alpha.field("serviceimport/remote", "{.spec.ips[0]}")));
    }

    @Test
    void aServiceWithoutReadyPodsRefusesConnections() {
        String export = EXPORT.formatted("idle", "");
        beta.apply(export);
        eventually(() -> assertThat(calls(alpha, "idle", 3)).containsOnly("beta"));

        beta.apply(export.replace("{app: web}", "{app: none}"));
        for (LabKubectl member : List.of(alpha, beta, gamma)) {
            eventually(() ->
                    assertThat(
                                    member.exec(
                                            "web-0",
                                            "timeout 3 wget -qO- idle"
                                                    + DOMAIN
                                                    + ":8080 2>&1; true"))
                            .contains("Connection refused"));
        }

        beta.apply(export);
        eventually(() -> assertThat(calls(alpha, "idle", 3)).containsOnly("beta"));
    }

    @Test
    void aServersResetReachesTheClient() {
        beta.apply(
                EXPORT.formatted("rude", "").replace("port: 8080", "port: 8080, targetPort: 9000"));
        // The kernel resets a connection that is closed with an unread request.
        for (String pod : List.of("web-0", "web-1", "web-2")) {
            beta.exec(pod, "nc -ll -p 9000 -e sleep 1 </dev/null >/dev/null 2>&1 &");
        }
        String call = "timeout 5 wget -qO- rude%s:8080 2>&1; true";
        eventually(() ->
                assertThat(beta.exec("web-0", call.formatted("")))
                        .contains("Connection reset by peer"));
        for (LabKubectl member : List.of(alpha, beta)) {
            eventually(() ->
                    assertThat(member.exec("web-0", call.formatted(DOMAIN)))
                            .contains("Connection reset by peer"));
        }
    }

    @Test
    void aClientWithAffinityKeepsItsPodThroughBothReplicasAndWithoutTheControlCluster() {
        List<String> pods = List.of("web-0", "web-1", "web-2");
        pods.forEach(pod -> beta.run("label", "--overwrite", "pod/" + pod, "sticky=yes"));
        beta.apply(
                EXPORT.formatted("sticky", "sessionAffinity: ClientIP,")
                        .replace("{app: web}", "{sticky: 'yes'}"));
        for (LabKubectl member : List.of(alpha, beta, gamma)) {
            eventually(() -> assertThat(stickyPods(member)).singleElement().isIn(pods));
        }
        Set<String> first = stickyPods(alpha);
        beta.in("portolan-system").run("rollout", "restart", "deployment/portolan-gateway");
        awaitRollout(beta);
        eventually(() -> assertThat(stickyPods(alpha)).as("through new replicas").isEqualTo(first));

        federation.lab("stop", "control-1");
        try {
            first.forEach(pod -> beta.run("label", "pod/" + pod, "sticky-"));
            eventually(
                    () -> assertThat(stickyPods(alpha)).singleElement().isIn(pods).isNotIn(first));
        } finally {
            federation.lab("start", "control-1");
        }
    }

    @Test
    void postgresReplicatesBetweenMembersByAPodsName() {
        for (String member : List.of("alpha", "beta")) {
            federation.loadImage(member, "scripts/postgres-image");
            federation.member(member).in(NAMESPACE).apply(POSTGRES);
        }
        List.of(alpha, beta)
                .forEach(member ->
                        eventually(() -> sql(member, "create table orders (id int primary key)")));
        sql(beta, "create publication orders for table orders; insert into orders values (1)");

        eventually(() ->
                sql(
                        alpha,
                        "create subscription orders connection 'host=db-0.beta.db"
                                + DOMAIN
                                + " user=postgres' publication orders"));
        try {
            sql(beta, "insert into orders select generate_series(2, 1000)");
            eventually(
                    () -> assertThat(sql(alpha, "select count(*) from orders")).isEqualTo("1000"));
            assertThat(doctor("db-0", "remote.gateways").success())
                    .as("from a pod with bash")
                    .containsPattern("OK +connection");
        } finally {
            List.of(alpha, beta).forEach(member -> member.run("delete", "pod/db-0"));
        }
    }

    @Test
    void doctorSeesAClosedPortBehindBothGateways() {
        beta.apply(
                EXPORT.formatted("closed", "").replace("port: 8080", "port: 8080, targetPort: 9"));

        assertThat(doctor("web-0", "remote.gateways").success())
                .contains("through both gateways")
                .containsPattern("OK +connection");
        eventually(() ->
                assertThat(doctor("web-0", "closed.gateways").out())
                        .containsPattern("FAILED +connection.*closes it"));

        beta.apply(
                EXPORT.formatted("late", "").replace("port: 8080", "port: 8080, targetPort: 7001"));
        List.of("web-0", "web-1", "web-2")
                .forEach(pod -> beta.exec(pod, "nc -ll -p 7001 -e sleep 8 >/dev/null 2>&1 &"));
        eventually(() ->
                assertThat(doctor("web-0", "late.gateways").out())
                        .containsPattern("WARNING +connection.*closes it later"));
    }

    @Test
    void aGlobalNameResolvesToALoadBalancerWithAHostName() {
        beta.apply(EXPORT.formatted("public", "type: LoadBalancer,"));
        federation
                .control()
                .in(NAMESPACE)
                .apply(
                        """
                        apiVersion: v1
                        kind: Namespace
                        metadata: {name: gateways}
                        ---
                        {apiVersion: portolan.dev/v1alpha1, kind: ZoneDelegation, metadata: {name: public}, spec: {zone: public.lab.example, namespaces: [gateways]}}
                        ---
                        {apiVersion: portolan.dev/v1alpha1, kind: GlobalName, metadata: {name: public}, spec: {hostname: public.lab.example, service: public}}
                        """);

        eventually(() ->
                assertThat(
                                alpha.exec(
                                        "web-0",
                                        "timeout 3 wget -qO- "
                                                + federation.dig(1, "public.lab.example")
                                                + ":8080"))
                        .isEqualTo("beta"));
        assertThat(beta.field("service/public", "{.status.loadBalancer.ingress}"))
                .contains("hostname")
                .doesNotContain("\"ip\"");
    }

    @Test
    void prefersTheNearestMemberIfAsked() {
        assertThat(calls(alpha, "near", 30)).containsOnly("alpha");
        federation.lab("delay", "beta", "60");
        try {
            eventually(() -> assertThat(calls(gamma, "near", 20)).containsOnly("alpha"));
        } finally {
            federation.lab("delay", "beta", "0");
        }
    }

    @Test
    void admitsOnlyTheNamedMembersAndNamespaces() {
        beta.run(
                "annotate",
                "--overwrite",
                "serviceexport/guarded",
                "portolan.dev/allowed-members=alpha",
                "portolan.dev/allowed-namespaces=default");
        LabKubectl allowed = federation.member("alpha").in("default");
        allowed.apply(POD.formatted("web-0", "client"));

        eventually(() -> assertThat(calls(alpha, "guarded", 10)).containsOnly(FAILED));
        eventually(() -> assertThat(calls(allowed, "guarded", 10)).containsOnly("beta"));
        assertThat(doctor("web-0", "guarded.gateways").out())
                .containsPattern("FAILED +route to beta.*namespace gateways");
        beta.run("annotate", "serviceexport/guarded", "portolan.dev/allowed-namespaces-");
        eventually(() -> assertThat(calls(alpha, "guarded", 10)).containsOnly("beta"));
        assertThat(calls(gamma, "guarded", 10)).containsOnly(FAILED);
        assertThat(gamma.field("serviceimport/guarded", "{.status.conditions[0].reason}"))
                .isEqualTo("NotAllowed");
    }

    @Test
    void leavesALostMemberWithinFiveSeconds() {
        federation.lab("cut", "beta");
        try {
            assertThat(
                            alpha.exec(
                                            "web-0",
                                            "sleep 4; for i in $(seq 30); do "
                                                    + call("web")
                                                    + "; done")
                                    .lines())
                    .containsOnly("alpha");
            eventually(() ->
                    assertThat(doctor("web-0", "remote.gateways").out())
                            .containsPattern("FAILED +route to beta.*does not reach the gateway"));
        } finally {
            federation.lab("heal", "beta");
        }
    }

    @Test
    void noCallFailsWhileBothGatewaysAreUpgraded() {
        assertThat(
                        callsDuring(() -> {
                            for (String member : List.of("alpha", "beta")) {
                                federation
                                        .join(member, "--gateway-image=localhost/haproxy:next")
                                        .success();
                            }
                            List.of(alpha, beta).forEach(GatewayIT::awaitTwoReplicas);
                        }))
                .hasSizeGreaterThan(100)
                .containsOnly("beta");
    }

    @Test
    void aRenewalBreaksNoConnection() {
        alpha.exec(
                "web-0",
                "echo before >/tmp/in; tail -f /tmp/in 2>&1 | nc remote"
                        + DOMAIN
                        + " 7000 >/tmp/out 2>&1 &");
        try {
            eventually(() -> assertThat(alpha.exec("web-0", "cat /tmp/out")).isEqualTo("before"));
            assertThat(callsDuring(() -> List.of("alpha", "beta").forEach(this::renew)))
                    .containsOnly("beta");

            alpha.exec("web-0", "echo after >>/tmp/in");
            eventually(() -> assertThat(alpha.exec("web-0", "cat /tmp/out")).endsWith("after"));
        } finally {
            alpha.exec("web-0", "killall tail");
        }
    }

    @Test
    void dnsAndGatewayPodsRestartWithoutTheControlCluster() {
        federation.lab("stop", "control-1");
        try {
            alpha.in("kube-system").run("delete", "pods", "--all");
            alpha.in("portolan-system")
                    .run("delete", "pods", "-l", "app.kubernetes.io/name=portolan-gateway");

            eventually(() -> assertThat(calls(alpha, "remote", 20)).containsOnly("beta"));
            assertThat(calls(alpha, "web-1.beta.pods", 5)).containsOnly("beta");
            eventually(() -> assertThat(calls(beta, "web-0.alpha.pods", 5)).containsOnly("alpha"));
        } finally {
            federation.lab("start", "control-1");
        }
    }

    @Test
    void aGatewayCanBeRemovedAndInstalledAgain() {
        LabKubectl system = alpha.in("portolan-system");
        system.run(
                "patch",
                "deployment/portolan-agent",
                "-p",
                "spec: {template: {spec: {imagePullSecrets: [{name: private}]}}}");
        try {
            assertThat(federation.join("alpha", "--gateway=none").success())
                    .contains("removed the gateway");
            assertThat(
                            system.field(
                                    "deployment/portolan-standby-dns",
                                    "{.spec..imagePullSecrets[*].name}"))
                    .isEqualTo("private");

            eventually(() -> assertThat(calls(beta, "web", 40)).containsOnly("beta"));
            eventually(() -> assertThat(calls(alpha, "web", 40)).containsOnly("alpha"));
            eventually(() ->
                    assertThat(
                                    alpha.in("portolan-system")
                                            .run(
                                                    "get",
                                                    "services,configmaps,secrets,endpointslices",
                                                    "-o",
                                                    "name"))
                            .doesNotContain("route-", "gateway"));
            beta.apply(EXPORT.formatted("balanced", "type: LoadBalancer,"));
            eventually(() ->
                    assertThat(calls(alpha, "balanced", 10))
                            .as("a load balancer with a host name")
                            .containsOnly("beta"));
            system.run("create", "configmap", "route-former");
            system.run(
                    "label",
                    "configmap/route-former",
                    ManagedMetadata.DERIVED + "=import",
                    ManagedMetadata.FEDERATION + "=former");
        } finally {
            federation.join("alpha", "--gateway=managed").success();
        }
        assertThat(system.field("deployment/portolan-gateway", "{.spec..imagePullSecrets[*].name}"))
                .isEqualTo("private");
        assertThat(system.run("get", "configmaps"))
                .as("the routes of a former federation")
                .doesNotContain("route-former");
    }

    @Test
    void aMemberLeavesWithItsGatewayAndCanReturn() {
        federation.asMemberAdmin("unjoin", "gamma").success();

        assertThat(gamma.run("get", "namespaces,clusterroles", "-o", "name"))
                .doesNotContain("portolan");
        federation.join("gamma", "--mode=pull", "--gateway=managed").success();
        awaitRoutes();
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noUpgradeOfTheAgentsChartNeedsAJoin(@TempDir Path directory) throws IOException {
        federation.asMemberAdmin("unjoin", "gamma").success();
        Path values =
                Files.writeString(
                        directory.resolve("values.yaml"),
                        federation
                                .join("gamma", "--mode=pull", "--dry-run", "--only=values")
                                .success());
        LabKubectl system = gamma.in("portolan-system");
        try {
            upgradeChart(values, "--install", "--create-namespace");
            assertThat(federation.join("gamma").success()).contains("to Helm");

            upgradeChart(values, "--set=gateway=true");
            awaitRoutes();
            assertThat(corefile()).contains("forward . " + resolver("portolan-gateway-dns") + " {");

            upgradeChart(values, "--set=gateway=true,gatewayImage=localhost/haproxy:next");
            awaitRollout(gamma);
            assertThat(
                            gamma.in("portolan-system")
                                    .field(
                                            "pods",
                                            "{..spec.containers[?(@.name=='haproxy')].image}"))
                    .isEqualTo("localhost/haproxy:next localhost/haproxy:next");
            awaitRoutes();
            assertThat(federation.join("gamma").success())
                    .as("a later join agrees with the release")
                    .contains("to Helm");

            gamma.in("portolan-system").run("delete", "deployment/portolan-gateway");
            assertThat(federation.asMemberAdmin("doctor", "gamma").out())
                    .contains("portolan-gateway does not exist");

            upgradeChart(values, "--set=gateway=false,volumes=true");
            eventually(() -> assertThat(calls(gamma, "web", 20)).containsOnly("gamma"));
            assertThat(corefile()).contains(":1053 " + resolver("portolan-standby-dns"));
            eventually(() ->
                    system.run("rollout", "status", "daemonset/portolan-volumes", "--timeout=20s"));
            eventually(() ->
                    assertThat(system.run("get", "services,secrets"))
                            .doesNotContain("route-", "gateway"));
            assertThat(system.get("configmap/portolan-agent").textMap("data"))
                    .doesNotContainKey("gateway.json");

            upgradeChart(values, "--set=resolvers={192.0.2.7:53}");
            assertThat(corefile()).contains("forward . 192.0.2.7:53 {");
            eventually(() ->
                    assertThat(system.run("get", "secrets")).doesNotContain("portolan-volumes"));
            assertThat(federation.control().field("membercluster/gamma", "{.spec}"))
                    .doesNotContain("volumeGateImage", "managedGateway");

            upgradeChart(values, "--set=resolvers={192.0.2.8:53},skipDns=true");
            assertThat(corefile()).contains("192.0.2.7:53");
            assertThat(system.run("logs", "job/portolan-upgrade"))
                    .contains("forward . 192.0.2.8:53");
            assertThat(federation.asMemberAdmin("doctor", "gamma").out())
                    .contains("to the resolver 192.0.2.8:53");

            upgradeChart(values, "--set=controlNodes={https://192.0.2.9:8443}");
            assertThat(corefile())
                    .contains("forward . 192.0.2.9:1053 " + resolver("portolan-standby-dns"));
            federation
                    .helm("gamma", "rollback", "portolan-agent", "1", "--namespace=portolan-system")
                    .success();
            assertThat(corefile()).doesNotContain("192.0.2.");
        } finally {
            federation.asMemberAdmin("unjoin", "gamma").success();
            federation
                    .helm("gamma", "uninstall", "portolan-agent", "--namespace=portolan-system")
                    .success();
            gamma.run("delete", "namespace/portolan-system"); // Helm leaves it
            federation.join("gamma", "--mode=pull", "--gateway=managed").success();
        }
    }

    @Test
    void deletedObjectsComeBackOrAreNamed() {
        LabKubectl system = beta.in("portolan-system");
        assertThat(
                        callsDuring(() -> {
                            system.run(
                                    "delete",
                                    "configmap/portolan-agent",
                                    "lease/portolan-agent",
                                    "secret/portolan-gateway");
                            eventually(() ->
                                    assertThat(
                                                    system.get("configmap/portolan-agent")
                                                            .textMap("data"))
                                            .containsKeys("agent.json", "gateway.json"));
                            eventually(() -> system.get("secret/portolan-gateway"));
                        }))
                .containsOnly("beta");

        system.run("delete", "service/portolan-gateway");
        assertThat(federation.portolan("doctor", "beta").out())
                .contains("portolan-gateway does not exist");
        federation
                .control()
                .run(
                        "patch",
                        "membercluster/beta",
                        "--type=merge",
                        "-p",
                        "spec: {managedGateway: null}");
        assertThat(federation.join("beta").err()).contains("keep it with --gateway managed");
        federation.join("beta", "--gateway=managed").success();
        awaitRoutes();
    }

    @Test
    void allThreeAuthoritiesRotateUnderTrafficAndDatabaseWrites(@TempDir Path directory)
            throws IOException {
        federation.join("beta", "--mode=pull").success();
        LabKubectl unchanged =
                federation.kubectl(
                        Files.copy(federation.controlKubeconfig(1), directory.resolve("old")));
        try (var postgres =
                new ProtectedPostgres(
                        federation, Map.ofEntries(ProtectedPostgres.ON_ALPHA_OR_BETA))) {
            postgres.start();
            awaitRoutes();
            String pod =
                    postgres.onPrimary()
                            .field(
                                    "pod/postgres-0",
                                    "{.metadata.uid} {.status.containerStatuses[*].restartCount}");
            Instant start = Instant.now();
            List<String> answers =
                    callsDuring(() -> {
                        for (String step : List.of("rotate", "end-overlap")) {
                            String since = "--since-time=" + Instant.now();
                            federation
                                    .portolan(
                                            "authority",
                                            step,
                                            "control",
                                            "--pki=" + LabLayout.HOME.resolve("data/pki"))
                                    .success();
                            federation.portolan("authority", step, "volumes").success();
                            federation.portolan("authority", step, "gateways").success();
                            LabFederation.MEMBERS.forEach(member ->
                                    eventually(() -> {
                                        unchanged.run("get", "pods", "-n", NAMESPACE);
                                        assertThat(logsOf(member, "portolan-volumes", since))
                                                .contains("certificate-reloaded");
                                        assertThat(logsOf(member, "portolan-gateway", since))
                                                .contains("gateway-configured");
                                    }));
                            eventually(() ->
                                    assertThat(federation.portolan("authority", "status").success())
                                            .doesNotContain("generation 1"));
                            postgres.awaitCopyOfNow();
                        }
                    });

            assertThat(federation.portolan("authority", "status").success())
                    .doesNotContain("still trusted");
            assertThat(answers).hasSizeGreaterThan(100).containsOnly("beta");
            assertThat(
                            postgres.onPrimary()
                                    .field(
                                            "pod/postgres-0",
                                            "{.metadata.uid}"
                                                + " {.status.containerStatuses[*].restartCount}"))
                    .isEqualTo(pod);
            assertThat(postgres.newlyLost()).isEmpty();
            System.out.printf(
                    "%d calls; longest time between two commits: %s%n",
                    answers.size(), postgres.longestGapSince(start));
            assertThat(postgres.longestGapSince(start)).isLessThan(Duration.ofSeconds(10));

            System.out.println(federation.portolan("doctor").out());
        } finally {
            federation.join("beta", "--mode=push").success();
        }
    }

    private String corefile() {
        return gamma.in("kube-system").field("configmap/coredns", "{.data.Corefile}");
    }

    private String resolver(String service) {
        return gamma.in("portolan-system").field("service/" + service, "{.spec.clusterIP}")
                + ":1053";
    }

    private void upgradeChart(Path values, String... options) {
        federation
                .helm(
                        "gamma",
                        Stream.concat(
                                        Stream.of(
                                                "upgrade",
                                                "portolan-agent",
                                                HelmRelease.chart("portolan-agent"),
                                                "--namespace=portolan-system",
                                                "--values=" + values),
                                        Stream.of(options))
                                .toArray(String[]::new))
                .success();
    }

    private static Set<String> stickyPods(LabKubectl member) {
        return Set.copyOf(
                member.exec(
                                "web-0",
                                "for i in $(seq 20); do timeout 3 wget -qO- sticky"
                                        + DOMAIN
                                        + ":8080/name || echo "
                                        + FAILED
                                        + "; done")
                        .lines()
                        .toList());
    }

    private static void awaitRollout(LabKubectl member) {
        eventually(() ->
                member.in("portolan-system")
                        .run("rollout", "status", "deployment/portolan-gateway", "--timeout=20s"));
        awaitTwoReplicas(member);
    }

    private String logsOf(String member, String application, String since) {
        return federation
                .member(member)
                .in("portolan-system")
                .run("logs", "-l", "app.kubernetes.io/name=" + application, "--tail=-1", since);
    }

    /**
     * Removes a certificate, which is then issued as if it were due, and waits until both replicas
     * have loaded it.
     */
    private void renew(String member) {
        String since = "--since-time=" + Instant.now();
        federation
                .control()
                .in("portolan-system")
                .run(
                        "patch",
                        "secret",
                        "gateway-certificate-" + member,
                        "-p",
                        "data: {tls.crt: null}");
        eventually(() ->
                assertThat(
                                federation
                                        .member(member)
                                        .in("portolan-system")
                                        .run(
                                                "logs",
                                                "-l",
                                                "app.kubernetes.io/name=portolan-gateway",
                                                since)
                                        .lines())
                        .filteredOn(line -> line.contains("gateway-configured"))
                        .hasSizeGreaterThanOrEqualTo(2));
    }

    private static void awaitTwoReplicas(LabKubectl member) {
        eventually(() ->
                assertThat(
                                member.in("portolan-system")
                                        .run(
                                                "get",
                                                "pods",
                                                "-l",
                                                "app.kubernetes.io/name=portolan-gateway",
                                                "-o",
                                                "name"))
                        .hasLineCount(2));
    }

    /** Returns the answers that a client in alpha gets from beta while something happens. */
    private List<String> callsDuring(Runnable change) {
        alpha.exec(
                "web-0",
                "touch /tmp/go; while [ -e /tmp/go ]; do "
                        + call("remote")
                        + "; sleep 0.1; done >/tmp/calls 2>/tmp/errors &");
        try {
            change.run();
        } finally {
            alpha.exec("web-0", "rm /tmp/go");
        }
        return alpha.exec("web-0", "cat /tmp/calls /tmp/errors").lines().toList();
    }

    private static List<String> calls(LabKubectl member, String name, int count) {
        return member.exec("web-0", "for i in $(seq " + count + "); do " + call(name) + "; done")
                .lines()
                .toList();
    }

    private static String call(String name) {
        return "timeout 3 wget -qO- " + name + DOMAIN + ":8080 || echo " + FAILED;
    }

    private CommandResult doctor(String pod, String target) {
        return federation.portolan("doctor", "alpha", "--from", pod, "--to", target);
    }

    private static String sql(LabKubectl member, String statement) {
        return member.run("exec", "db-0", "--", "psql", "-Atc", statement);
    }
}
