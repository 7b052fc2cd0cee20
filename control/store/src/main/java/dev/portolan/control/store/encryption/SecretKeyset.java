package dev.portolan.control.store.encryption;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeyStatus;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.RegistryConfiguration;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.aead.AeadConfig;
import com.google.crypto.tink.aead.PredefinedAeadParameters;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The content of a key file: a Tink keyset of AES-GCM keys. A key's ID is Tink's, in decimal.
 * Immutable.
 */
public final class SecretKeyset {
    static {
        try {
            AeadConfig.register();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    private final KeysetHandle handle;
    private final Map<String, Aead> ciphers = new TreeMap<>();

    private SecretKeyset(KeysetHandle handle) throws GeneralSecurityException {
        this.handle = handle;
        for (int i = 0; i < handle.size(); i++) {
            KeysetHandle.Entry entry = handle.getAt(i);
            if (entry.getStatus().equals(KeyStatus.ENABLED)) {
                KeysetHandle single =
                        KeysetHandle.newBuilder()
                                .addEntry(
                                        KeysetHandle.importKey(entry.getKey())
                                                .withFixedId(entry.getId())
                                                .makePrimary())
                                .build();
                ciphers.put(
                        id(entry), single.getPrimitive(RegistryConfiguration.get(), Aead.class));
            }
        }
        if (!ciphers.containsKey(id(handle.getPrimary()))) {
            throw new GeneralSecurityException("the primary key is disabled");
        }
    }

    /** Returns a keyset with one new 256-bit key. */
    public static SecretKeyset generate() {
        return build(KeysetHandle.newBuilder().addEntry(newPrimary()));
    }

    /**
     * Parses the plaintext of a key file.
     *
     * @throws EncryptionException if it holds no keyset
     */
    static SecretKeyset parse(Path file, String json) {
        try {
            return new SecretKeyset(
                    TinkJsonProtoKeysetFormat.parseKeyset(
                            json, RegistryConfiguration.get(), InsecureSecretKeyAccess.get()));

        } catch (GeneralSecurityException | IllegalStateException | IllegalArgumentException e) {
            // The parser's message may quote a key.
            throw new EncryptionException(
                    file
                            + " is not a Tink JSON keyset of AES-GCM keys; copy it again from"
                            + " another node");
        }
    }

    /** Returns this keyset plus a new key, which is the primary. */
    public SecretKeyset withNewKey() {
        return build(KeysetHandle.newBuilder(handle).addEntry(newPrimary()));
    }

    /**
     * Returns this keyset without one key.
     *
     * @throws EncryptionException if the key is the primary or is absent
     */
    public SecretKeyset without(String keyId) {
        if (keyId.equals(primary())) {
            throw new EncryptionException("key " + keyId + " is the newest key; add another first");
        }
        for (int i = 0; i < handle.size(); i++) {
            if (id(handle.getAt(i)).equals(keyId)) {
                return build(KeysetHandle.newBuilder(handle).deleteAt(i));
            }
        }
        throw new EncryptionException("there is no key " + keyId + " among " + ciphers.keySet());
    }

    /** Returns the ID of the key that the cluster switches to once every node holds it. */
    public String primary() {
        return id(handle.getPrimary());
    }

    /** Returns the text of the key file, which contains the keys unencrypted. */
    public String toJson() {
        try {
            return TinkJsonProtoKeysetFormat.serializeKeyset(
                    handle, RegistryConfiguration.get(), InsecureSecretKeyAccess.get());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot serialize a keyset", e);
        }
    }

    Map<String, Aead> ciphers() {
        return Collections.unmodifiableMap(ciphers);
    }

    private static KeysetHandle.Builder.Entry newPrimary() {
        return KeysetHandle.generateEntryFromParameters(PredefinedAeadParameters.AES256_GCM)
                .withRandomId()
                .makePrimary();
    }

    private static SecretKeyset build(KeysetHandle.Builder builder) {
        try {
            return new SecretKeyset(builder.build());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot build a keyset", e);
        }
    }

    private static String id(KeysetHandle.Entry entry) {
        return Integer.toUnsignedString(entry.getId());
    }
}
