package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.daemon.demo.TestFederation;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.simulator.FleetPlan;

import java.nio.file.Path;
import java.time.Duration;

/**
 * A test fixture that drives a running federation with the real kubectl, in the namespace {@code default}.
 */
record FederationThroughKubectl(TestFederation federation, Kubectl kubectl)
        implements AutoCloseable {
    private static final Duration SOON = Duration.ofSeconds(30);

    /**
 * Starts a federation. Skips the test if kubectl is not installed.
 * @param network the second octet of the members' loopback addresses; use a different one in each test class
 * @param home kubectl's home directory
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

    /**
 * Runs kubectl, asserts that it succeeds, and returns its standard output.
 */
    String run(String... arguments) throws Exception {
        Kubectl.Run run = kubectl.run(arguments);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    /**
 * Waits until a JSONPath expression on a Deployment's Placement yields the expected text.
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
