package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.net.HostAndPort;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/**
 * Tests the MCS API inside member clusters: alpha exports first, beta exports later, and gamma only
 * imports.
 */
@EndToEnd
class MultiClusterServicesIT {
    private static final String NAMESPACE = "mcs";
    private static final String DELETED_NAMESPACE = "mcs-doomed";
    private static final String ZONE = "topology.kubernetes.io/zone";
    private static final String DOMAIN = ".mcs.svc.clusterset.local.";
    private static final String ONE_PORT = "ports: [{name: http, port: 42, targetPort: web}]";

    private final List<LabKubectl> members;
    private final LabKubectl alpha;
    private final LabKubectl beta;
    private final LabKubectl gamma;

    /** A field with its comma, or nothing before Kubernetes 1.31. */
    private final String preferClose;

    /** The members' first IP family, and its type of DNS record. */
    private final String family;

    private final String addressType;

    MultiClusterServicesIT(LabFederation federation) {
        members =
                LabFederation.MEMBERS.stream()
                        .map(name -> federation.member(name).in(NAMESPACE))
                        .toList();
        alpha = members.get(0);
        beta = members.get(1);
        gamma = members.get(2);
        preferClose =
                alpha.minorVersion() >= 31 ? "\"trafficDistribution\": \"PreferClose\", " : "";
        family = alpha.in("default").field("service/kubernetes", "{.spec.ipFamilies[0]}");
        addressType = family.equals("IPv4") ? "A" : "AAAA";
    }

    @BeforeAll
    void exportEverything() {
        for (LabKubectl member : members) {
            member.run("create", "namespace", NAMESPACE);
            eventually(() -> member.get("serviceaccount/default"));
        }
        announceZone(beta);
        String commonExports =
                export("peers", "clusterIP: None, " + ONE_PORT)
                        + export("local", "internalTrafficPolicy: Local, " + ONE_PORT)
                        + export("near", preferClose + ONE_PORT)
                        + export("brief", ONE_PORT);
        alpha.apply(
                pod("alpha", 8080)
                        + commonExports
                        + export("union", ONE_PORT)
                        + export("clash", ONE_PORT)
                        + export("mixed", ONE_PORT)
                        + export("alias", "type: ExternalName, externalName: example.org")
                        + export(
                                "full",
                                preferClose
                                        + """
                                        sessionAffinity: ClientIP,
                                          ports: [{name: http, port: 42, appProtocol: http}, {name: udp, port: 42, protocol: UDP}]
                                        """
                                                .strip()));
        gamma.apply(pod("gamma", 8080));
        alpha.run("wait", "--for=condition=Ready", "--timeout=2m", "serviceexport/full");
        beta.apply(
                pod("beta", 8081)
                        + commonExports
                        + export(
                                "union",
                                "ports: [{name: http, port: 42, targetPort: web}, {name: more,"
                                        + " port: 142, targetPort: web}]")
                        + export(
                                "clash",
                                "ports: [{name: http, port: 43, targetPort: web}, {name: more,"
                                        + " port: 142, targetPort: web}]")
                        + export("mixed", "clusterIP: None, " + ONE_PORT));
        members.forEach(
                member -> member.run("wait", "--for=condition=Ready", "--timeout=2m", "pod/web"));
    }

    @AfterAll
    void deleteNamespaces() {
        members.forEach(member ->
                member.run(
                        "delete",
                        "namespace",
                        NAMESPACE,
                        DELETED_NAMESPACE,
                        "--ignore-not-found",
                        "--wait=false"));
    }

    @Test
    void anImportHasEveryFieldAndOwnsItsSlices() {
        eventually(() -> {
            Document imported = gamma.get("serviceimport/full");
            String address = gamma.field("service/portolan-import-full", "{.spec.clusterIP}");
            assertThat(imported.at("spec"))
                    .isEqualTo(
                            Document.parse(
                                            """
                                            {"type": "ClusterSetIP", "ips": ["%s"], "ipFamilies": ["%s"],
                                             "internalTrafficPolicy": "Cluster", %s
                                             "sessionAffinity": "ClientIP", "sessionAffinityConfig": {"clientIP": {"timeoutSeconds": 10800}},
                                             "ports": [{"name": "http", "port": 42, "protocol": "TCP", "appProtocol": "http"},
                                                       {"name": "udp", "port": 42, "protocol": "UDP"}]}
                                            """
                                                    .formatted(address, family, preferClose))
                                    .node());
            assertThat(imported.labels()).containsEntry("tier", "gold");
            assertThat(imported.text("status", "endpointSliceObjects")).isEqualTo("Present");
            assertThat(condition(gamma, "serviceimport/full", "Ready")).isEqualTo("True Ready");
            assertThat(gamma.field(slice("full", "alpha"), "{.metadata.ownerReferences[0].uid}"))
                    .isEqualTo(imported.uid());
            assertThat(lookup(addressType, "full")).contains(address);
            assertThat(lookup("SRV", "_http._tcp.full")).contains("42 full.mcs");
        });
    }

    @Test
    void aDualStackExportAnswersInEachFamilyOfTheMembers() {
        alpha.apply(export("dual", "ipFamilyPolicy: PreferDualStack, " + ONE_PORT));
        int families = gamma.get("pod/web").items("status", "podIPs").size();

        eventually(() -> {
            String[] addresses = gamma.field("serviceimport/dual", "{.spec.ips[*]}").split(" ");
            assertThat(addresses).hasSize(families).doesNotContain("");
            for (String address : addresses) {
                assertThat(lookup(address.contains(":") ? "AAAA" : "A", "dual")).contains(address);
                assertThat(
                                gamma.exec(
                                        "pod/web",
                                        "timeout 5 wget -qO- http://"
                                                + HostAndPort.fromParts(address, 42)))
                        .isEqualTo("alpha");
            }
        });
    }

    @Test
    void anExtraPortIsAConflictAndReachesOnlyItsExporter() {
        assertConflict("union", "PortConflict");
        eventually(() -> assertThat(responders(gamma, "union", 42)).containsOnly("alpha", "beta"));
        assertThat(responders(gamma, "union", 142)).containsOnly("beta");
    }

    @Test
    void exporterThatLosesPortConflictGetsNoTrafficOnThatPort() {
        assertConflict("clash", "PortConflict");
        eventually(() -> assertThat(responders(gamma, "clash", 142)).containsOnly("beta"));
        eventually(() -> assertThat(responders(gamma, "clash", 42)).containsOnly("alpha"));
    }

    @Test
    void theOldestExportDecidesTheType() {
        assertConflict("mixed", "TypeConflict");
        eventually(() -> assertThat(responders(gamma, "mixed", 42)).containsOnly("alpha"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"local", "near"})
    void routingFieldsKeepTrafficInTheLocalCluster(String service) {
        eventually(() ->
                assertThat(beta.field(slice(service, "alpha"), "{.endpoints[0].conditions.ready}"))
                        .isEqualTo("true"));
        assumeTrue(
                service.equals("local")
                        || (!preferClose.isEmpty() && beta.get("nodes").toJson().contains(ZONE)),
                "needs Kubernetes 1.31, and nodes with zones");
        if (service.equals("near")) {
            String hint = "{.endpoints[0].hints.forZones[0].name}";
            eventually(() ->
                    assertThat(beta.field(slice("near", "beta"), hint))
                            .isEqualTo(beta.field(slice("near", "beta"), "{.endpoints[0].zone}"))
                            .isNotEmpty());
            assertThat(beta.field(slice("near", "alpha"), hint)).isEqualTo("remote.portolan.dev");
        }
        eventually(() -> assertThat(responders(beta, service, 42)).containsOnly("beta"));
    }

    @Test
    void aHeadlessImportResolvesToThePodsOfAllExporters() {
        String inAlpha = alpha.field("pod/web", "{.status.podIP}");
        String inBeta = beta.field("pod/web", "{.status.podIP}");
        eventually(() -> {
            assertThat(
                            gamma.field(
                                    "serviceimport/peers",
                                    "{.spec.type} {.spec.ipFamilies[*]} {.spec.ips}"))
                    .isEqualTo("Headless " + family);
            assertThat(lookup(addressType, "peers")).contains(inAlpha, inBeta);
            assertThat(lookup("SRV", "peers"))
                    .contains("8080 web.alpha.peers", "8081 web.beta.peers");
            assertThat(responders(gamma, "web.beta.peers", 8081)).containsOnly("beta");
        });
    }

    @Test
    void anExternalNameIsNotExported() {
        eventually(() ->
                assertThat(condition(alpha, "serviceexport/alias", "Valid"))
                        .isEqualTo("False InvalidServiceType"));
        assertThat(importedObjects("alias")).isEmpty();
    }

    @Test
    void importIsDeletedWithItsLastExport() {
        eventually(() -> assertThat(responders(gamma, "brief", 42)).containsOnly("alpha", "beta"));
        alpha.run("delete", "serviceexport/brief");
        eventually(() -> assertThat(responders(gamma, "brief", 42)).containsOnly("beta"));
        beta.run("delete", "serviceexport/brief");
        eventually(() -> assertThat(importedObjects("brief")).isEmpty());
    }

    @Test
    void anImportNeverCreatesANamespace() {
        alpha.run("create", "namespace", DELETED_NAMESPACE);
        gamma.run("create", "namespace", DELETED_NAMESPACE);
        alpha.in(DELETED_NAMESPACE).apply(export("first", ONE_PORT));
        eventually(() -> gamma.in(DELETED_NAMESPACE).get("serviceimport/first"));

        gamma.run("delete", "namespace", DELETED_NAMESPACE, "--timeout=2m");
        alpha.in(DELETED_NAMESPACE).apply(export("second", ONE_PORT));
        eventually(() -> alpha.in(DELETED_NAMESPACE).get("serviceimport/second"));

        for (LabKubectl member : List.of(beta, gamma)) {
            assertThat(member.run("get", "namespace", DELETED_NAMESPACE, "--ignore-not-found"))
                    .isEmpty();
        }
    }

    @Test
    void memberWithOlderCrdGetsOnlySupportedFields() {
        String definition = "crd/serviceimports.multicluster.x-k8s.io";
        String field =
                "/spec/versions/1/schema/openAPIV3Schema/properties/status/properties/endpointSliceObjects";
        String rename = "[{op: move, from: %s, path: %s}]";
        beta.run(
                "patch",
                definition,
                "--type=json",
                "-p",
                rename.formatted(field, field + "Hidden"));
        try {
            alpha.apply(export("late", ONE_PORT));
            eventually(() ->
                    assertThat(condition(beta, "serviceimport/late", "Ready"))
                            .isEqualTo("True Ready"));
            assertThat(beta.field("serviceimport/late", "{.status.endpointSliceObjects}"))
                    .isEmpty();
        } finally {
            beta.run(
                    "patch",
                    definition,
                    "--type=json",
                    "-p",
                    rename.formatted(field + "Hidden", field));
        }
    }

    /**
     * Removes and restores the nodes' zone labels. kube-proxy 1.34 subscribes to its Node before it
     * has a handler, so it can miss the label at its start, and then ignores all hints until the
     * label changes.
     */
    private static void announceZone(LabKubectl member) {
        for (JsonNode node : member.get("nodes").items("items")) {
            String name = "node/" + node.at("/metadata/name").asText();
            String zone = node.at("/metadata/labels").path(ZONE).asText();
            if (!zone.isEmpty()) {
                member.run("label", name, ZONE + "-");
                member.run("label", name, ZONE + "=" + zone);
            }
        }
    }

    private void assertConflict(String service, String reason) {
        for (LabKubectl exporter : List.of(alpha, beta)) {
            eventually(() ->
                    assertThat(condition(exporter, "serviceexport/" + service, "Conflict"))
                            .isEqualTo("True " + reason));
        }
    }

    private static String condition(LabKubectl member, String object, String type) {
        return member.field(
                object,
                "{range .status.conditions[?(@.type=='" + type + "')]}{.status} {.reason}{end}");
    }

    private String importedObjects(String service) {
        return gamma.run(
                "get",
                "serviceimports,services,endpointslices",
                "-l",
                "multicluster.kubernetes.io/service-name=" + service);
    }

    private String slice(String service, String exporter) {
        return "endpointslice/portolan-import-"
                + service
                + "."
                + exporter
                + (family.equals("IPv4") ? "" : ".ipv6");
    }

    private String lookup(String type, String name) {
        return gamma.exec("pod/web", "nslookup -type=" + type + " " + name + DOMAIN);
    }

    /** Opens 40 connections by name from a pod, and returns the member that answered each. */
    private static List<String> responders(LabKubectl client, String name, int port) {
        String url = "http://" + name + DOMAIN + ":" + port + " ";
        return client.exec("pod/web", "timeout 20 wget -qO- " + url.repeat(40)).lines().toList();
    }

    private static String export(String name, String serviceSpec) {
        return """
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: %1$s}
        spec: {selector: {app: web}, %2$s}
        ---
        apiVersion: multicluster.x-k8s.io/v1beta1
        kind: ServiceExport
        metadata: {name: %1$s}
        spec: {exportedLabels: {tier: gold}}
        """
                .formatted(name, serviceSpec);
    }

    private static String pod(String member, int port) {
        return """
        apiVersion: v1
        kind: Pod
        metadata: {name: web, labels: {app: web}}
        spec:
          hostname: web
          subdomain: peers
          terminationGracePeriodSeconds: 1
          containers:
            - name: httpd
              image: busybox:1
              command: [sh, -c, "mkdir /www; echo %1$s >/www/index.html; exec httpd -f -h /www -p %2$d"]
              ports: [{name: web, containerPort: %2$d}]
        """
                .formatted(member, port);
    }
}
