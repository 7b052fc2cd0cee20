package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.LabLayout;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Fencing and snapshots on a node with Debian's kernel, systemd and cgroup v2, which runs in QEMU
 * as beta's second node. The emulation is slow, so the leases are long; keep the machine idle.
 */
@EndToEnd
@Tag("long")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class GuestNodeIT {
    private static final String GUEST = "beta-2";
    private static final String DEVICE_STATE = "/sys/class/watchdog/watchdog0/state";

    private static final Map<String, String> SLOW =
            Map.ofEntries(
                    ProtectedPostgres.ON_ALPHA_OR_BETA,
                    Map.entry("rpo: 10s", "rpo: 2m"),
                    Map.entry("leaseTtl: 8s", "leaseTtl: 60s"),
                    Map.entry("timeoutSeconds: 5", "timeoutSeconds: 30"),
                    Map.entry("periodSeconds: 2", "periodSeconds: 10"));

    private final LabFederation federation;
    private ProtectedPostgres postgres;

    GuestNodeIT(LabFederation federation) {
        this.federation = federation;
    }

    @AfterEach
    void removeGuest() {
        try {
            federation.member("beta").run("uncordon", "beta");
            if (postgres != null) {
                postgres.unprotect();
            }
        } finally {
            federation.lab("guest", "beta", "off");
            Optional.ofNullable(postgres).ifPresent(ProtectedPostgres::close);
            postgres = null;
            federation.join("beta", "--watchdog-device=").success();
        }
    }

    @Test
    void withTheSystemdDriverAReplicaOutlivesAPowerCutAndTheWatchdogFences() {
        start("systemd", "");
        postgres.awaitCopyOfNow();
        Instant reported = Instant.parse(postgres.status("replicas[0].cutTime"));
        MemberFault.POWER_CUT.inject(federation, "beta");

        postgres.failOver(
                MemberFault.POWER_CUT, () -> MemberFault.POWER_CUT.repair(federation, "beta"));

        assertThat(Instant.parse(postgres.status("lastRecovery.lostAfter")))
                .isAfterOrEqualTo(reported);
        snapshotsFreeze(
                "kubepods.slice/kubepods-burstable.slice/*-pod%s.slice"
                        .formatted(podUid().replace('-', '_')));
        isFencedWithoutItsAgent();
    }

    @Test
    void withTheCgroupfsDriverSnapshotsFreezeAndTheWatchdogFences() {
        start("cgroupfs", "/dev/guest-watchdog");
        relocateToGuest();
        assertThat(inGuest("cat " + DEVICE_STATE)).isEqualTo("active");

        snapshotsFreeze("kubepods/burstable/pod" + podUid());
        isFencedWithoutItsAgent();

        assertThat(inGuest("cat " + DEVICE_STATE)).isEqualTo("inactive");
    }

    @Test
    void theNodeResetsBeforeTheLeaseEndsIfItsWatchdogDies() throws IOException {
        federation.lab("guest", "beta", "cgroupfs");
        Path node = LabLayout.clusterDirectory("beta").resolve(GUEST);
        String boot = bootId();
        // The watchdog starts as in a container with a cgroup namespace of its own.
        String functions =
                """
                watchdog() { WATCHDOG_DEVICE=/dev/watchdog unshare --cgroup /host%s/deploy/target/image/fence watchdog /run/portolan; }
                pod() { mkdir -p /sys/fs/cgroup/pod; setsid sh -c 'echo $$ >/sys/fs/cgroup/pod/cgroup.procs; while sleep 0.2; do : >/run/rc/alive; done' & }
                lease() { printf '%%d %%d\\n/sys/fs/cgroup/pod\\n' $((($(cut -d. -f1 /proc/uptime) + $1) * 1000)) 999999999 >/run/portolan/draft; mv /run/portolan/{draft,a.lease}; }
                state() { timeout 60 sh -c "until grep -qx $1 %s; do sleep 0.2; done"; }
                """
                        .formatted(LabFederation.ROOT, DEVICE_STATE);
        inGuest(
                functions
                        + """
                        watchdog; pod; lease 15; state active
                        state inactive # the watchdog has killed the pod
                        grep -q 'populated 0' /sys/fs/cgroup/pod/cgroup.events
                        lease 600; state active
                        kill -KILL $(cat /run/portolan/watchdog.pid); rm /run/portolan/a.lease
                        watchdog; state inactive # the successor has stopped the timer
                        """);
        assertThat(bootId()).isEqualTo(boot);

        Instant leaseEnd = Instant.now().plusSeconds(40);
        inGuest(
                functions
                        + "pod; lease 40; state active; kill -KILL $(cat"
                        + " /run/portolan/watchdog.pid)");
        Instant killed = Instant.now();

        eventually(() ->
                assertThat(Files.getLastModifiedTime(node.resolve("ready")).toInstant())
                        .as("the next boot")
                        .isAfter(killed));
        assertThat(bootId()).isNotEqualTo(boot);
        assertThat(Files.getLastModifiedTime(node.resolve("alive")).toInstant())
                .isBetween(killed, leaseEnd);
    }

    /** Starts the database on alpha. In beta, only the guest takes its replica and its pod. */
    private void start(String cgroupDriver, String watchdogDevice) {
        postgres = new ProtectedPostgres(federation, SLOW);
        postgres.start(() -> {
            federation.join("beta", "--watchdog-device=" + watchdogDevice).success();
            federation.member("beta").run("cordon", "beta");
            moveAgentTo("nowhere");
            federation.lab("guest", "beta", cgroupDriver);
            for (String script : List.of("deploy/build-image", "scripts/postgres-image")) {
                federation.loadImage("beta", script);
            }
            moveAgentTo(GUEST);
        });
    }

    /**
     * Also spares the emulator the optimising compiler, most probes, and the loading of those
     * classes that the resolver's AOT cache has.
     */
    private void moveAgentTo(String node) {
        federation
                .member("beta")
                .in("portolan-system")
                .run(
                        "patch",
                        "daemonset/portolan-volumes",
                        "--patch="
                                + """
                                {"spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/hostname": "%s"}, "containers": [{
                                  "name": "agent", "startupProbe": {"periodSeconds": 60, "timeoutSeconds": 60},
                                  "env": [{"name": "JDK_JAVA_OPTIONS", "value":
                                    "-Xmx384m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote \
                                -XX:+UseCompactObjectHeaders -XX:AOTCache=/opt/portolan/portolan-dns.aot -XX:ArchiveRelocationMode=0"}]}]}}}}
                                """
                                        .formatted(node));
    }

    private void relocateToGuest() {
        Instant moveTime = Instant.now();
        postgres.dr("relocate", "--to", "beta", "--yes", "--timeout", "450").success();
        assertThat(postgres.awaitRecovery(moveTime).lostCommits()).isZero();
        postgres.awaitProtected();
    }

    /**
     * @param cgroup the pod's cgroup, as a pattern below the mount point
     */
    private void snapshotsFreeze(String cgroup) {
        inGuest(
                "timeout 300 bash -ec 'test -e $0; until read -r _ _ && read -r _ frozen && ((frozen)); do exec <$0; sleep 0.1; done <$0' /sys/fs/cgroup/%s/cgroup.events"
                        .formatted(cgroup));
        postgres.awaitCopyOfNow();
    }

    private void isFencedWithoutItsAgent() {
        String boot = bootId();

        System.out.println(
                "from the guest: " + postgres.failOver(MemberFault.PARTITION_WITHOUT_AGENTS));

        assertThat(bootId()).as("the node was not reset").isEqualTo(boot);
    }

    private String podUid() {
        assertThat(postgres.onPrimary().field("pod/postgres-0", "{.spec.nodeName}"))
                .isEqualTo(GUEST);
        return postgres.onPrimary().field("pod/postgres-0", "{.metadata.uid}");
    }

    private String bootId() {
        return inGuest("cat /proc/sys/kernel/random/boot_id");
    }

    private String inGuest(String script) {
        return federation.lab("exec", "beta/" + GUEST, "bash", "-ec", script);
    }
}
