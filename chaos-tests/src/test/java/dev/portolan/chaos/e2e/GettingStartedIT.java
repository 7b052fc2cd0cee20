package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;

/** Runs the steps of the getting-started guide that follow the joining of the clusters. */
@EndToEnd
class GettingStartedIT {
    private final LabFederation federation;

    GettingStartedIT(LabFederation federation) {
        this.federation = federation;
    }

    @Test
    void serviceRunsOnAllMembersResolvesInDnsAndSurvivesPowerCut() throws IOException {
        federation.awaitHealthy();
        try (var web = WebExample.deploy(federation, "getting-started")) {
            federation
                    .control()
                    .in(web.namespace())
                    .run("rollout", "status", "deployment/web", "--timeout=2m");
            web.awaitResponsesFrom("alpha", "alpha", "beta", "gamma");

            federation.lab("stop", "beta");
            try {
                web.awaitReplicasOn("alpha", "gamma");
                web.awaitResponsesFrom("alpha", "alpha", "gamma");
                assertThat(federation.portolan("status").success())
                        .containsPattern("alpha +Ready +Push +Ready +region-1")
                        .contains("(leader)", "beta: Serving=False");
            } finally {
                federation.lab("start", "beta");
                federation.awaitHealthy();
            }
        }
    }
}
