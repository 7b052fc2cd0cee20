package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.control.raft.peer.NodeCredentials;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;

class CredentialRenewalTest {
    @Test
    void renewsPeerCertificateDaily() {
        var now = new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
        var credentials =
                new RenewingNodeCredentials(
                        CertificateAuthority.inMemory("test", now::get),
                        new PeerIdentity("portolan", new NodeName("a")),
                        now::get);
        NodeCredentials first = credentials.current();
        assertThat(credentials.current()).isSameAs(first);

        now.set(now.get().plus(Duration.ofDays(1)));

        assertThat(credentials.current().chain().getFirst().getNotAfter())
                .isAfter(first.chain().getFirst().getNotAfter());
        now.set(now.get().minus(Duration.ofDays(1)));
        assertThat(credentials.current().chain().getFirst().getNotBefore()).isBefore(now.get());
    }

    @Test
    void replacesADeletedAdminToken(@TempDir Path directory) throws IOException {
        var settings =
                (ConfigResult.Valid)
                        ConfigReader.read(
                                ConfigSources.ofFile(
                                        "test.yaml", "node: {dataDir: '" + directory + "'}"));
        AccessTokens serving = AccessTokens.read(settings.config(), new SecureRandom());
        Files.delete(directory.resolve("pki/admin.token"));

        serving.tokens()
                .replaceWith(AccessTokens.read(settings.config(), new SecureRandom()).tokens());

        assertThat(serving.tokens().find(serving.adminToken().orElseThrow())).isEmpty();
        assertThat(
                        serving.tokens()
                                .find(
                                        Files.readString(directory.resolve("pki/admin.token"))
                                                .strip()))
                .isPresent();
    }
}
