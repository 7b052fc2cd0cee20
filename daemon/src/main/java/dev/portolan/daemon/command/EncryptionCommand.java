package dev.portolan.daemon.command;

import dev.portolan.api.security.PrivateFiles;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.InputFile;
import dev.portolan.cli.command.ControlAccessOptions;
import dev.portolan.cli.command.OutputOptions;
import dev.portolan.control.store.encryption.EncryptionStatus;
import dev.portolan.control.store.encryption.KeyFile;
import dev.portolan.control.store.encryption.SecretKeyset;
import dev.portolan.daemon.node.VaultWiring;
import dev.portolan.model.control.KeyWrapper;
import dev.portolan.model.resource.ResourceKey;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * {@code portolan encryption}: edits the file of keys that encrypt Secrets, and shows the progress
 * of a key rotation.
 */
@Command(name = "encryption", description = "Manages the keys that encrypt Secrets at rest.")
public final class EncryptionCommand {
    @Mixin private OutputOptions output;
    @Mixin private ControlAccessOptions server;

    @Command(name = "add-key", description = "Adds a new key to a key file, or creates the file.")
    void addKey(
            @Parameters(paramLabel = "FILE", description = "The key file.") Path file,
            @Mixin SettingsOptions settings)
            throws IOException {
        var keys = new KeyFile(file, wrapperOf(settings));
        boolean isNew = Files.notExists(file);
        SecretKeyset keyset = isNew ? SecretKeyset.generate() : keys.read().withNewKey();
        PrivateFiles.write(file, keys.encode(keyset));
        String summary =
                isNew
                        ? "Created "
                                + file
                                + " with the key "
                                + keyset.primary()
                                + ".\n"
                                + "If your nodes already have a key file, stop and add a key to"
                                + " that one. Replacing it makes all Secrets unreadable."
                        : "Added key " + keyset.primary() + " to " + file + ".";
        output.print(
                Map.of("file", file.toString(), "added", keyset.primary(), "created", isNew),
                summary
                        + "\n"
                        + "Back up the file and copy it to every node. The key is used once all"
                        + " nodes have it.");
    }

    @Command(
            name = "remove-key",
            description = "Removes a key that the cluster no longer uses from a key file.")
    void removeKey(
            @Parameters(paramLabel = "FILE", description = "The key file.") Path file,
            @Parameters(paramLabel = "ID", description = "The key's ID.") String keyId,
            @Mixin SettingsOptions settings)
            throws IOException {
        var keys = new KeyFile(file, wrapperOf(settings));
        SecretKeyset remaining = keys.read().without(keyId);
        EncryptionStatus status = readStatus();
        if (status.needs(keyId) || !status.active().equals(Optional.of(remaining.primary()))) {
            throw new ClientException(
                    "the cluster has not finished switching to key "
                            + remaining.primary()
                            + "; see `portolan encryption status`");
        }
        PrivateFiles.write(file, keys.encode(remaining));
        output.print(
                Map.of("file", file.toString(), "removed", keyId),
                "Removed key " + keyId + " from " + file + ". Older backups still need it.");
    }

    @Command(
            name = "wrap",
            description = "Encrypts a key file with the key in the setting vault.transitKey.")
    void wrap(
            @Parameters(paramLabel = "FILE", description = "The key file.") Path file,
            @Mixin SettingsOptions settings)
            throws IOException {

        if (InputFile.read(file).startsWith(KeyWrapper.PREFIX)) {
            throw new ClientException(file + " is encrypted already");
        }
        PrivateFiles.write(file, wrapped(file, settings).encode(KeyFile.plaintext(file).read()));
        output.print(
                Map.of("file", file.toString()),
                "Encrypted "
                        + file
                        + ". Copy it to every node, and restart each with these settings.");
    }

    @Command(
            name = "unwrap",
            description = "Decrypts a key file, so that it no longer needs Vault.")
    void unwrap(
            @Parameters(paramLabel = "FILE", description = "The key file.") Path file,
            @Mixin SettingsOptions settings)
            throws IOException {
        PrivateFiles.write(file, wrapped(file, settings).read().toJson());
        output.print(
                Map.of("file", file.toString()),
                "Decrypted "
                        + file
                        + ". Copy it to every node, and restart each without vault.transitKey.");
    }

    @Command(
            name = "status",
            description =
                    "Shows the keys in use. Exits with 1 unless all nodes hold the same keys and"
                            + " all Secrets use the active one.")
    int status() {
        EncryptionStatus status = readStatus();
        var text = new StringJoiner("\n").add("active key: " + status.active().orElse("none"));
        text.add("stored Secrets use: " + describe(status.inUse()));
        new TreeMap<>(status.nodes())
                .forEach((node, keys) -> text.add("node " + node + " holds: " + describe(keys)));
        output.print(status, text.toString());
        return status.isSettled() && Set.copyOf(status.nodes().values()).size() == 1 ? 0 : 1;
    }

    private EncryptionStatus readStatus() {
        ResourceKey key = EncryptionStatus.KEY;
        try (var control = server.connect()) {
            return control.find(key.type(), key.namespace(), key.name())
                    .map(EncryptionStatus::of)
                    .orElseThrow(() ->
                            new ClientException(
                                    "no node reports a key file, so Secrets are stored unencrypted;"
                                            + " create one with `portolan encryption add-key`"));
        }
    }

    private static String describe(List<String> keys) {
        return keys.isEmpty() ? "none" : String.join(", ", keys);
    }

    private static Optional<KeyWrapper> wrapperOf(SettingsOptions settings) throws IOException {
        return VaultWiring.keyWrapper(settings.read(Map.of()));
    }

    private static KeyFile wrapped(Path file, SettingsOptions settings) throws IOException {
        Optional<KeyWrapper> wrapper = wrapperOf(settings);
        if (wrapper.isEmpty()) {
            throw new ClientException(
                    "vault.transitKey is not set; name the settings with --config");
        }
        return new KeyFile(file, wrapper);
    }
}
