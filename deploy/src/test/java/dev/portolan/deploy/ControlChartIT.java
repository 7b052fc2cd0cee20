package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.Portolan;
import dev.portolan.model.fixture.HelmChart;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Tests what the real Helm renders from the control cluster's chart. {@code HelmChartsIT} installs
 * it on a real cluster.
 */
class ControlChartIT {
    private final HelmChart chart = HelmChart.named("portolan", "fleet");
    private static final String ETCD = "etcd: {endpoints: ['https://etcd.example.org:2379']}\n";
    private static final String EMBEDDED = "engine: embedded\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                ETCD,
                EMBEDDED,
                ETCD + "restore: true\nacceptLostRevocations: true",
                "etcd: {endpoints: ['http://etcd:2379'], tlsSecret: ''}",
                EMBEDDED + "replicas: 1\nembedded: {join: true}",
                EMBEDDED + "replicas: 4\nembedded: {join: true}"
            })
    void podsGetValidSettingsArgumentsAndPorts(String values) {
        chart.lint(values);
        List<Document> objects = render(values);
        PortolanConfig config = settings(objects);
        JsonNode pod = workload(objects).at("spec", "template", "spec");

        assertThat(pod.findValues("args"))
                .isNotEmpty()
                .allSatisfy(args ->
                        Portolan.commandLine()
                                .parseArgs(
                                        args.valueStream()
                                                .map(JsonNode::asText)
                                                .toArray(String[]::new)));
        assertThat(pod.findValuesAsText("containerPort"))
                .map(Integer::valueOf)
                .contains(
                        config.api().listen().port(),
                        config.grpc().listen().port(),
                        config.dns().listen().port(),
                        config.dns().metrics().port());
        assertThat(pod.at("/containers/0/volumeMounts").findValuesAsText("mountPath"))
                .map(Path::of)
                .contains(config.node().dataDir(), config.api().pki());
        assertThat(config.dns().metrics().host()).isEqualTo("0.0.0.0");
    }

    @Test
    void defaultsToThreePodsOnEtcdWithoutVolumeClaims() {
        List<Document> objects = render(ETCD);

        assertThat(objects)
                .map(Document::kind)
                .containsExactlyInAnyOrder(
                        "ConfigMap",
                        "Deployment",
                        "Service",
                        "Service",
                        "PodDisruptionBudget",
                        "NetworkPolicy");
        assertThat(workload(objects).at("spec", "replicas").asInt()).isEqualTo(3);
        assertThat(settings(objects).control().etcd().orElseThrow().tls()).isPresent();
    }

    @Test
    void podsUseTheNamedServiceAccount() {
        assertThat(
                        workload(render(ETCD + "serviceAccountName: vault"))
                                .text("spec", "template", "spec", "serviceAccountName"))
                .isEqualTo("vault");
    }

    @Test
    void embeddedPeersAreThePodsOfTheStatefulSet() {
        List<Document> objects = render(EMBEDDED + "clusterDomain: k8s.example");

        assertThat(workload(objects).text("spec", "serviceName")).isEqualTo("portolan-nodes");
        assertThat(settings(objects).control().peers())
                .hasSize(3)
                .allSatisfy(peer ->
                        assertThat(peer.address())
                                .hasToString(
                                        peer.name()
                                                + ".portolan-nodes.fleet.svc.k8s.example:7443"));
    }

    @Test
    void onlyControlNodesReachTheRaftPort() {
        List<Document> objects = render(EMBEDDED);

        assertThat(only(objects, "NetworkPolicy").items("spec", "ingress"))
                .filteredOn(rule -> rule.findValuesAsText("port").contains("7443"))
                .singleElement()
                .satisfies(rule ->
                        assertThat(rule.path("from"))
                                .singleElement()
                                .extracting(peer -> peer.path("podSelector"))
                                .isEqualTo(workload(objects).at("spec", "selector")));
    }

    @Test
    void opensThePortOfXdsIfItIsSet() {
        List<Document> objects = render(ETCD + "settings: {xds: {listen: '0.0.0.0:8446'}}");

        assertThat(objects)
                .filteredOn(object -> object.node().findValuesAsText("port").contains("8446"))
                .map(Document::kind)
                .containsExactlyInAnyOrder("Service", "NetworkPolicy");
    }

    @Test
    void userSettingsAddToTheChartsAndRestartThePods() {
        List<Document> objects =
                render(
                        ETCD
                                + "settings: {storage: {total: {objects: 2000000}}, api: {tokens:"
                                + " [{tokenFile: /t, user: ci}]}}");

        assertThat(settings(objects).storage().total().objects()).isEqualTo(2_000_000);
        assertThat(settings(objects).api().tokens())
                .map(PortolanConfig.Token::user)
                .containsExactly("admin", "ci");
        assertThat(workload(objects).at("spec", "template"))
                .isNotEqualTo(workload(render(ETCD)).at("spec", "template"));
    }

    @Test
    void serviceMonitorSelectsTheOneServiceWithMetrics() {
        List<Document> objects = render(ETCD + "serviceMonitor: {enabled: true}");
        Document monitor = only(objects, "ServiceMonitor");

        assertThat(objects)
                .filteredOn(object ->
                        object.kind().equals("Service")
                                && object.labels()
                                        .entrySet()
                                        .containsAll(
                                                monitor.textMap("spec", "selector", "matchLabels")
                                                        .entrySet()))
                .singleElement()
                .satisfies(service ->
                        assertThat(service.at("spec", "ports").findValuesAsText("name"))
                                .containsAll(
                                        monitor.at("spec", "endpoints").findValuesAsText("port")));
    }

    @Test
    void requiredAntiAffinityUpgradesWithoutAnExtraPod() {
        Document deployment = workload(render(ETCD + "antiAffinity: required"));

        assertThat(
                        deployment
                                .node()
                                .findPath("requiredDuringSchedulingIgnoredDuringExecution")
                                .findValuesAsText("topologyKey"))
                .containsExactly("kubernetes.io/hostname");
        assertThat(deployment.at("spec", "strategy", "rollingUpdate", "maxSurge")).hasToString("0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
"""
{}                                                          | etcd.endpoints is empty: list the URLs
{etcd: {endpoints: ['etcd:2379']}}                          | https?://
{etcd: {endpoints: ['https://e:2379', 'http://f:2379']}}    | all https or all http
{etcd: {endpoints: ['https://e:2379'], tlsSecret: ''}}      | etcd.tlsSecret is empty
{engine: embedded, restore: true}                           | set acceptLostRevocations=true
{engine: atomix}                                            | embedded
{engine: embedded, replicas: 2}                             | starts with 1, 3 or 5
{engine: embedded, replica: 3}                              | replica
{engine: embedded, service: {type: LoadBalancer}}           | names is empty
{engine: embedded, resources: {limits: {memory: null}}}     | memory
{engine: embedded, settings: {api: {listen: ':1'}}}         | settings.api.listen is set by the chart
""")
    void rejectsInvalidValues(String values, String message) {
        assertThatThrownBy(() -> chart.template(values)).hasMessageContaining(message);
    }

    private List<Document> render(String values) {
        return KubectlApply.read("chart", chart.template(values));
    }

    private static PortolanConfig settings(List<Document> objects) {
        String yaml = only(objects, "ConfigMap").text("data", "portolan.yaml");
        var sources =
                new ConfigSources(
                        "portolan.yaml",
                        yaml,
                        Map.of("PORTOLAN_NODE_NAME", "portolan-0"),
                        Map.of());
        return switch (ConfigReader.read(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid invalid -> throw new AssertionError(invalid.describe());
        };
    }

    private static Document workload(List<Document> objects) {
        return only(objects, "Deployment|StatefulSet");
    }

    private static Document only(List<Document> objects, String kindPattern) {
        List<Document> found =
                objects.stream().filter(object -> object.kind().matches(kindPattern)).toList();
        assertThat(found).hasSize(1);
        return found.getFirst();
    }
}
