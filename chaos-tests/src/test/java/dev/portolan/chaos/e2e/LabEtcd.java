package dev.portolan.chaos.e2e;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.fixture.ExternalPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/** A real etcd in the lab's network, which accepts only clients with a certificate. */
final class LabEtcd implements AutoCloseable {
    private static final String HOST = "172.31.240.1";
    static final String URL = "https://" + HOST + ":2379";

    private final Path directory;
    private final Process process;

    LabEtcd(LabFederation lab, Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        Files.createDirectory(clientFiles());
        var authority = CertificateAuthority.inMemory("etcd", InstantSource.system());
        Path authorityFile =
                Files.writeString(clientFiles().resolve("ca.crt"), authority.certificatePem());
        write(authority.issueClient(new UserIdentity("portolan", List.of())), clientFiles());
        write(authority.issueServer(List.of(HOST)), directory);
        process =
                new ProcessBuilder(
                                lab.inLabNetwork(
                                        ExternalPrograms.require("etcd").toString(),
                                        "--data-dir=data",
                                        "--listen-client-urls=" + URL,
                                        "--advertise-client-urls=" + URL,
                                        "--cert-file=tls.crt",
                                        "--key-file=tls.key",
                                        "--client-cert-auth",
                                        "--trusted-ca-file=" + authorityFile))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
    }

    /**
     * Returns the directory with a client's {@code ca.crt}, {@code tls.crt} and {@code tls.key}.
     */
    Path clientFiles() {
        return directory.resolve("client");
    }

    private static void write(IssuedCertificate issued, Path directory) throws IOException {
        Files.writeString(directory.resolve("tls.crt"), issued.certificatePem());
        Files.writeString(directory.resolve("tls.key"), issued.privateKeyPem());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
