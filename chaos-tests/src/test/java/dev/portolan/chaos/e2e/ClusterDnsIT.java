package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Follows docs/guides/cluster-dns.md: the resolver takes CoreDNS's place in the Deployment that the
 * real kubeadm prints, and gives it back.
 *
 * <p>The Deployment runs in a namespace of its own. Its Service takes the address that the kubelet
 * gives to pods, while the lab's own CoreDNS is stopped.
 */
@EndToEnd
@Tag("long")
class ClusterDnsIT {
    private static final String NAMESPACE = "cluster-dns";
    private static final String SERVICES = NAMESPACE + ".svc.cluster.local";
    private static final String DEPLOYMENT = "deployment/coredns";
    private static final String KUBEADM = "/opt/real-cluster/k8s/bin/kubeadm";

    private static final Path PATCH = LabFederation.ROOT.resolve("deploy/cluster-dns/patch.yaml");
    private static final Path NAMES =
            Path.of("src/test/resources/dev/portolan/chaos/e2e/cluster-dns.yaml");
    private static final int BULK_SERVICES = 10;
    private static final int BULK_ENDPOINTS = 1_000;

    private final LabFederation federation;
    private final LabKubectl cluster;
    private final LabKubectl system;

    ClusterDnsIT(LabFederation federation) {
        this.federation = federation;
        this.cluster = federation.member("alpha").in(NAMESPACE);
        this.system = federation.member("alpha").in("kube-system");
    }

    @Test
    void theResolverTakesThePlaceOfCoreDnsAndGivesItBack() throws IOException {
        federation.loadImage("alpha", "deploy/build-image"); // The lab's own lacks the AOT cache.
        createNames();
        String corefile = installKubeadmAddon();
        Map<String, List<String>> expected = askAll();
        assertThat(expected.get("web +search")).anyMatch(line -> line.endsWith(clusterIp("web")));

        setCorefile(corefile);
        cluster.run("patch", DEPLOYMENT, "--patch-file", PATCH.toString());
        awaitRollout(LabFederation.IMAGE);
        Map<String, List<String>> actual = askAll();
        expected.forEach((question, response) ->
                assertThat(actual.get(question)).as(question).isEqualTo(response));
        followsChanges();
        survivesLoad();

        setCorefile(forLabCoreDns(corefile));
        cluster.run("rollout", "undo", DEPLOYMENT);
        awaitRollout("busybox:1");
        assertThat(dig("web +search +short")).isEqualTo(clusterIp("web"));
    }

    @AfterAll
    void restoreTheLabsCoreDns() {
        system.run("scale", DEPLOYMENT, "--replicas=1");
        system.run("delete", "--ignore-not-found", "namespace", NAMESPACE);
        system.run(
                "delete", "--ignore-not-found", "clusterrole,clusterrolebinding", "system:coredns");
        system.run("rollout", "status", DEPLOYMENT, "--timeout=3m");
    }

    private void createNames() throws IOException {

        cluster.run("create", "namespace", NAMESPACE);
        eventually(() -> cluster.get("serviceaccount/default"));
        cluster.apply(
                Files.readString(NAMES).replace("LARGE_TEXT", ("x".repeat(250) + " ").repeat(30)));
        cluster.apply(
                IntStream.range(0, BULK_SERVICES)
                        .mapToObj(ClusterDnsIT::bulkService)
                        .collect(Collectors.joining()));
        cluster.run("wait", "--for=condition=Ready", "pod/client", "pod/upstream", "--timeout=3m");
    }

    /**
     * Returns a headless Service whose endpoints are named {@code host-0}, {@code host-1} and on.
     */
    private static String bulkService(int number) {
        String endpoints =
                IntStream.range(0, BULK_ENDPOINTS)
                        .mapToObj(i ->
                                "{hostname: host-%d, addresses: [198.18.%d.%d]}"
                                        .formatted(i, number * 10 + i / 100, 1 + i % 100))
                        .collect(Collectors.joining(", "));
        return """
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: bulk-%1$d}
        spec: {clusterIP: None}
        ---
        apiVersion: discovery.k8s.io/v1
        kind: EndpointSlice
        metadata: {name: bulk-%1$d, labels: {kubernetes.io/service-name: bulk-%1$d}}
        addressType: IPv4
        ports: [{name: http, port: 80}]
        endpoints: [%2$s]
        """
                .formatted(number, endpoints);
    }

    /** Makes kubeadm's CoreDNS the cluster's DNS, and returns kubeadm's Corefile. */
    private String installKubeadmAddon() {
        String manifests =
                federation.lab(
                        "exec",
                        "alpha",
                        "sh",
                        "-c",
                        KUBEADM
                                + " init phase addon coredns --print-manifest"
                                + " --kubernetes-version=1.34.0");
        String node = cluster.field("pod/client", "{.status.hostIP}");
        cluster.apply(
                manifests
                        .replace("kube-system", NAMESPACE)
                        .replaceFirst("clusterIP: .*", "externalIPs: [" + node + "]"));
        String corefile = cluster.field("configmap/coredns", "{.data.Corefile}");
        setCorefile(forLabCoreDns(corefile));
        cluster.run("patch", DEPLOYMENT, "--patch", labPatch(podIp("upstream")));
        system.run("scale", DEPLOYMENT, "--replicas=0");
        awaitRollout("busybox:1");
        return corefile;
    }

    /** Removes the cache's {@code disable} option, which is newer than the lab's CoreDNS. */
    private static String forLabCoreDns(String corefile) {
        return corefile.replaceFirst("cache 30 \\{[^}]*}", "cache 30");
    }

    /** The lab has CoreDNS as a program instead of an image, and its nodes have no upstream. */
    private static String labPatch(String upstream) {
        return """
        spec:
          template:
            spec:
              dnsPolicy: None
              dnsConfig: {nameservers: [%s]}
              containers:
              - {name: coredns, image: "busybox:1", command: [/coredns], volumeMounts: [{name: program, mountPath: /coredns}]}
              volumes: [{name: program, hostPath: {path: /run/coredns}}]
        """
                .formatted(upstream);
    }

    /** Returns the arguments of one call of dig on each line. */
    private static String questions(String clusterIp, String podIp) {
        return """
        kubernetes.default.svc.cluster.local
        web.%1$s
        web.%1$s +tcp
        WEB.%1$s TXT
        web.%1$s AAAA
        web +search
        web.%1$s SRV
        _http._tcp.web.%1$s SRV
        _syslog._udp.web.%1$s SRV
        _none._tcp.web.%1$s SRV
        headless.%1$s
        client.headless.%1$s
        _http._tcp.headless.%1$s SRV
        bulk-0.%1$s +tcp
        empty.%1$s
        alias.%1$s
        missing.%1$s
        10-1-2-3.default.pod.cluster.local
        dns-version.cluster.local TXT
        -x %2$s
        -x %3$s
        host.example.org
        host.example.org AAAA +tcp
        www.example.org +search
        example.org MX
        host.example.org TXT
        missing.example.org
        a.large.example.org TXT
        """
                .formatted(SERVICES, clusterIp, podIp);
    }

    private void setCorefile(String corefile) {
        cluster.run(
                "patch",
                "configmap/coredns",
                "--patch",
                "data:\n Corefile: |\n" + corefile.indent(2));
    }

    /** Waits until both replicas run the image, the old ones are gone, and a pod gets answers. */
    private void awaitRollout(String image) {
        cluster.run("rollout", "status", DEPLOYMENT, "--timeout=5m");
        eventually(() ->
                assertThat(dnsPods(".spec.containers[0].image")).containsExactly(image, image));
        eventually(() -> assertThat(dig("ns.example.org +short")).isEqualTo("192.0.2.53"));
    }

    /** Returns each response's status, flags and records, without IDs, TTLs, serials and order. */
    private Map<String, List<String>> askAll() {
        Map<String, List<String>> responses = new LinkedHashMap<>();
        for (String question : questions(clusterIp("web"), podIp("client")).lines().toList()) {
            String output =
                    dig(
                            question
                                    + " +noall +comments +answer +authority +additional +nottlid"
                                    + " +nocookie");
            responses.put(
                    question,
                    output.lines()
                            .filter(line -> line.matches("[^;].*|;; (->>HEADER|flags).*"))
                            .map(line -> line.replaceAll(", id: \\d+| \\d{10}(?= 7200)", ""))
                            .sorted()
                            .toList());
        }
        return responses;
    }

    private void followsChanges() {
        cluster.run("create", "service", "clusterip", "late", "--tcp=80");
        eventually(() -> assertThat(dig("late +search +short")).isEqualTo(clusterIp("late")));
        cluster.run("delete", "service", "late");
        eventually(() -> assertThat(dig("late." + SERVICES)).contains("status: NXDOMAIN"));
    }

    /** Loads one replica. Without a bound, the large responses alone would fill its heap. */
    private void survivesLoad() {
        String server = dnsPods(".status.podIP").getFirst();
        String bulkName =
                "\"host-\" int($1 / %1$d) %% %2$d \".bulk-\" $1 %% %1$d \".%3$s A\""
                        .formatted(BULK_SERVICES, BULK_ENDPOINTS, SERVICES);
        load(server, 200_000, bulkName, "-q500");
        load(server, 100_000, "$1 \".new.example.org A\"", "-q100");
        load(server, 12_000, "$1 \".large.example.org TXT\"", "-q50 -mtcp");
        assertThat(dnsPods(".status.containerStatuses[0].restartCount")).containsExactly("0", "0");

        assertThat(dig("web +search +short @" + server)).isEqualTo(clusterIp("web"));
    }

    /**
     * Sends queries as fast as they are answered, and expects at least 99 % to succeed.
     *
     * @param question an awk expression that turns a number into a line for dnsperf
     */
    private void load(String server, int count, String question, String options) {
        String report =
                cluster.exec(
                        "pod/client",
                        "seq %d | awk '{print %s}' >/tmp/queries && %s -s%s -d/tmp/queries -c16 %s"
                                .formatted(
                                        count,
                                        question,
                                        ExternalPrograms.require("dnsperf"),
                                        server,
                                        options));
        assertThat(report).containsPattern("Response codes: +NOERROR \\d+ \\(100.00%\\)");
        assertThat(report).containsPattern("Queries completed: +\\d+ \\((99|100)\\.");
    }

    private String dig(String arguments) {
        return cluster.exec("pod/client", ExternalPrograms.require("dig") + " " + arguments);
    }

    private List<String> dnsPods(String field) {
        String template = "jsonpath={range .items[*]}{" + field + "}{'\\n'}{end}";
        return cluster.run("get", "pods", "--selector=k8s-app=kube-dns", "-o", template)
                .lines()
                .toList();
    }

    private String clusterIp(String service) {
        return cluster.field("service/" + service, "{.spec.clusterIP}");
    }

    private String podIp(String pod) {
        return cluster.field("pod/" + pod, "{.status.podIP}");
    }
}
