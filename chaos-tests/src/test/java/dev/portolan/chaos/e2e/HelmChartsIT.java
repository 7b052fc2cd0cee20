package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Follows {@code production.md}, {@code helm-upgrade.md} and {@code helm-restore.md} of {@code
 * docs/guides} for each engine: installs the chart on alpha, joins beta and gamma, upgrades under
 * load, and restores a backup. Both members leave the lab's own federation meanwhile.
 */
@EndToEnd
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // Each story takes seven to nine on an idle machine.
class HelmChartsIT {
    /** The optimising compiler would take the clusters' CPU time. */
    private static final String SMALL_JIT = "javaOptions: -XX:TieredStopAtLevel=1\n";

    private static final Logger LOG = LoggerFactory.getLogger(HelmChartsIT.class);
    private static final String NEXT_IMAGE = "localhost/portolan:next";
    private static final String UPGRADED = "--set=image.tag=next";
    private static final String SERVICE_NAME = "web.helm.svc.clusterset.local";

    /**
     * The members' CoreDNS addresses, each with the Service network from which its answers come.
     */
    private static final Map<String, String> CLUSTER_DNS =
            Map.of("172.31.240.12", "10.152.", "172.31.240.13", "10.153.");

    private final LabFederation lab;
    private final List<String> borrowedMembers = new ArrayList<>();
    @TempDir Path directory;

    HelmChartsIT(LabFederation lab) {
        this.lab = lab;
    }

    @BeforeAll
    void borrowMembers() {
        lab.lab(
                "exec",
                "alpha",
                "ctr",
                "-n=k8s.io",
                "images",
                "tag",
                "--force",
                LabFederation.IMAGE,
                NEXT_IMAGE);
        for (String member : List.of("beta", "gamma")) {
            if (lab.control().run("get", "memberclusters", "-o=name").contains(member)) {
                borrowedMembers.add(member);
                lab.asMemberAdmin("unjoin", member, "--force", "--destroy-copies").success();
            }
        }
    }

    @AfterEach
    void deleteLeftovers() {
        lab.member("alpha").run("delete", "pv", "--selector=test=helm");
        for (String member : List.of("beta", "gamma")) {
            lab.member(member)
                    .run("delete", "namespace", "helm", "portolan-system", "--ignore-not-found");
        }
    }

    @AfterAll
    void returnMembers() {
        borrowedMembers.forEach(member -> lab.join(member).success());
    }

    @Test
    void onEtcd() throws IOException {
        try (var etcd = new LabEtcd(lab, directory.resolve("etcd"));
                var release =
                        new HelmRelease(
                                lab,
                                "alpha",
                                directory,
                                "deployment/portolan",
                                SMALL_JIT + "etcd: {endpoints: ['" + LabEtcd.URL + "']}")) {
            release.host()
                    .run(
                            "create",
                            "secret",
                            "generic",
                            "portolan-etcd",
                            "--from-file=" + etcd.clientFiles());
            installAndJoin(release);
            upgradeUnderLoad(release);
            destroyAllPodsUnderLoad(release);

            String newPrefix = "--set=etcd.prefix=/portolan-restored";
            assertThat(release.upgrade(newPrefix).err()).contains("etcd.prefix was /portolan,");
            List<String> configMaps = backUpAndRestore(release, newPrefix);
            release.upgrade(UPGRADED, newPrefix).success();
            verifyRestoredAndUnjoin(release, configMaps);
        }
    }

    @Test
    void onEmbeddedEngine() throws IOException {
        try (var release =
                new HelmRelease(
                        lab,
                        "alpha",
                        directory,
                        "statefulset/portolan",
                        SMALL_JIT + "engine: embedded\nembedded: {storageClass: helm}")) {
            release.createVolumes(6); // three for the installation, and three for the restore
            installAndJoin(release);
            assertThat(release.upgrade("--set=replicas=5").err())
                    .contains("set embedded.join=true");
            assertThat(release.upgrade("--set=engine=etcd").err()).contains("engine has changed");
            String join = "--set=embedded.join=true";
            assertThat(release.upgrade(join, "--set=replicas=1").err()).contains("one at a time");
            upgradeUnderLoad(release, join);

            List<String> configMaps = backUpAndRestore(release);
            release.upgrade(UPGRADED, join).success();
            for (String pod : List.of("portolan-1", "portolan-2")) {
                eventually(() ->
                        assertThat(release.host().run("logs", pod))
                                .contains("event=awaiting-cluster"));
                release.portolan(
                        "nodes",
                        "add",
                        pod + "=" + pod + ".portolan-nodes.portolan.svc.cluster.local:7443");
                release.host().run("wait", "--for=condition=Ready", "pod/" + pod, "--timeout=2m");
            }
            verifyRestoredAndUnjoin(release, configMaps);
        }
    }

    /** Joins beta with the command line alone, and gamma in pull mode with the agent's chart. */
    private void installAndJoin(HelmRelease release) throws IOException {
        release.install();
        release.awaitPods(3);
        // Without a standby resolver, beta shows whether the chart's own DNS answers.
        assertThat(
                        release.portolan(
                                "join",
                                "beta",
                                memberAccess("beta"),
                                "--resolver=" + release.address()))
                .contains("clusterset.local resolves");

        Path values =
                Files.writeString(
                        directory.resolve("gamma.yaml"),
                        release.portolan(
                                "join",
                                "gamma",
                                memberAccess("gamma"),
                                "--mode=pull",
                                "--dry-run",
                                "--only=values"));
        lab.helm(
                        "gamma",
                        "install",
                        "portolan-agent",
                        HelmRelease.chart("portolan-agent"),
                        "--namespace=portolan-system",
                        "--create-namespace",
                        "--values=" + values)
                .success();
        assertThat(release.portolan("join", "gamma", memberAccess("gamma")))
                .contains("to Helm", "clusterset.local resolves");
        lab.helm(
                        "gamma",
                        "upgrade",
                        "portolan-agent",
                        HelmRelease.chart("portolan-agent"),
                        "--namespace=portolan-system",
                        "--values=" + values)
                .success();
        assertThat(
                        lab.member("gamma")
                                .in("portolan-system")
                                .run(
                                        "get",
                                        "deployments",
                                        "-l",
                                        "app.kubernetes.io/managed-by=Helm"))
                .as("an upgrade reaches all pods")
                .contains("portolan-agent", "portolan-standby-dns");
        release.control()
                .apply(
                        Files.readString(LabFederation.ROOT.resolve("deploy/examples/web.yaml"))
                                .replace("shop", "helm"));
        verifyPlacement(release, 6);
    }

    private void upgradeUnderLoad(HelmRelease release, String... options) throws IOException {
        ClientLoad load = startWriters(release);
        try (load) {
            CLUSTER_DNS
                    .keySet()
                    .forEach(server -> load.query(server, SERVICE_NAME, awaitLocalAnswer(server)));
            release.upgrade(
                            Stream.concat(Stream.of(UPGRADED), Stream.of(options))
                                    .toArray(String[]::new))
                    .success();
            release.awaitPods(3);
        }
        LOG.info("upgrade: {} {}", load, load.failedWrites.stream().distinct().limit(5).toList());

        assertThat(
                        release.host()
                                .field("pods", "{.items[*].spec.containers[0].image}")
                                .split(" ", -1))
                .containsOnly(NEXT_IMAGE);
        assertThat(load.queries).hasValueGreaterThan(100);
        assertThat(load.failedQueries).isEmpty();
        assertThat(load.acknowledgedWrites).hasSizeGreaterThan(100).isSubsetOf(configMaps(release));
        assertThat(
                        release.host()
                                .field(
                                        "pods",
                                        "{.items[*].status.containerStatuses[0].restartCount}"))
                .isEqualTo("0 0 0");
        verifyPlacement(release, 4);
    }

    private void destroyAllPodsUnderLoad(HelmRelease release) throws IOException {
        ClientLoad load = startWriters(release);
        List<String> before = configMaps(release);
        try (load) {
            eventually(() -> assertThat(load.acknowledgedWrites).isNotEmpty());
            release.host().run("delete", "pods", "--all", "--force", "--grace-period=0");
            release.awaitPods(3);
        }
        LOG.info("all pods destroyed: {}", load);

        assertThat(configMaps(release)).containsAll(before).containsAll(load.acknowledgedWrites);
        verifyPlacement(release, 2);
    }

    /** Restores a backup into one new pod, and returns the ConfigMaps that it must have. */
    private List<String> backUpAndRestore(HelmRelease release, String... options) {
        Path backup = directory.resolve("backup.portolan");
        List<String> configMaps = configMaps(release);
        release.portolan("backup", "create", backup.toString());
        release.control().run("create", "configmap", "after-the-backup");
        String[] restore =
                Stream.concat(
                                Stream.of(
                                        UPGRADED, "--set=restore=true,acceptLostRevocations=true"),
                                Stream.of(options))
                        .toArray(String[]::new);
        assertThat(release.upgrade(restore).err()).contains("the control cluster still runs");
        release.deleteNodes();

        release.upgrade(restore).success();
        release.sendBackup(backup);
        release.awaitPods(1);
        return configMaps;
    }

    private void verifyRestoredAndUnjoin(HelmRelease release, List<String> configMaps) {
        release.awaitPods(3);
        assertThat(configMaps(release)).isEqualTo(configMaps);
        release.portolan("resume");
        assertThat(release.portolan("nodes")).containsPattern("(?s)(portolan-.*){3}");
        verifyPlacement(release, 6);

        release.portolan("unjoin", "beta", memberAccess("beta"), "--force");
        release.portolan("unjoin", "gamma", memberAccess("gamma"), "--force");
        lab.helm("gamma", "uninstall", "portolan-agent", "--namespace=portolan-system").success();
    }

    /**
     * Checks that the leader places replicas on both members, and that both resolve the service.
     */
    private void verifyPlacement(HelmRelease release, int replicas) {
        release.control().in("helm").run("scale", "deployment/web", "--replicas=" + replicas);
        for (String member : List.of("beta", "gamma")) {
            eventually(() ->
                    assertThat(
                                    lab.member(member)
                                            .in("helm")
                                            .field("deployment/web", "{.status.readyReplicas}"))
                            .isEqualTo(Integer.toString(replicas / 2)));
        }
        CLUSTER_DNS.keySet().forEach(this::awaitLocalAnswer);
    }

    /**
     * Returns the member's own cluster IP, which it gets only if the Service keeps its source
     * address.
     */
    private String awaitLocalAnswer(String server) {
        eventually(() ->
                assertThat(ClientLoad.dig(lab, server, SERVICE_NAME))
                        .startsWith(CLUSTER_DNS.get(server)));
        return ClientLoad.dig(lab, server, SERVICE_NAME);
    }

    private ClientLoad startWriters(HelmRelease release) throws IOException {
        String token = Files.readString(release.pki().resolve("admin.token")).strip();
        var load = new ClientLoad(lab);
        load.write(release, token, "--http2");
        load.write(release, token, "--http1.1");
        return load;
    }

    private static List<String> configMaps(HelmRelease release) {
        return List.of(
                release.control().field("configmaps", "{.items[*].metadata.name}").split(" ", -1));
    }

    private String memberAccess(String member) {
        return "--member-kubeconfig=" + lab.memberKubeconfig(member);
    }
}
