package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;

/**
 * The mistakes that the recovery tests make on a protected PostgreSQL. Each returns when a failover
 * should work again.
 */
enum OperatorMistake {
    DELETE_CLAIM_AND_POD,

    /** The claim stays Terminating until its pod goes. */
    DELETE_CLAIM,
    DELETE_POD,
    DELETE_CLAIM_OF_REPLICA,
    DELETE_VOLUME_GROUP_OF_PRIMARY,
    DELETE_VOLUME_GROUP_OF_REPLICA,
    DELETE_AND_APPLY_POLICY,
    DELETE_AGENTS_OF_REPLICA;

    private static final String CLAIM = "pvc/data-postgres-0";

    void make(LabFederation federation, ProtectedPostgres postgres) {
        Instant start = Instant.now();
        LabKubectl primary = postgres.onPrimary();
        LabKubectl replica = postgres.on(postgres.status("replicas[0].member"));
        switch (this) {
            case DELETE_CLAIM_AND_POD -> {
                DELETE_CLAIM.make(federation, postgres);
                primary.run("delete", "pod/postgres-0");
                postgres.awaitRestoreOfLostVolume(start);
            }
            case DELETE_CLAIM -> {
                primary.run("delete", CLAIM, "--wait=false");
                eventually(() ->
                        assertThat(postgres.status("phase") + ": " + postgres.status("reason"))
                                .startsWith("Degraded")
                                .endsWith("is being deleted"));
            }
            case DELETE_POD -> primary.run("delete", "pod/postgres-0", "--wait=false");
            case DELETE_CLAIM_OF_REPLICA ->
                    replica.run("delete", CLAIM, "--ignore-not-found", "--wait=false");
            case DELETE_VOLUME_GROUP_OF_PRIMARY, DELETE_VOLUME_GROUP_OF_REPLICA -> {
                (this == DELETE_VOLUME_GROUP_OF_PRIMARY ? primary : replica)
                        .run("delete", "volumegroups", "--all");
                postgres.awaitCopyOfNow();
            }
            case DELETE_AND_APPLY_POLICY -> {
                federation.control().run("delete", "replicationpolicy/ten-seconds");
                eventually(() -> assertThat(postgres.status("reason")).endsWith("not found"));
                postgres.protect();
            }
            case DELETE_AGENTS_OF_REPLICA ->
                    replica.in("portolan-system")
                            .run(
                                    "delete",
                                    "pods",
                                    "-l",
                                    "app.kubernetes.io/name=portolan-volumes",
                                    "--wait=false");
        }
    }
}
