package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;

class NodeCredentialsTest {
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=ours");
    private static final NodeCredentials CREDENTIALS =
            AUTHORITY.issue("portolan://north/a", Duration.ofDays(1));

    @TempDir private Path directory;

    @Test
    void rereadsPemFilesOnEveryCall() throws Exception {
        CredentialSource source = writePemFiles();
        assertThat(source.current()).isEqualTo(CREDENTIALS);

        NodeCredentials renewed = AUTHORITY.issue("portolan://north/a", Duration.ofDays(2));
        writePem("node.crt", "CERTIFICATE", renewed.leafCertificate().getEncoded());
        writePem("node.key", "PRIVATE KEY", renewed.key().getEncoded());

        assertThat(source.current()).isEqualTo(renewed);
    }

    @Test
    void errorNamesInvalidFileAndRemedy() throws Exception {
        CredentialSource source = writePemFiles();
        Files.writeString(directory.resolve("node.key"), "-----BEGIN EC PRIVATE KEY-----");
        assertThatThrownBy(source::current)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("node.key: is not a readable PEM key");
        Files.writeString(directory.resolve("node.crt"), "");
        assertThatThrownBy(source::current)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("node.crt: holds no PEM certificate");
    }

    @Test
    void toStringHidesPrivateKey() {
        assertThat(CREDENTIALS.toString()).contains("key hidden").doesNotContain("PrivateKey");
    }

    private CredentialSource writePemFiles() throws IOException, GeneralSecurityException {
        writePem("node.crt", "CERTIFICATE", CREDENTIALS.leafCertificate().getEncoded());
        writePem("node.key", "PRIVATE KEY", CREDENTIALS.key().getEncoded());
        writePem("ca.crt", "CERTIFICATE", AUTHORITY.certificate().getEncoded());
        return NodeCredentials.fromFiles(
                directory.resolve("node.crt"),
                directory.resolve("node.key"),
                directory.resolve("ca.crt"));
    }

    private void writePem(String file, String label, byte[] content) throws IOException {
        String base64 =
                Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                        .encodeToString(content);
        Files.writeString(
                directory.resolve(file),
                "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n");
    }
}
