package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LabLayout;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * PostgreSQL on real CephFS and Gluster, which alpha and beta mount with FUSE below their hostPath
 * volumes: first with copies by the agents, and then as one volume that both members share.
 */
@EndToEnd
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class NetworkStorageIT {
    private static final String SERVER = "172.31.240.1";
    private static final String MOUNT = "/tmp/hostpath_pv";
    private static final List<String> MEMBERS = List.of("alpha", "beta");
    private static final Path HOME =
            LabLayout.HOME.resolveSibling("portolan-storage-" + LabLayout.NAME);

    /** Each snapshot reads every file twice through FUSE. */
    private static final Map<String, String> COPIED =
            Map.ofEntries(
                    ProtectedPostgres.ON_ALPHA_OR_BETA,
                    Map.entry("rpo: 10s", "rpo: 45s"),
                    Map.entry("leaseTtl: 8s", "leaseTtl: 15s"));

    private static final Map<String, String> SHARED =
            Map.of(
                    "rpo: 10s",
                    "rpo: 15s\n  sharedStorage: {members: [alpha, beta], hostPath: " + MOUNT + "}",
                    "leaseTtl: 8s",
                    "leaseTtl: 15s");

    enum Storage {
        CEPH("ceph-fuse", "lab-ceph", "ceph-fuse -c /run/rc/ceph.conf -o allow_other"),
        GLUSTER(
                "glusterd",
                "lab-gluster",
                "glusterfs --log-file /run/rc/log/gluster.log --volfile-id lab --volfile-server "
                        + SERVER);

        private final String program;
        private final String script;
        private final String mount;

        Storage(String program, String script, String mount) {
            this.program = program;
            this.script = script;
            this.mount = mount;
        }
    }

    private final LabFederation federation;

    NetworkStorageIT(LabFederation federation) {
        this.federation = federation;
    }

    @ParameterizedTest
    @EnumSource
    void protectsPostgresByCopiesAndThenWithoutThem(Storage storage) throws IOException {
        ExternalPrograms.require(storage.program);
        server(storage, "up", SERVER);
        try {
            mount(storage);
            try (var postgres = new ProtectedPostgres(federation, COPIED)) {
                postgres.start();
                assertThat(postgres.onPrimary().exec("pod/postgres-0", "cat /proc/mounts"))
                        .containsPattern("/var/lib/postgresql fuse");
                postgres.awaitCopyOfNow();
                System.out.println(
                        storage + ", copied: " + postgres.failOver(MemberFault.POWER_CUT));
                postgres.dropAndRestoreATable();
                postgres.dr("discard", "--yes").success();

                postgres.unprotect();
                postgres.on("alpha").run("delete", "pvc", "--all");
                failsOverAndBackWithoutCopying(postgres, storage);
            }
        } finally {
            unmount();
            server(storage, "down");
        }
    }

    private void failsOverAndBackWithoutCopying(ProtectedPostgres postgres, Storage storage) {
        postgres.protect(SHARED);
        assertThat(postgres.status("conditions[?(@.type=='SharedStorage')].status"))
                .isEqualTo("True");
        String path = pathOfVolume(postgres);

        String lost = postgres.primary();
        ProtectedPostgres.Recovery recovery =
                postgres.failOverAndRepair(MemberFault.PARTITION_WITHOUT_AGENTS, () -> {});
        if (storage == Storage.CEPH) {
            // CephFS has put the client that was cut off on its blocklist.
            eventually(() -> assertThat(postgres.status("reason")).contains("mount it again"));
            restart(lost);
        }
        postgres.awaitReturnOf(lost);
        System.out.println("shared: " + recovery);

        assertThat(pathOfVolume(postgres)).isEqualTo(path);
        assertThat(recovery.lostCommits()).isZero();
        assertThat(postgres.status("lastRecovery.lostAfter")).isEmpty();
        assertThat(postgres.status("divergences")).isIn("", "[]");

        eventually(() ->
                assertThat(postgres.on(recovery.from()).run("get", "pvc", "-o", "name")).isEmpty());

        Instant moveTime = Instant.now();
        postgres.dr("relocate", "--to", recovery.from(), "--yes").success();
        assertThat(postgres.awaitRecovery(moveTime).lostCommits()).isZero();
        assertThat(pathOfVolume(postgres)).isEqualTo(path);
        startsNothingWithoutTheMount(postgres, path);
    }

    private void startsNothingWithoutTheMount(ProtectedPostgres postgres, String path) {
        String node = postgres.primary();
        federation.lab(
                "exec", node, "sh", "-ec", "umount --lazy %s; mkdir %s".formatted(MOUNT, path));
        postgres.onPrimary().run("delete", "pod/postgres-0");

        eventually(() -> assertThat(postgres.status("reason")).contains("no working mount"));
        eventually(() ->
                assertThat(
                                postgres.onPrimary()
                                        .field(
                                                "pod/postgres-0",
                                                "{.status.initContainerStatuses[0].state}"))
                        .contains("running"));
        assertThat(federation.lab("exec", node, "sh", "-ec", "sleep 10; ls -A " + path)).isEmpty();

        federation.lab(
                "exec", node, "sh", "-ec", "rmdir %s; bash -e /run/rc/rc.local".formatted(path));
        postgres.awaitProtected();
        assertThat(postgres.newlyLost()).isEmpty();
    }

    private static String pathOfVolume(ProtectedPostgres postgres) {
        String volume = postgres.onPrimary().field("pvc/data-postgres-0", "{.spec.volumeName}");
        return postgres.onPrimary().field("pv/" + volume, "{.spec.hostPath.path}");
    }

    private void mount(Storage storage) throws IOException {
        if (storage == Storage.CEPH) {
            server(storage, "fs");
        }
        for (String member : MEMBERS) {
            Path node = LabLayout.clusterDirectory(member);
            if (storage == Storage.CEPH) {
                Files.copy(
                        HOME.resolve("ceph.conf"),
                        node.resolve("ceph.conf"),
                        StandardCopyOption.REPLACE_EXISTING);
            }
            Files.writeString(
                    node.resolve("rc.local"),
                    "mkdir -p %1$s && %2$s %1$s >>/run/rc/log/mount.log 2>&1\n"
                            .formatted(MOUNT, storage.mount));
            federation.lab("exec", member, "bash", "-e", "/run/rc/rc.local");
        }
    }

    /** A restart also ends a client that waits for its server. */
    private void unmount() throws IOException {
        for (String member : MEMBERS) {
            Files.deleteIfExists(LabLayout.clusterDirectory(member).resolve("rc.local"));
            restart(member);
        }
    }

    private void restart(String member) {
        MemberFault.POWER_CUT.inject(federation, member);
        MemberFault.POWER_CUT.repair(federation, member);
    }

    private void server(Storage storage, String command, String... arguments) {
        List<String> line =
                federation.inLabNetwork(
                        LabFederation.ROOT + "/scripts/" + storage.script,
                        command,
                        HOME.toString());
        line.addAll(List.of(arguments));
        CommandResult.run(line, "").success();
    }
}
