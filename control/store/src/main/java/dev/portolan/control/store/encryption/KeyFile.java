package dev.portolan.control.store.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.model.control.KeyWrapper;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file that holds a {@link SecretKeyset}, in plaintext or encrypted by a {@link KeyWrapper}.
 * The wrapper is called only when the content has changed, so a running node outlasts its outage.
 * Thread-safe.
 */
public final class KeyFile {
    /** Room for thousands of keys. A longer file is cut off, and so does not parse. */
    private static final int MAX_BYTES = 1 << 20;

    private record Decoded(String text, SecretKeyset keyset) {}

    private final Path path;
    private final Optional<KeyWrapper> wrapper;
    private volatile @Nullable Decoded last;

    public KeyFile(Path path, Optional<KeyWrapper> wrapper) {
        this.path = path;
        this.wrapper = wrapper;
    }

    public static KeyFile plaintext(Path path) {
        return new KeyFile(path, Optional.empty());
    }

    public Path path() {
        return path;
    }

    /**
     * Returns the current keys.
     *
     * @throws EncryptionException if the file is unreadable, or the wrapper fails
     */
    public SecretKeyset read() {
        try (InputStream in = Files.newInputStream(path)) {
            String text = new String(in.readNBytes(MAX_BYTES), UTF_8).strip();
            Decoded decoded = last;
            if (decoded == null || !decoded.text().equals(text)) {
                decoded = new Decoded(text, SecretKeyset.parse(path, unwrap(text)));
                last = decoded;
            }
            return decoded.keyset();
        } catch (IOException e) {
            String reason =
                    switch (e) {
                        case NoSuchFileException _ -> "no such file";
                        case AccessDeniedException _ -> "permission denied";
                        default -> e.getMessage();
                    };
            throw new EncryptionException("cannot read the key file " + path + ": " + reason, e);
        }
    }

    /**
     * Returns the file's content for a keyset, once the wrapper has shown that it can decrypt it
     * again.
     *
     * @throws EncryptionException if the wrapper fails
     */
    public String encode(SecretKeyset keyset) {
        String json = keyset.toJson();
        try {
            String text = wrapper.isPresent() ? wrapper.get().wrap(json) : json;
            if (!unwrap(text).equals(json)) {
                throw new IOException("the ciphertext does not decrypt to the keys");
            }
            return text;
        } catch (IOException e) {
            throw new EncryptionException(
                    "cannot encrypt the key file " + path + ": " + e.getMessage(), e);
        }
    }

    private String unwrap(String text) throws IOException {
        if (text.startsWith(KeyWrapper.PREFIX) != wrapper.isPresent()) {
            throw new IOException(
                    wrapper.isPresent()
                            ? "vault.transitKey is set, but the file is not encrypted; run"
                                    + " `portolan encryption wrap`"
                            : "it is encrypted already; reading it needs the setting"
                                    + " vault.transitKey, which a command takes from --config");
        }
        return wrapper.isPresent() ? wrapper.get().unwrap(text) : text;
    }
}
