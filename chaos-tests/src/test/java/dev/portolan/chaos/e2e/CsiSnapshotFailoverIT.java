package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.FakeCsiDriver;
import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * PostgreSQL fails over from a generation that a holder pod read from a CSI snapshot. The lab has
 * no CSI driver, so a {@link FakeCsiDriver} copies its hostPath volumes.
 */
@EndToEnd
@Tag("long")
class CsiSnapshotFailoverIT {
    private static final String CONDITION = "conditions[?(@.type=='CsiSnapshots')]";

    @Test
    void failsOverFromACsiSnapshotAndFreezesWhereThereIsNone(LabFederation federation) {
        try (var postgres = new ProtectedPostgres(federation)) {
            postgres.start();
            String home = postgres.primary();
            LabKubectl member = postgres.onPrimary();
            member.apply(FakeCsiDriver.CRDS);
            eventually(() ->
                    member.apply(FakeCsiDriver.snapshotClass("copy", "kubernetes.io/host-path")));
            try {
                awaitCsiGenerations(federation, postgres);

                Instant faultTime = Instant.now();
                MemberFault.POWER_CUT.inject(federation, home);
                try {
                    System.out.println("from a CSI snapshot: " + postgres.awaitRecovery(faultTime));
                    eventually(() ->
                            assertThat(postgres.status(CONDITION + ".message"))
                                    .contains("needs a VolumeSnapshotClass"));
                } finally {
                    MemberFault.POWER_CUT.repair(federation, home);
                }
                postgres.awaitReturnOf(home);
                eventually(() ->
                        assertThat(member.run("get", "pods,pvc,volumesnapshots", "-o", "name"))
                                .doesNotContain("portolan-snapshot-"));
            } finally {
                CommandResult.run(command(member, "delete", "-f", "-"), FakeCsiDriver.CRDS)
                        .success();
            }
        }
    }

    /** Runs the driver until a replica has a generation that was cut while CSI was in use. */
    private static void awaitCsiGenerations(LabFederation federation, ProtectedPostgres postgres) {
        LabKubectl member = postgres.onPrimary();
        var driver =
                new FakeCsiDriver(
                        (method, path, body) -> send(member, method, path, body),
                        LabLayout.clusterDirectory(postgres.primary()));
        try (var controller = Executors.newSingleThreadScheduledExecutor()) {
            var _ =
                    controller.scheduleWithFixedDelay(
                            () -> reconcile(driver), 0, 300, TimeUnit.MILLISECONDS);
            federation
                    .control()
                    .run(
                            "patch",
                            "replicationpolicy/ten-seconds",
                            "--type=merge",
                            "-p={\"spec\": {\"rpo\": \"120s\", \"snapshotMethod\": \"CSI\"}}");
            eventually(() ->
                    assertThat(postgres.status(CONDITION + ".reason"))
                            .as(postgres.status(CONDITION))
                            .isEqualTo("VolumeSnapshot"));
            Instant inUse = Instant.now();
            eventually(() ->
                    assertThat(Instant.parse(postgres.status("replicas[0].cutTime")))
                            .isAfter(inUse));
            assertThat(postgres.status("conditions[*].status"))
                    .as(postgres.status("conditions"))
                    .doesNotContain("False");
        }
    }

    private static void reconcile(FakeCsiDriver driver) {
        try {
            driver.reconcile();
        } catch (AssertionError e) {
            System.out.println("the fake driver retries: " + e.getMessage());
        }
    }

    private static Document send(LabKubectl member, String method, String path, Document body) {
        List<String> command =
                method.equals("GET")
                        ? command(member, "get", "--raw", path)
                        : command(
                                member,
                                Map.of("POST", "create", "PUT", "replace").get(method),
                                "--raw",
                                path,
                                "-f",
                                "-");
        return Document.parse(CommandResult.run(command, body.toJson()).success());
    }

    private static List<String> command(LabKubectl kubectl, String... arguments) {
        List<String> command = new ArrayList<>(kubectl.prefix());
        command.addAll(List.of(arguments));
        return command;
    }
}
