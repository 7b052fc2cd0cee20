package dev.portolan.cli.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.ManagedGateway;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tests the settings that {@code portolan join} derives, and the joins that it rejects. The cluster
 * with the ID {@code id} joins the federation {@code ours} as {@code fra}; {@code installed} holds
 * the settings that an earlier join left in it.
 */
class JoinPlannerTest {
    private static final ClusterName NAME = new ClusterName("fra");
    private static final UserKubeconfig CONTROL =
            UserKubeconfig.parse(
                    "kubeconfig",
                    """
                    current-context: c
                    contexts: [{name: c, context: {cluster: c}}]
                    clusters: [{name: c, cluster: {server: "https://192.0.2.1:8443", certificate-authority-data: Y2E=}}]
                    """);
    private static final NodeTopology NODES =
            NodeTopology.of(
                    KubectlApply.read(
                            "nodes",
                            """
                            metadata: {labels: {topology.kubernetes.io/region: europe-west3, topology.kubernetes.io/zone: a}}
                            spec: {providerID: "gce://project/a/one", podCIDRs: [10.244.0.0/24]}
                            status: {addresses: [{address: 10.0.0.5}, {address: one.internal}, {address: "fd00::5"}]}
                            """));

    private final List<MemberCluster> members = new ArrayList<>();
    private Optional<MemberInstallation> installed = Optional.empty();
    private Optional<AgentChart> release = Optional.empty();
    private boolean isGateUnused;

    @Test
    void readsLocationAndNetworksFromTheNodes() {
        MemberCluster.Spec spec = spec();

        assertThat(List.of(spec.provider(), spec.region())).containsExactly("gcp", "europe-west3");
        assertThat(spec.zones()).containsExactly("a");
        assertThat(spec.networks()).containsExactly("10.0.0.5/32", "fd00::5/128", "10.244.0.0/24");
    }

    /**
     * The networks identify the member from which a DNS query comes, so an overlap would be
     * ambiguous.
     */
    @Test
    void leavesOutAPodSubnetThatAnotherMemberHas() {
        addMember("lon", "other", "networks: [10.244.0.0/16]");

        assertThat(spec().networks()).containsExactly("10.0.0.5/32", "fd00::5/128");
    }

    /**
     * Only in pull mode does the member's agent connect to the control cluster. An empty authority
     * means the system's trust store.
     */
    @Test
    void onlyPullModeNeedsAVerifiedControlCluster() {
        String yaml =
                "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters:"
                    + " [{name: c, cluster: {server: 'https://192.0.2.1', insecure-skip-tls-verify:"
                    + " %s}}]}";
        var systemRoots = UserKubeconfig.parse("kubeconfig", yaml.formatted(false));
        var insecure = UserKubeconfig.parse("kubeconfig", yaml.formatted(true));

        assertThat(plan("--mode=Pull").installation(systemRoots).controlAuthority()).isEmpty();
        assertThat(plan("--mode=Push").installation(insecure).controlAuthority()).isEmpty();
        assertThatThrownBy(() -> plan("--mode=Pull").installation(insecure))
                .hasMessageContaining("must verify");
    }

    @Test
    void aSecondJoinKeepsTheSettingsOfTheFirst() {
        MemberInstallation first =
                plan(
                                "--mode=Pull",
                                "--image=mine:1",
                                "--skip-dns",
                                "--resolver=192.0.2.7",
                                "--control-address=[fd00::1]:9443")
                        .installation(CONTROL);
        installed = Optional.of(MemberInstallation.read(first.toConfigMap()));
        addMember("fra", "id", "region: chosen");

        assertThat(plan().installation(CONTROL)).isEqualTo(first);
        assertThat(plan("--control-address=192.0.2.2").installation(CONTROL).resolvers())
                .containsExactly("192.0.2.7:1053");
        assertThat(plan("--skip-dns=false").installation(CONTROL).skipDns()).isFalse();
        assertThat(spec().region()).isEqualTo("chosen");
        assertThat(spec("--region=new").region()).isEqualTo("new");
    }

    @ParameterizedTest
    @CsvSource({"lon, id, already the member lon", "fra, other, is another cluster"})
    void rejectsClusterOrNameThatIsAlreadyRegistered(String member, String id, String error) {
        addMember(member, id, "");

        assertThatThrownBy(this::plan).hasMessageContaining(error);
    }

    @Test
    void rejectsARelativePathOnTheNodes() {
        assertThatThrownBy(() -> plan("--watchdog-device=watchdog").installation(CONTROL))
                .hasMessage("--watchdog-device must be an absolute path, but is watchdog");
    }

    @Test
    void takesAClusterFromAnotherFederationOnlyWithAdopt() {
        installed =
                Optional.of(
                        new MemberInstallation(
                                NAME,
                                "lost",
                                ConnectionMode.Push,
                                "mine:1",
                                List.of(URI.create("https://192.0.2.9:8443")),
                                "old",
                                List.of("192.0.2.9:1053"),
                                false,
                                false,
                                "",
                                "",
                                false,
                                Optional.empty()));

        assertThatThrownBy(this::plan).hasMessageContaining("another federation");
        assertThat(WorkloadAdoption.isAllowedBy(plan("--adopt").memberCluster())).isTrue();
        assertThat(plan("--adopt").installation(CONTROL).resolvers())
                .containsExactly("192.0.2.1:1053");
    }

    @ParameterizedTest
    @CsvSource({
        "--network, 10.0.0.0/33",
        "--gateway, 10.0.0.1:99999",
        "--resolver, a b",
        "--control-address, https://10.0.0.1"
    })
    void errorNamesInvalidOption(String option, String value) {
        JoinPlanner planner = plan(option, value);

        assertThatThrownBy(
                        () -> {
                            planner.installation(CONTROL);
                            planner.memberCluster();
                        })
                .isInstanceOf(ClientException.class)
                .hasMessageStartingWith(option + " must be");
    }

    @Test
    void keepsAManagedGatewayUntilItIsRemoved() {
        addMember("fra", "id", "managedGateway: {image: mine, address: 'lb.example.org:443'}");

        assertThat(plan().managedGateway())
                .contains(new ManagedGateway("mine", "lb.example.org:443"));
        assertThat(plan("--gateway-address=").managedGateway())
                .contains(new ManagedGateway("mine", ""));
        assertThat(plan("--gateway=none").memberCluster().at("spec", "managedGateway").isNull())
                .isTrue();
        assertThatThrownBy(plan("--gateway=none", "--gateway-image=x")::memberCluster)
                .hasMessageContaining("need --gateway managed");
    }

    @Test
    void followsTheGatewayOfAHelmRelease() {
        addMember("fra", "id", "managedGateway: {image: mine, address: 'lb.example.org:443'}");

        installChart("--gateway-image=upgraded");
        assertThat(plan().managedGateway())
                .contains(new ManagedGateway("upgraded", "lb.example.org:443"));
        installChart("--gateway=none");
        assertThat(plan().managedGateway()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"old, true, new", "old, false, old", "mirrored, true, mirrored"})
    void theGateFollowsTheAgentsImageOnlyIfThatRestartsNothingAndOverridesNoChoice(
            String stored, boolean isUnused, String expected) {
        installed = Optional.of(plan("--volumes", "--image=old").installation(CONTROL));
        addMember("fra", "id", "volumeGateImage: " + stored);
        isGateUnused = isUnused;

        assertThat(spec("--image=new").volumeGateImage()).isEqualTo(expected);
    }

    @Test
    void followsTheVolumeAgentOfAHelmRelease() {
        installChart("--volumes");

        assertThat(plan().replicatesVolumes()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "true, region: eu, '\"Member\"'",
        "true, componentSource: Spec, ''",
        "false, region: eu, ''",
        "false, componentSource: Member, null"
    })
    void onlyAHelmReleaseMayChooseComponentsUnlessThatIsForbidden(
            boolean hasChart, String stored, String patch) {
        addMember("fra", "id", stored);
        if (hasChart) {
            installChart();
        }

        assertThat(plan().memberCluster().at("spec", "componentSource")).hasToString(patch);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lb.example.org",
                "a..b:1",
                "fd@3:1",
                "$HOME:1",
                "1.2.3:1",
                "10.0.0.1:0",
                "[10.0.0.1]:1"
            })
    void refusesAGatewayAddressThatHaproxyWouldMisread(String address) {
        assertThatThrownBy(plan("--gateway=managed", "--gateway-address=" + address)::memberCluster)
                .hasMessageStartingWith("--gateway-address must be");
    }

    private void installChart(String... options) {
        release = Optional.of(new AgentChart(plan(options).installation(CONTROL)));
    }

    private void addMember(String name, String id, String spec) {
        members.add(
                MemberCluster.read(
                        KubectlApply.read(
                                        name,
                                        "{metadata: {name: %s}, status: {clusterId: %s}, spec: {endpoint: 'https://x', %s}}"
                                                .formatted(name, id, spec))
                                .getFirst()));
    }

    private MemberCluster.Spec spec(String... options) {
        return MemberCluster.read(plan(options).memberCluster()).spec();
    }

    private JoinPlanner plan(String... options) {
        return new JoinPlanner(
                NAME,
                CommandLine.populateCommand(new JoinOptions(), options),
                new JoinPlanner.ObservedState(
                        "id",
                        "https://10.0.0.5:6443",
                        NODES,
                        installed,
                        release,
                        isGateUnused,
                        "ours",
                        members));
    }
}
