package dev.portolan.chaos.e2e;

import com.google.common.base.Splitter;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LabLayout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** Runs programs in the lab's network, with one directory as their home. */
final class LabPrograms implements AutoCloseable {
    private final LabFederation federation;
    private final Path directory;
    private final List<String> environment;
    private final List<Process> servers = new ArrayList<>();

    /**
     * @param environment further variables, each as {@code NAME=VALUE}
     */
    LabPrograms(LabFederation federation, Path directory, String... environment) {
        this.federation = federation;
        this.directory = directory;
        this.environment = List.of(environment);
    }

    Path write(String name, String content) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), content);
    }

    /**
     * Writes {@code ca.crt}, {@code tls.crt} and {@code tls.key} for an address, and returns the
     * first.
     */
    String issueCertificate(String address) throws IOException {
        var authority = CertificateAuthority.inMemory("test", InstantSource.system());
        IssuedCertificate issued = authority.issueServer(List.of(address));
        write("ca.crt", authority.certificatePem());
        write("tls.crt", issued.certificatePem());
        write("tls.key", issued.privateKeyPem());
        return authority.certificatePem();
    }

    /**
     * Starts a server. Its log is in the lab's directory. Spaces separate the words of the command.
     */
    Process start(String command) throws IOException {
        servers.add(
                new ProcessBuilder(inLab(command))
                        .redirectErrorStream(true)
                        .redirectOutput(
                                LabLayout.HOME.resolve(command.replaceAll(" .*", ".log")).toFile())
                        .start());
        return servers.getLast();
    }

    String run(String command) {
        return CommandResult.run(inLab(command), "").success();
    }

    CommandResult post(String url, String json) {
        return CommandResult.run(inLab("curl -sSk --fail-with-body --json @- " + url), json);
    }

    private List<String> inLab(String command) {
        List<String> words = Splitter.on(' ').splitToList(command);
        List<String> line =
                federation.inLabNetwork(
                        "env",
                        "-i",
                        "-C",
                        directory.toString(),
                        "HOME=" + directory,
                        "PATH=" + System.getenv("PATH"));
        line.addAll(environment);
        line.add(ExternalPrograms.require(words.getFirst()).toString());
        line.addAll(words.subList(1, words.size()));
        return line;
    }

    @Override
    public void close() throws InterruptedException {
        for (Process server : servers) {
            server.destroyForcibly().waitFor();
        }
    }
}
