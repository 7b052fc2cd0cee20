package dev.portolan.benchmarks;

import dev.portolan.api.security.Kubeconfig;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.LocalPorts;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A real kube-apiserver with RBAC in a child process, and an administrator's client for it. */
public record KubeApiserverProcess(
        ChildProcess process, String url, Kubeconfig kubeconfig, ControlClient api)
        implements AutoCloseable {
    /**
     * Returns once the server has created its default namespace. Several servers can share an etcd.
     *
     * @param daemon a running daemon, whose administrator's token and keys the server reuses
     */
    public static KubeApiserverProcess start(
            LocalEtcdCluster etcd, DaemonLauncher daemon, String... flags) throws IOException {
        Path directory = daemon.directory();
        String token = daemon.adminToken();
        int port = LocalPorts.findFree(1).getFirst();
        Path tokens =
                Files.writeString(
                        directory.resolve("kube-tokens"), token + ",admin,admin,system:masters\n");
        String name = "kube-" + port;
        Path signingKey = directory.resolve("pki").resolve("ca.key");
        List<String> command =
                List.of(
                        BenchmarkTool.KUBE_APISERVER.executable(),
                        "--etcd-servers=" + etcd.endpoints().getFirst(),
                        "--etcd-prefix=/" + name,
                        "--bind-address=127.0.0.1",
                        "--advertise-address=127.0.0.1",
                        "--secure-port=" + port,
                        "--cert-dir=" + directory.resolve(name),
                        "--token-auth-file=" + tokens,
                        "--authorization-mode=RBAC",
                        "--service-account-key-file=" + signingKey.resolveSibling("ca.crt"),
                        "--service-account-signing-key-file=" + signingKey,
                        "--service-account-issuer=https://kubernetes.default.svc",
                        "--service-cluster-ip-range=10.96.0.0/16",
                        "--endpoint-reconciler-type=none");
        ChildProcess process =
                ChildProcess.start(
                        name,
                        Stream.concat(command.stream(), Stream.of(flags)).toList(),
                        directory);
        String url = "https://127.0.0.1:" + port;
        Kubeconfig kubeconfig =
                process.await(
                        Duration.ofMinutes(2),
                        "kube-apiserver's default namespace",
                        () -> kubeconfigIfServing(url, directory.resolve(name), token));
        return new KubeApiserverProcess(process, url, kubeconfig, clientOf(kubeconfig));
    }

    /** Returns the prefix of the server's keys in etcd. */
    public String etcdPrefix() {
        return "/kube-" + URI.create(url).getPort();
    }

    private static ControlClient clientOf(Kubeconfig kubeconfig) {
        return new ControlClient(UserKubeconfig.parse("kube", kubeconfig.toYaml()));
    }

    private static Optional<Kubeconfig> kubeconfigIfServing(
            String url, Path certificates, String token) {
        try {
            String authority = Files.readString(certificates.resolve("apiserver.crt"));
            var kubeconfig = new Kubeconfig("kube", url, authority, new Kubeconfig.Token(token));
            try (var client = clientOf(kubeconfig)) {
                return client.find("/api/v1/namespaces/default").map(_ -> kubeconfig);
            }
        } catch (IOException | ClientException stillStarting) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        process.close();
        api.close();
    }
}
