package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.demo.TestFederation;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.simulator.SimulatedFleetSpec;

import java.nio.file.Path;
import java.time.Duration;

/**
 * A test fixture that drives a running federation with the real kubectl, in the namespace {@code
 * default}.
 */
record KubectlFederation(TestFederation federation, IsolatedKubectl kubectl)
        implements AutoCloseable {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    /**
     * Starts a federation. Skips the test if kubectl is not installed.
     *
     * @param networkOctet the second octet of the members' loopback addresses; use a different one
     *     in each test class
     * @param home kubectl's home directory
     */
    static KubectlFederation start(int memberCount, int networkOctet, Path home) throws Exception {
        Path binary = ExternalPrograms.kubectl();
        TestFederation federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(memberCount).onFreePorts(networkOctet), 1);
        return new KubectlFederation(
                federation, new IsolatedKubectl(binary, federation.kubeconfig(), home));
    }

    void apply(String manifest) throws Exception {
        IsolatedKubectl.Result result = kubectl.apply("manifest.yaml", manifest);
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    /** Runs kubectl, asserts that it succeeds, and returns its standard output. */
    String run(String... arguments) throws Exception {
        IsolatedKubectl.Result result = kubectl.run(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    /** Waits until a JSONPath expression on a Deployment's Placement yields the expected text. */
    void awaitPlacementField(String deployment, String jsonPath, String expected) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        kubectl.run(
                                                        "get",
                                                        "placement",
                                                        deployment + "-deployment",
                                                        "-o",
                                                        "jsonpath=" + jsonPath)
                                                .out())
                                .isEqualTo(expected));
    }

    @Override
    public void close() {
        federation.close();
    }
}
