package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;

/** The service of the getting-started guide, in a namespace of the test's choice. */
record WebExample(LabFederation federation, String namespace) implements AutoCloseable {
    static WebExample deploy(LabFederation federation, String namespace) throws IOException {
        federation
                .control()
                .apply(
                        Files.readString(LabFederation.ROOT.resolve("deploy/examples/web.yaml"))
                                .replace("shop", namespace));
        return new WebExample(federation, namespace);
    }

    /** Waits until exactly these members share the six replicas, all of them ready. */
    void awaitReplicasOn(String... members) {
        for (String member : members) {
            eventually(() ->
                    assertThat(
                                    federation
                                            .member(member)
                                            .in(namespace)
                                            .field("deployment/web", "{.status.readyReplicas}"))
                            .isEqualTo(Integer.toString(6 / members.length)));
        }
    }

    /**
     * Waits until 30 HTTP requests from a pod to the service's DNS name all succeed, and reach
     * exactly these members.
     */
    void awaitResponsesFrom(String clientMember, String... members) {
        String calls =
                "for i in $(seq 30); do timeout 3 wget -qO- web."
                        + namespace
                        + ".svc.clusterset.local || exit; done";
        eventually(() ->
                assertThat(
                                federation
                                        .member(clientMember)
                                        .in(namespace)
                                        .exec("deployment/web", calls)
                                        .lines()
                                        .map(this::memberOf))
                        .containsOnly(members));
    }

    private String memberOf(String response) {
        return LabFederation.MEMBERS.stream()
                .filter(response::contains)
                .findFirst()
                .orElse(response);
    }

    @Override
    public void close() {
        federation.control().run("delete", "namespace", namespace, "--wait=false");
    }
}
