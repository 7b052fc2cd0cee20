package dev.portolan.control.store.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.control.KeyWrapper;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Tests a key file under a wrapper that can be sealed. */
class KeyFileTest implements KeyWrapper {
    private final SecretKeyset keyset = SecretKeyset.generate();
    private boolean sealed;

    @Test
    void aSealedWrapperStopsNewReadersAndWritersButNoRunningNode(@TempDir Path directory)
            throws IOException {
        var file = new KeyFile(directory.resolve("keys"), Optional.of(this));
        Files.writeString(file.path(), keyset.toJson());
        assertThatThrownBy(file::read).hasMessageContaining("portolan encryption wrap");
        Files.writeString(file.path(), file.encode(keyset));
        assertThatThrownBy(KeyFile.plaintext(file.path())::read)
                .hasMessageContaining("encrypted already");
        var running = new SecretCipher(Optional.of(file));

        sealed = true;
        running.reload();

        assertThat(running.keyset().map(SecretKeyset::primary)).contains(keyset.primary());
        assertThatThrownBy(new KeyFile(file.path(), Optional.of(this))::read)
                .hasMessageContaining("sealed");
        assertThatThrownBy(() -> file.encode(keyset)).hasMessageContaining("sealed");
    }

    @Override
    public String wrap(String keys) {
        return PREFIX + keys;
    }

    @Override
    public String unwrap(String ciphertext) throws IOException {
        if (sealed) {
            throw new IOException("sealed");
        }
        return ciphertext.substring(PREFIX.length());
    }
}
