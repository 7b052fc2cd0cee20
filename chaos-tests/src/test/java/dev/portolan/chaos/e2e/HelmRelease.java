package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.version.PortolanVersion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A control cluster that the real Helm installs in a cluster, under the restricted Pod Security
 * Standard. The commands are those of {@code production.md}, {@code helm-upgrade.md} and {@code
 * helm-restore.md} in {@code docs/guides}.
 */
final class HelmRelease implements AutoCloseable {
    /** The folder with the packaged charts of a release. If empty, they come from the checkout. */
    private static final String RELEASE = System.getProperty("portolan.e2e.release", "");

    private static final String NAMESPACE = "portolan";

    private final LabFederation lab;
    private final String cluster;
    private final LabKubectl host;
    private final String address;
    private final Path directory;
    private final String workload;

    /** Creates the namespace, the keys and the values file. */
    HelmRelease(
            LabFederation lab, String cluster, Path directory, String workload, String moreValues)
            throws IOException {
        this.lab = lab;
        this.cluster = cluster;
        this.host = lab.member(cluster).in(NAMESPACE);
        this.address = host.field("node/" + cluster, "{.status.addresses[0].address}");
        this.directory = directory;
        this.workload = workload;
        String values =
                """
                names: [%s]
                service: {type: LoadBalancer}
                lameduckSeconds: 5
                """
                        .formatted(address);
        Files.writeString(directory.resolve("values.yaml"), values + moreValues);
        lab.portolan(
                        "init",
                        "--data-dir=" + directory.resolve("data"),
                        "--server=https://" + address + ":8443")
                .success();
        host.run("create", "namespace", NAMESPACE);
        host.run("label", "namespace", NAMESPACE, "pod-security.kubernetes.io/enforce=restricted");
        host.run("create", "secret", "generic", "portolan-pki", "--from-file=" + pki());
    }

    /** Returns the address of the load balancer, which is that of the cluster's node. */
    String address() {
        return address;
    }

    /** Returns kubectl for the release's namespace. */
    LabKubectl host() {
        return host;
    }

    /** Returns kubectl for the federation, through the load balancer. */
    LabKubectl control() {
        return lab.kubectl(kubeconfig());
    }

    Path pki() {
        return directory.resolve("data/pki");
    }

    private Path kubeconfig() {
        return directory.resolve("data/admin.kubeconfig");
    }

    /** Runs the command line against this federation, and returns its output. */
    String portolan(String... arguments) {
        return lab.portolan(
                        Stream.concat(
                                        Stream.of(arguments),
                                        Stream.of("--kubeconfig=" + kubeconfig()))
                                .toArray(String[]::new))
                .success();
    }

    /** Creates volumes of the class {@code helm}. The lab's hostPath volumes ignore fsGroup. */
    void createVolumes(int count) {
        for (int i = 0; i < count; i++) {
            host.apply(
                    """
                    apiVersion: v1
                    kind: PersistentVolume
                    metadata: {name: helm-%d, labels: {test: helm}}
                    spec:
                      capacity: {storage: 10Gi}
                      accessModes: [ReadWriteOnce]
                      storageClassName: helm
                      local: {path: %s}
                      nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
                    """
                            .formatted(i, lab.lab("exec", cluster, "mktemp", "-d", "-p", "/tmp")));
        }
    }

    /** Installs the chart, and does the work of a load balancer controller. Does not wait. */
    void install() {
        applyChart("install").success();
        host.run(
                "patch",
                "service/portolan",
                "--subresource=status",
                "--type=merge",
                "--patch={\"status\": {\"loadBalancer\": {\"ingress\": [{\"ip\": \""
                        + address
                        + "\"}]}}}");
    }

    CommandResult upgrade(String... options) {
        return applyChart("upgrade", options);
    }

    private CommandResult applyChart(String verb, String... options) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                verb,
                                "portolan",
                                chart("portolan"),
                                "--namespace=" + NAMESPACE,
                                "--values=" + directory.resolve("values.yaml")));
        arguments.addAll(List.of(options));
        return lab.helm(cluster, arguments.toArray(String[]::new));
    }

    static String chart(String name) {
        return RELEASE.isEmpty()
                ? LabFederation.ROOT.resolve("deploy/helm").resolve(name).toString()
                : "%s/%s-%s.tgz".formatted(RELEASE, name, PortolanVersion.CURRENT);
    }

    /** Waits until exactly this many pods exist, all up to date and ready. */
    void awaitPods(int count) {
        CommandResult rollout = host.attempt("rollout", "status", workload, "--timeout=6m");
        assertThat(rollout.exitCode()).as(this::describe).isZero();
        eventually(() ->
                assertThat(host.get("pods").items("items"))
                        .as(this::describe)
                        .hasSize(count)
                        .allSatisfy(pod ->
                                assertThat(pod.at("/status/containerStatuses/0/ready").asBoolean())
                                        .isTrue()));
    }

    /** Sends a backup to the pod that {@code restore=true} starts. */
    void sendBackup(Path file) {
        eventually(() ->
                assertThat(host.field("pods", "{.items[*].status.initContainerStatuses[0].state}"))
                        .contains("running"));
        List<String> command =
                new ArrayList<>(List.of("sh", "-c", "exec \"$@\" <\"$0\"", file.toString()));
        command.addAll(host.prefix());
        command.addAll(List.of("attach", "-i", workload, "-c", "restore"));
        CommandResult.run(command, "").success();
    }

    /** Deletes the pods and their volume claims. The Service stays, and keeps its address. */
    void deleteNodes() {
        host.run("delete", workload, "--cascade=foreground", "--timeout=2m");
        host.run("delete", "pvc", "--all", "--timeout=2m");
        eventually(() -> assertThat(host.get("pods").items("items")).isEmpty());
    }

    private String describe() {
        return host.run("get", "pods,events")
                + host.attempt(
                                "logs",
                                "--selector=app.kubernetes.io/name=portolan",
                                "--all-containers",
                                "--prefix",
                                "--tail=30")
                        .out();
    }

    @Override
    public void close() {
        host.run("delete", "namespace", NAMESPACE, "--timeout=3m");
    }
}
