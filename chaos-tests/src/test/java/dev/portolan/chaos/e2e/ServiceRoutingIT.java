package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ConformanceData;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tests standby DNS, NetworkPolicies, meshes, routes and {@code doctor} on a shared pod network.
 */
@EndToEnd
@Tag("long")
class ServiceRoutingIT {
    private static final String NAMESPACE = "routing";
    private static final String DOMAIN = ".routing.svc.clusterset.local.";

    private static final String WORKLOAD =
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %1$s}
            spec:
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata: {labels: {app: %1$s}}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers: [{name: main, image: "busybox:1", command: [sh, -c, "echo %1$s >/tmp/index.html; exec httpd -fv -h /tmp -p 7070"]}]
            ---
            """;

    private static final String SERVICES =
            """
            apiVersion: portolan.dev/v1alpha1
            kind: PlacementPolicy
            metadata: {name: all}
            spec:
              resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}, {apiVersion: v1, kind: Service}, {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy}]
              clusterAffinity: {clusterNames: [alpha, beta]}
              replicas: {mode: Duplicate}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: cart}, spec: {selector: {app: cartservice}, ports: [{name: http, port: 7070}, {name: closed, port: 7071}]}}
            ---
            {apiVersion: v1, kind: Service, metadata: {name: carts}, spec: {selector: {app: cartservice}, clusterIP: None, ports: [{port: 7070}]}}
            ---
            {apiVersion: multicluster.x-k8s.io/v1beta1, kind: ServiceExport, metadata: {name: cart}}
            ---
            {apiVersion: multicluster.x-k8s.io/v1beta1, kind: ServiceExport, metadata: {name: carts}}
            """;

    private static final String REFUSE_SUPPLEMENTS =
            """
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: no-supplements}
            spec:
              matchConstraints: {resourceRules: [{apiGroups: [networking.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [networkpolicies]}]}
              validations: [{expression: "!object.metadata.name.contains('.portolan-')"}]
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: no-supplements}
            spec: {policyName: no-supplements, validationActions: [Deny]}
            """;

    private final LabFederation federation;
    private final LabKubectl control;
    private final LabKubectl alpha;
    private final LabKubectl beta;
    private final List<Runnable> cleanups = new ArrayList<>();

    ServiceRoutingIT(LabFederation federation) {
        this.federation = federation;
        control = federation.control().in(NAMESPACE);
        alpha = federation.member("alpha").in(NAMESPACE);
        beta = federation.member("beta").in(NAMESPACE);
    }

    @BeforeAll
    void deploy() {
        eventually(() -> control.run("create", "namespace", NAMESPACE));
        control.apply(
                Stream.of("frontend", "cartservice", "adservice")
                                .map(WORKLOAD::formatted)
                                .collect(Collectors.joining())
                        + SERVICES);
        eventually(() ->
                assertThat(control.field("deployments", "{.items[*].status.readyReplicas}"))
                        .isEqualTo("2 2 2"));
        eventually(() -> assertThat(call("cart" + DOMAIN)).isEqualTo("cartservice"));
    }

    @AfterEach
    void restore() {
        List<Runnable> due = List.copyOf(cleanups.reversed());
        cleanups.clear();
        assertThat(due).allSatisfy(Runnable::run);
    }

    @AfterAll
    void delete() {
        Stream.of(control, alpha, beta)
                .forEach(cluster ->
                        cluster.run("delete", "namespace", NAMESPACE, "--ignore-not-found"));
    }

    @Test
    void namesResolveAfterDnsPodsRestartWithoutAnyControlNode() {
        cleanups.add(federation::awaitHealthy);
        for (int node = 1; node <= federation.controlNodes(); node++) {
            String name = "control-" + node;
            cleanups.add(() -> federation.lab("start", name));
            federation.lab("stop", name);
        }
        restart(alpha.in("portolan-system"), "portolan-standby-dns");
        restart(alpha.in("kube-system"), "coredns");

        eventually(() ->
                assertThat(
                                Stream.of("cart", "carts", "cart", "carts")
                                        .map(name -> call(name + DOMAIN)))
                        .containsOnly("cartservice"));
        assertThat(alpha.exec("deployment/frontend", "nslookup -type=a carts" + DOMAIN))
                .contains(podAddress(alpha, "cartservice"), podAddress(beta, "cartservice"));
    }

    @Test
    void doctorWarnsWhileTheStandbyHidesABlockedControlNode() {
        String rules =
                "for p in udp tcp; do iptables -t raw %s PREROUTING -s 172.31.240.1 -p $p --sport"
                        + " 1053 -j DROP; done";
        federation.lab("exec", "alpha", "sh", "-ec", rules.formatted("-I"));
        try {
            eventually(() ->
                    assertThat(federation.portolan("doctor", "alpha").out())
                            .containsPattern("WARNING +DNS +the standby resolver answers"));
        } finally {
            federation.lab("exec", "alpha", "sh", "-ec", rules.formatted("-D"));
        }
        eventually(() ->
                assertThat(federation.portolan("doctor", "alpha").out())
                        .containsPattern("OK +DNS"));
    }

    @Test
    void onlineBoutiquesPoliciesAdmitTheirRemotePeersAndNoOthers() throws IOException {
        try (Stream<Path> files =
                Files.list(
                        ConformanceData.requireShared(
                                "data/manifests/online-boutique/network-policies"))) {
            control.apply(
                    files.filter(file -> file.getFileName().toString().startsWith("network-policy"))
                            .map(LabFederation::read)
                            .collect(Collectors.joining("\n---\n")));
        }
        alpha.run(
                "run",
                "foreign",
                "--image=busybox:1",
                "--labels=app=checkoutservice",
                "--overrides={\"spec\": {\"terminationGracePeriodSeconds\": 1}}",
                "--",
                "sleep",
                "600");
        alpha.run("wait", "--for=condition=Ready", "--timeout=2m", "pod/foreign");
        String supplement = "networkpolicy/cartservice.portolan-alpha";
        ThrowingRunnable admitsOnlyTheFrontend =
                () ->
                        assertThat(beta.field(supplement, "{.spec..cidr} {.spec..port}"))
                                .isEqualTo(podAddress(alpha, "frontend") + "/32 7070");
        eventually(admitsOnlyTheFrontend);
        assertThat(call(podAddress(beta, "cartservice"))).isEqualTo("cartservice");
        assertThat(beta.run("logs", "deployment/cartservice"))
                .as("the source address")
                .contains(podAddress(alpha, "frontend"));
        eventually(() ->
                assertThat(alpha.field("networkpolicy/redis-cart.portolan-beta", "{.spec..cidr}"))
                        .isEqualTo(podAddress(beta, "cartservice") + "/32"));

        alpha.run("delete", "pods", "-l", "app=frontend");
        eventually(admitsOnlyTheFrontend);
        beta.run("patch", supplement, "--type=merge", "-p", "spec: {ingress: [{}]}");
        eventually(admitsOnlyTheFrontend);
        beta.run("delete", supplement);
        eventually(admitsOnlyTheFrontend);
        control.run("annotate", "networkpolicy/cartservice", "portolan.dev/remote-peers=false");
        eventually(() -> assertThat(beta.run("get", supplement, "--ignore-not-found")).isEmpty());

        // A supplement that cannot follow its policy must go.
        alpha.apply(REFUSE_SUPPLEMENTS);
        cleanups.add(
                () -> alpha.attemptWithInput(REFUSE_SUPPLEMENTS, "delete", "-f", "-").success());
        String refused = "networkpolicy/redis-cart.portolan-beta";
        eventually(() ->
                assertThat(alpha.attempt("annotate", refused, "probe=1", "--dry-run=server").err())
                        .contains("no-supplements"));
        control.run(
                "patch",
                "networkpolicy/redis-cart",
                "--type=json",
                "-p",
                "[{op: replace, path: /spec/ingress/0/ports/0/port, value: 1}]");
        eventually(() -> assertThat(alpha.run("get", refused, "--ignore-not-found")).isEmpty());
        eventually(() ->
                assertThat(control.run("get", "events", "-A")).contains("RemotePeersRefused"));

        control.run("delete", "networkpolicies", "--all");
        eventually(() -> assertThat(beta.get("networkpolicies").items("items")).isEmpty());
    }

    @Test
    void doctorNamesTheHopThatFails() {
        String pod =
                alpha.run(
                        "get",
                        "pods",
                        "-l",
                        "app=adservice",
                        "-o",
                        "jsonpath={.items[0].metadata.name}");
        assertThat(doctor(pod, "cart.routing").success())
                .containsPattern("OK +route to beta.*pod network")
                .containsPattern("OK +DNS")
                .containsPattern("OK +connection");
        assertThat(doctor(pod, "cart.routing:7071").out()).containsPattern("FAILED +connection");
        assertThat(doctor(pod, "cart.routing:80").out())
                .containsPattern("FAILED +export.*7070/TCP");
        assertThat(doctor("default/none", "cart.routing").out()).containsPattern("FAILED +pod");
        assertThat(
                        federation
                                .portolan(
                                        "doctor",
                                        "beta",
                                        "--member-kubeconfig="
                                                + federation.memberKubeconfig("alpha"))
                                .err())
                .contains("another cluster");

        alpha.run(
                "run",
                "no-dns",
                "--image=busybox:1",
                "--overrides={\"spec\": {\"dnsPolicy\": \"Default\","
                        + " \"terminationGracePeriodSeconds\": 1}}",
                "--",
                "sleep",
                "600");
        alpha.run("wait", "--for=condition=Ready", "--timeout=2m", "pod/no-dns");
        assertThat(doctor("no-dns", "cart.routing").out()).containsPattern("FAILED +DNS");
    }

    @Test
    void importsArePublishedForIstioAndLinkerd() {
        cleanups.add(() -> setMesh("null"));
        setMesh("Istio");
        assertThat(federation.portolan("doctor", "alpha").out()).containsPattern("FAILED +mesh");
        eventually(() -> assertThat(control.run("get", "events", "-A")).contains("serviceentries"));

        define(alpha, "serviceentries.networking.istio.io", "v1beta1", "ServiceEntry");
        define(alpha, "destinationrules.networking.istio.io", "v1beta1", "DestinationRule");
        define(alpha, "httproutes.policy.linkerd.io", "v1beta3", "HTTPRoute");
        String types =
                "serviceentries.networking.istio.io,destinationrules.networking.istio.io,httproutes.policy.linkerd.io";
        alpha.run(
                "create",
                "clusterrole",
                "portolan:mesh",
                "--verb=get,list,watch,create,patch,delete",
                "--resource=" + types);
        cleanups.add(() -> alpha.run("delete", "clusterrole", "portolan:mesh"));
        alpha.run("label", "clusterrole", "portolan:mesh", "portolan.dev/aggregate-to-member=true");

        eventually(() ->
                assertThat(alpha.field("serviceentry/portolan-import-cart", "{.spec.endpoints}"))
                        .contains("/alpha", "/beta", podAddress(beta, "cartservice")));
        eventually(() ->
                assertThat(
                                alpha.field(
                                        "destinationrule/portolan-import-cart",
                                        "{.spec..localityLbSetting.enabled}"))
                        .isEqualTo("true"));

        setMesh("Linkerd");
        String route = "httproutes.policy.linkerd.io/portolan-import-cart.7070";
        eventually(() -> assertThat(alpha.field(route, "{.spec..weight}")).isEqualTo("1 1"));
        eventually(() ->
                assertThat(alpha.field(route, "{.spec..backendRefs[*].name}").split(" "))
                        .extracting(this::call)
                        .containsExactly("cartservice", "cartservice"));
        assertThat(call("cart" + DOMAIN)).isEqualTo("cartservice");

        setMesh("null");
        eventually(() ->
                assertThat(alpha.run("get", types + ",services,endpointslices", "-o", "name"))
                        .doesNotContain("istio", "linkerd", "backend"));
    }

    @Test
    void aGlobalNameFollowsAnIngressOrARoute() {
        define(beta, "gateways.gateway.networking.k8s.io", "v1", "Gateway");
        define(beta, "httproutes.gateway.networking.k8s.io", "v1", "HTTPRoute");
        cleanups.add(() -> control.run("delete", "zonedelegation/routing"));
        control.apply(
                """
                apiVersion: portolan.dev/v1alpha1
                kind: ZoneDelegation
                metadata: {name: routing}
                spec: {zone: routing.lab.example, namespaces: [routing]}
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: GlobalName
                metadata: {name: front}
                spec: {hostname: routing.lab.example, route: {kind: Ingress, name: front}, strategy: Failover, members: [{cluster: beta}, {cluster: alpha}]}
                """);
        control.run(
                "wait", "globalname/front", "--for=condition=ResolvedRefs=False", "--timeout=2m");
        Map.of(alpha, "192.0.2.1", beta, "192.0.2.2")
                .forEach((member, address) -> {
                    member.run("create", "ingress", "front", "--default-backend=cart:7070");
                    setStatus(
                            member,
                            "ingress/front",
                            "{loadBalancer: {ingress: [{ip: " + address + "}]}}");
                });
        awaitAnswer("192.0.2.2");
        control.run("wait", "globalname/front", "--for=condition=ResolvedRefs", "--timeout=2m");
        beta.run(
                "patch",
                "ingress/front",
                "-p",
                "spec: {defaultBackend: {service: {name: missing}}}");
        awaitAnswer("192.0.2.1");

        beta.apply(
                """
                apiVersion: gateway.networking.k8s.io/v1
                kind: Gateway
                metadata: {name: edge}
                spec: {gatewayClassName: any, listeners: [{name: http, port: 80, protocol: HTTP}]}
                ---
                apiVersion: gateway.networking.k8s.io/v1
                kind: HTTPRoute
                metadata: {name: front}
                spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: cart, port: 7070}]}]}
                """);
        setStatus(beta, "gateway/edge", "{addresses: [{value: 192.0.2.3}]}");
        setStatus(
                beta,
                "httproute/front",
                "{parents: [{parentRef: {name: edge}, controllerName: example.org/any, conditions:"
                        + " [{type: Accepted, status: 'True', reason: Accepted, message: '',"
                        + " lastTransitionTime: '2026-01-01T00:00:00Z'}]}]}");
        control.run(
                "patch",
                "globalname/front",
                "--type=merge",
                "-p",
                "spec: {route: {kind: HTTPRoute}}");
        awaitAnswer("192.0.2.3");
        assertThat(
                        control.attempt(
                                        "patch",
                                        "globalname/front",
                                        "--type=merge",
                                        "-p",
                                        "spec: {service: cart}")
                                .err())
                .contains("either service");
        control.run("delete", "globalname/front");
        eventually(() ->
                assertThat(control.run("get", "memberservices", "-o", "name"))
                        .doesNotContain("front"));
    }

    private void define(LabKubectl member, String name, String version, String kind) {
        String definition = ForeignCrds.read(name, version, kind, "Namespaced");
        member.attemptWithInput(definition, "create", "-f", "-").success();
        cleanups.add(() -> member.run("delete", "crd", name));
        eventually(() -> member.get(name));
    }

    private void setMesh(String mesh) {
        control.run(
                "patch",
                "membercluster/alpha",
                "--type=merge",
                "-p",
                "spec: {serviceMesh: " + mesh + "}");
    }

    private static void setStatus(LabKubectl member, String object, String status) {
        member.run(
                "patch", object, "--subresource=status", "--type=merge", "-p", "status: " + status);
    }

    private void awaitAnswer(String address) {
        eventually(() -> assertThat(federation.dig(1, "routing.lab.example")).isEqualTo(address));
    }

    private CommandResult doctor(String pod, String target) {
        return federation.asMemberAdmin("doctor", "alpha", "--from", pod, "--to", target);
    }

    private static void restart(LabKubectl namespace, String deployment) {
        namespace.run("rollout", "restart", "deployment/" + deployment);
        namespace.run("rollout", "status", "deployment/" + deployment);
    }

    private static String podAddress(LabKubectl member, String app) {
        return member.run(
                "get", "pods", "-l", "app=" + app, "-o", "jsonpath={.items[0].status.podIP}");
    }

    private String call(String host) {
        return alpha.exec("deployment/frontend", "timeout 9 wget -qO- " + host + ":7070");
    }
}
