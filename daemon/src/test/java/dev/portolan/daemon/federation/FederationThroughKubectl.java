package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.daemon.demo.TestFederation;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.simulator.FleetPlan;

import java.nio.file.Path;
import java.time.Duration;

/** A running federation and the real kubectl at it, in the namespace {@code default}. */
record FederationThroughKubectl(TestFederation federation, Kubectl kubectl)
        implements AutoCloseable {
    private static final Duration SOON = Duration.ofSeconds(30);

    /**
     * Skips the test where there is no kubectl.
     *
     * @param network of the members' addresses, one for each test class
     * @param home for what kubectl writes
     */
    static FederationThroughKubectl start(int members, int network, Path home) throws Exception {
        Path binary = ExternalPrograms.kubectl();
        TestFederation federation =
                TestFederation.start(FleetPlan.demo().first(members).onFreePorts(network), 1);
        return new FederationThroughKubectl(
                federation, new Kubectl(binary, federation.kubeconfig(), home));
    }

    void apply(String manifest) throws Exception {
        Kubectl.Run run = kubectl.apply("manifest.yaml", manifest);
        assertThat(run.exit()).as(run.err()).isZero();
    }

    /** What kubectl prints; it has to succeed. */
    String run(String... arguments) throws Exception {
        Kubectl.Run run = kubectl.run(arguments);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    /**
     * @param path of the deployment's placement, as kubectl's jsonpath
     */
    void awaitThat(String deployment, String path, String expected) {
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(
                                        kubectl.run(
                                                        "get",
                                                        "placement",
                                                        deployment + "-deployment",
                                                        "-o",
                                                        "jsonpath=" + path)
                                                .out())
                                .isEqualTo(expected));
    }

    @Override
    public void close() {
        federation.close();
    }
}
