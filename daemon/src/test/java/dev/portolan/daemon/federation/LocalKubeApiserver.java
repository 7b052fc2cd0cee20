package dev.portolan.daemon.federation;

import static org.awaitility.Awaitility.await;

import dev.portolan.api.security.Kubeconfig;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A test fixture that runs a real kube-apiserver and etcd on loopback. There are no kubelets, and
 * no controllers unless a test starts them.
 */
final class LocalKubeApiserver implements AutoCloseable {
    static final String TOKEN = "of-a-test";
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(60);

    private final List<Process> processes = new ArrayList<>();
    private final Path directory;

    private LocalKubeApiserver(Path directory) {
        this.directory = directory;
    }

    private void start(Path etcd, Path apiServer, List<String> flags)
            throws IOException, GeneralSecurityException {
        int etcdClientPort = LoopbackPorts.allocate();
        int etcdPeerPort = LoopbackPorts.allocate();
        int apiPort = LoopbackPorts.allocate();
        Path certificates = Files.createDirectories(directory.resolve("certificates"));
        Path key =
                Files.writeString(directory.resolve("accounts.key"), generateServiceAccountKey());
        Path tokens =
                Files.writeString(
                        directory.resolve("tokens"), TOKEN + ",admin,admin,system:masters\n");
        start(
                etcd,
                List.of(),
                "--data-dir=" + directory.resolve("etcd"),
                "--listen-client-urls=http://127.0.0.1:" + etcdClientPort,
                "--advertise-client-urls=http://127.0.0.1:" + etcdClientPort,
                "--listen-peer-urls=http://127.0.0.1:" + etcdPeerPort,
                "--initial-advertise-peer-urls=http://127.0.0.1:" + etcdPeerPort,
                "--initial-cluster=default=http://127.0.0.1:" + etcdPeerPort);
        start(
                apiServer,
                flags,
                "--etcd-servers=http://127.0.0.1:" + etcdClientPort,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + apiPort,
                "--cert-dir=" + certificates,
                "--token-auth-file=" + tokens,
                "--service-account-key-file=" + key,
                "--service-account-signing-key-file=" + key,
                "--service-account-issuer=https://kubernetes.default.svc",
                "--service-cluster-ip-range=10.96.0.0/16",
                "--endpoint-reconciler-type=none");
        Path authority = certificates.resolve("apiserver.crt");
        await().atMost(STARTUP_TIMEOUT).until(() -> Files.exists(authority));
        Files.writeString(
                kubeconfig(),
                new Kubeconfig(
                                "real",
                                "https://127.0.0.1:" + apiPort,
                                Files.readString(authority),
                                new Kubeconfig.Token(TOKEN))
                        .toYaml());
    }

    /** Starts etcd and kube-apiserver, with their files in the given directory. */
    static LocalKubeApiserver start(Path directory, String... apiServerFlags) throws Exception {
        Path etcd = ExternalPrograms.require("etcd");
        Path apiServer = ExternalPrograms.require("kube-apiserver");

        var kubernetes = new LocalKubeApiserver(directory);
        try {
            kubernetes.start(etcd, apiServer, List.of(apiServerFlags));
            return kubernetes;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            kubernetes.close();
            throw e;
        }
    }

    private void start(Path program, List<String> flags, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(options));
        command.addAll(flags);
        processes.add(
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(program.getFileName() + ".log").toFile())
                        .start());
    }

    /** Starts the named controllers of a real kube-controller-manager. */
    void startControllers(String controllers) throws IOException {
        start(
                ExternalPrograms.require("kube-controller-manager"),
                List.of(),
                "--kubeconfig=" + kubeconfig(),
                "--controllers=" + controllers,
                "--leader-elect=false",
                "--pvclaimbinder-sync-period=1s",
                "--secure-port=0");
    }

    /** Returns the path of an administrator's kubeconfig. */
    Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    /** Returns a new PEM key for signing service account tokens. */
    private static String generateServiceAccountKey() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(key)
                + "\n-----END PRIVATE KEY-----\n";
    }

    @Override
    public void close() throws InterruptedException {
        for (Process process : processes.reversed()) {
            process.destroy();
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        }
    }
}
