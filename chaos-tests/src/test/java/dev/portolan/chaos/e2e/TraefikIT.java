package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Calls GlobalNames for a propagated Ingress and HTTPRoute. Traefik serves both in each member and
 * writes their status, and the client resolves through Unbound.
 */
@EndToEnd
@Tag("long")
class TraefikIT {
    private static final List<String> MEMBERS = List.of("alpha", "beta");
    private static final String GROUP = ".gateway.networking.k8s.io";

    /** The kinds without which Traefik does not start, as {@code PLURAL VERSION KIND SCOPE}. */
    private static final List<String> KINDS =
            List.of(
                    "httproutes v1 HTTPRoute Namespaced",
                    "gatewayclasses v1 GatewayClass Cluster",
                    "gateways v1 Gateway Namespaced",
                    "grpcroutes v1 GRPCRoute Namespaced",
                    "tlsroutes v1 TLSRoute Namespaced",
                    "backendtlspolicies v1 BackendTLSPolicy Namespaced",
                    "referencegrants v1beta1 ReferenceGrant Namespaced");

    private static final String UNBOUND =
            """
            server:
              interface: 127.0.0.1@5335
              username: ""
              chroot: ""
              pidfile: ""
              use-syslog: no
            stub-zone:
              name: lab.example
            """;

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;
    private final LabPrograms programs;

    TraefikIT(LabFederation federation, @TempDir Path directory) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "traefik");
        control = namespace.control();
        programs = new LabPrograms(federation, directory);
    }

    @BeforeAll
    void install() throws IOException {
        Path traefik = ExternalPrograms.require("traefik").toRealPath();
        programs.write(
                "unbound.conf",
                IntStream.rangeClosed(1, federation.controlNodes())
                        .mapToObj("  stub-addr: 172.31.240.%d@1053\n"::formatted)
                        .collect(Collectors.joining("", UNBOUND, "")));
        programs.start("unbound -d -c unbound.conf");

        define(control, KINDS.getFirst());
        namespace.applyPolicy(
                "web",
                "clusterAffinity: {clusterNames: [alpha, beta]}, replicas: {mode: Duplicate}",
                "apps/v1 Deployment",
                "v1 Service",
                "networking.k8s.io/v1 Ingress",
                "gateway.networking.k8s.io/v1 HTTPRoute");
        MEMBERS.forEach(member -> KINDS.forEach(kind -> define(namespace.member(member), kind)));
        eventually(() -> control.apply(application()));
        String manifests = traefikManifests(traefik);
        for (String member : MEMBERS) {
            eventually(() -> namespace.member(member).apply(manifests));
        }
        for (String kind : List.of("Ingress", "HTTPRoute")) {
            control.apply(globalName(kind));
        }
    }

    @AfterAll
    void uninstall() throws InterruptedException {
        programs.close();
        namespace.delete();
        control.run("delete", "zonedelegation/traefik", "crd/httproutes" + GROUP);
        namespace.inMembers(
                "delete", "clusterrole,clusterrolebinding", "traefik", "--ignore-not-found");
        String[] delete =
                Stream.concat(
                                Stream.of("delete", "crd", "--ignore-not-found"),
                                KINDS.stream().map(kind -> kind.replaceAll(" .*", GROUP)))
                        .toArray(String[]::new);
        namespace.inMembers(delete);
    }

    @Test
    void bothNamesFollowAPowerCutAndReturn() {
        awaitServedBy("beta", "ingress", "httproute");
        assertThat(programs.run("dig -p 5335 @127.0.0.1 eu.traefik.lab.example"))
                .as("a name that QNAME minimisation asks for on the way")
                .contains("status: NOERROR");

        MemberFault.POWER_CUT.inject(federation, "beta");
        try {
            awaitServedBy("alpha", "ingress", "httproute");
        } finally {
            MemberFault.POWER_CUT.repair(federation, "beta");
        }
        awaitServedBy("beta", "ingress", "httproute");
        federation.awaitHealthy();
    }

    /** Traefik keeps the status of a route that has left its Gateway. */
    @Test
    void aNameLeavesTheMemberInWhichTraefikCannotServeTheRoute() {
        for (String mistake :
                List.of(
                        "/spec/parentRefs/0/name, value: other",
                        "/spec/rules/0/backendRefs/0/port, value: 81")) {
            awaitServedBy("beta", "httproute");
            control.apply(
                    """
                    apiVersion: portolan.dev/v1alpha1
                    kind: OverridePolicy
                    metadata: {name: mistake}
                    spec:
                      resourceSelectors: [{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute}]
                      overrides: [{name: beta, clusters: {clusterNames: [beta]}, jsonPatch: [{op: replace, path: %s}]}]
                    """
                            .formatted(mistake));
            try {
                awaitServedBy("alpha", "httproute");
            } finally {
                control.run("delete", "overridepolicy/mistake");
            }
        }
    }

    private static void define(LabKubectl cluster, String kind) {
        String[] words = kind.split(" ", 4);
        String definition = ForeignCrds.read(words[0] + GROUP, words[1], words[2], words[3]);
        cluster.attemptWithInput(definition, "create", "-f", "-").success();
    }

    private void awaitServedBy(String member, String... labels) {
        eventually(() -> assertThat(Stream.of(labels).map(this::call)).containsOnly(member));
    }

    private String call(String label) {
        String host = label + ".eu.traefik.lab.example";
        String address = programs.run("dig +short -p 5335 @127.0.0.1 " + host);
        assertThat(address).as(host).isNotEmpty();
        return programs.run(
                "curl -sS -m 2 --resolve %1$s:80:%2$s http://%1$s/".formatted(host, address));
    }

    /** The manifests spell out the Gateway API's defaults, which the stand-in CRDs lack. */
    private String traefikManifests(Path program) {
        return """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata: {name: traefik, labels: {portolan.dev/aggregate-to-member: "true"}}
        rules: [{apiGroups: [gateway.networking.k8s.io], resources: [httproutes], verbs: [get, list, watch, create, patch, delete]}]
        ---
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRoleBinding
        metadata: {name: traefik}
        roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
        subjects: [{kind: ServiceAccount, name: default, namespace: %s}]
        ---
        {apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: traefik}, spec: {controllerName: traefik.io/gateway-controller}}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: Gateway
        metadata: {name: edge}
        spec: {gatewayClassName: traefik, listeners: [{name: web, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: Same}}}]}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: traefik}
        spec:
          hostNetwork: true
          terminationGracePeriodSeconds: 0
          volumes: [{name: program, hostPath: {path: "%s"}}]
          containers:
            - name: main
              image: "%s" # for its dynamic loader
              securityContext: {runAsUser: 0}
              volumeMounts: [{name: program, mountPath: /traefik}]
              env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}]
              command:
                - /traefik
                - --global.checkNewVersion=false
                - --entryPoints.web.address=:80
                - --providers.kubernetesIngress.ingressEndpoint.ip=$(NODE)
                - --providers.kubernetesGateway.statusAddress.ip=$(NODE)
        """
                .formatted(namespace.name(), program, LabFederation.IMAGE);
    }

    private String application() {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web}
        spec:
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              terminationGracePeriodSeconds: 0
              containers:
                - name: main
                  image: busybox:1
                  env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
                  command: [sh, -c, "echo $NODE >/tmp/index.html; exec httpd -f -h /tmp"]
        ---
        {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
        ---
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        metadata: {name: web}
        spec: {rules: [{host: ingress.eu.traefik.lab.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]}
        ---
        apiVersion: gateway.networking.k8s.io/v1
        kind: HTTPRoute
        metadata: {name: web}
        spec:
          hostnames: [httproute.eu.traefik.lab.example]
          parentRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: edge}]
          rules: [{matches: [{path: {type: PathPrefix, value: /}}], backendRefs: [{group: "", kind: Service, name: web, port: 80, weight: 1}]}]
        ---
        {apiVersion: portolan.dev/v1alpha1, kind: ZoneDelegation, metadata: {name: traefik}, spec: {zone: traefik.lab.example, namespaces: [%s]}}
        """
                .formatted(namespace.name());
    }

    private String globalName(String kind) {
        return """
        apiVersion: portolan.dev/v1alpha1
        kind: GlobalName
        metadata: {name: %1$s}
        spec: {hostname: %1$s.eu.traefik.lab.example, ttl: 5, route: {kind: %2$s, name: web}, strategy: Failover, members: [{cluster: beta}, {cluster: alpha}]}
        """
                .formatted(kind.toLowerCase(Locale.ROOT), kind);
    }
}
