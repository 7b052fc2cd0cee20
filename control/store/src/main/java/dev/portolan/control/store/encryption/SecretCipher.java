package dev.portolan.control.store.encryption;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.crypto.tink.Aead;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Converts between a Secret and its stored envelope, with the keys of one key file. Thread-safe.
 *
 * <p>The envelope's field {@code encrypted.portolan.dev/v1} is {@code {key, ciphertext}}. The
 * ciphertext covers the whole Secret and is bound to its namespace and name. The envelope also
 * holds a plaintext copy of the metadata that placement policies select by.
 */
public final class SecretCipher {
    private static final String ENVELOPE = "encrypted.portolan.dev/v1";

    private final Optional<KeyFile> file;

    /**
     * Every key seen since the start, so that a bad edit of the file does not break a running node.
     */
    private final Map<String, Aead> ciphers = new ConcurrentHashMap<>();

    private volatile Optional<SecretKeyset> keyset = Optional.empty();

    /**
     * Reads the key file, if it exists.
     *
     * @throws EncryptionException if it exists and is unusable
     */
    public SecretCipher(Optional<KeyFile> file) {
        this.file = file;
        reload();
    }

    void reload() {
        Optional<SecretKeyset> loaded =
                file.filter(keys -> !Files.notExists(keys.path())).map(KeyFile::read);
        for (var entry : loaded.map(SecretKeyset::ciphers).orElse(Map.of()).entrySet()) {
            Aead existing = ciphers.putIfAbsent(entry.getKey(), entry.getValue());
            if (existing != null) {
                requireSameKey(entry.getKey(), existing, entry.getValue());
            }
        }
        keyset = loaded;
    }

    private void requireSameKey(String keyId, Aead existing, Aead loaded) {
        byte[] empty = {};
        try {
            var _ = loaded.decrypt(existing.encrypt(empty, empty), empty);
        } catch (GeneralSecurityException e) {
            throw new EncryptionException(
                    "key %s in %s has changed; copy the file again from another node"
                            .formatted(keyId, keyFileName()),
                    e);
        }
    }

    Optional<SecretKeyset> keyset() {
        return keyset;
    }

    /**
     * Checks that every one of the stored Secrets can be read.
     *
     * @throws EncryptionException naming the first Secret whose key is missing or wrong
     */
    public void requireReadable(List<StoredObject> secrets) {
        for (StoredObject secret : secrets) {
            if (keyOf(secret).isPresent()) {
                var _ = decryptEnvelope(secret);
            }
        }
    }

    /** Returns the objects of all types that are encrypted, given a function that lists one. */
    public static List<StoredObject> listSecrets(
            Function<ResourceType, List<StoredObject>> lister) {
        return ResourceType.SECRET_TYPES.stream()
                .flatMap(type -> lister.apply(type).stream())
                .toList();
    }

    /** Returns the ID of the key that encrypts a stored object; empty if it is plaintext. */
    public static Optional<String> keyOf(StoredObject stored) {
        return stored.key().type().holdsSecrets()
                ? stored.content().optionalText(ENVELOPE, "key")
                : Optional.empty();
    }

    /**
     * Returns the stored form of a Secret: its envelope, or the Secret itself if no key is given.
     */
    Document encrypt(ResourceKey name, Document secret, Optional<String> keyId) {
        if (keyId.isEmpty()) {
            // Drop an envelope field that the client supplied. It would not decrypt, so every list
            // of Secrets would fail.
            return secret.has(ENVELOPE) ? secret.edit(root -> root.remove(ENVELOPE)) : secret;
        }
        try {
            byte[] ciphertext =
                    cipher(keyId.get(), name)
                            .encrypt(compress(secret.toBytes()), associatedData(name));
            return secret.edit(root -> {
                keepPublicFields(root);
                root.putObject(ENVELOPE)
                        .put("key", keyId.get())
                        .put("ciphertext", Base64.getEncoder().encodeToString(ciphertext));
            });
        } catch (GeneralSecurityException | IOException e) {
            throw new EncryptionException("cannot encrypt " + name, e);
        }
    }

    /** Returns the object as plaintext. Concurrent readers share one decrypted copy. */
    public StoredObject decrypt(StoredObject stored) {
        return keyOf(stored).isEmpty()
                ? stored
                : new StoredObject(
                        stored.key(),
                        stored.created(),
                        stored.revision(),
                        stored.content()
                                .decodeCached(Document.class, _ -> decryptEnvelope(stored)));
    }

    private Document decryptEnvelope(StoredObject stored) {
        String keyId = keyOf(stored).orElseThrow();
        byte[] ciphertext =
                Base64.getDecoder().decode(stored.content().text(ENVELOPE, "ciphertext"));
        try (var json =
                new InflaterInputStream(
                        new ByteArrayInputStream(
                                cipher(keyId, stored.key())
                                        .decrypt(ciphertext, associatedData(stored.key()))))) {
            return Document.packed(json.readAllBytes());
        } catch (GeneralSecurityException | IOException e) {
            throw new EncryptionException(
                    "key %s in %s does not decrypt %s: the key or the stored Secret was altered"
                            .formatted(keyId, keyFileName(), stored.key()),
                    e);
        }
    }

    private Aead cipher(String keyId, ResourceKey name) {
        Aead cipher = ciphers.get(keyId);
        if (cipher == null) {
            throw new EncryptionException(
                    "%s needs the encryption key %s, but %s %s; copy the key file from another node or from your key backup"
                            .formatted(
                                    name,
                                    keyId,
                                    keyFileName(),
                                    keyset.map(keys -> "holds only " + keys.ciphers().keySet())
                                            .orElse("does not exist")));
        }
        return cipher;
    }

    private String keyFileName() {
        return file.map(keys -> keys.path().toString()).orElse("the key file");
    }

    /**
     * Keeps only the fields that may be stored in plaintext. Drops annotations outside {@code
     * portolan.dev/}, because kubectl, kapp and others copy the Secret's data into theirs.
     */
    private static void keepPublicFields(ObjectNode secret) {
        secret.retain("apiVersion", "kind", "type", "metadata");
        if (secret.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
            if (metadata.get("annotations") instanceof ObjectNode annotations) {
                annotations
                        .properties()
                        .removeIf(entry -> !entry.getKey().startsWith("portolan.dev/"));
            }
        }
    }

    private static byte[] associatedData(ResourceKey name) {
        return (name.type() + "/" + name.namespace().name() + "/" + name.name()).getBytes(UTF_8);
    }

    /**
     * Compresses away the overhead of Base64, so that a Secret of 1 MiB still fits a log entry.
     * Uses Huffman coding only, which does not reveal repeated strings through the length.
     */
    private static byte[] compress(byte[] json) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var deflater = new Deflater();
                var out = new DeflaterOutputStream(bytes, deflater)) {
            deflater.setStrategy(Deflater.HUFFMAN_ONLY);
            out.write(json);
        }
        // Storage quotas count the envelope, but the heap also holds the decrypted Secret. Pad so
        // that, after Base64, the envelope is not the smaller one.
        return Arrays.copyOf(bytes.toByteArray(), Math.max(bytes.size(), json.length / 4 * 3));
    }
}
