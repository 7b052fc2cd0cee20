package dev.portolan.daemon.node;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.security.PrivateFiles;
import dev.portolan.cli.client.ClientException;
import dev.portolan.config.PortolanConfig;
import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.control.raft.disk.DataDirectories;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The record of which format, engine and federation a data directory belongs to.
 *
 * <p>The record is {@code raft/metadata.json}. It lies beside the state that it describes, so that
 * moving {@code raft} away frees the directory for a restore and keeps {@code pki}.
 */
public final class DataDirectory {
    private static final int FORMAT = 1;
    private static final String METADATA_FILE = "metadata.json";

    private DataDirectory() {}

    /**
     * @param authority the {@linkplain PkiDirectory#fingerprint fingerprint} of the federation's
     *     certificate authority
     * @param needsAuthority false only after a restore without {@code api.pki}
     */
    private record Metadata(String engine, Optional<String> authority, boolean needsAuthority) {}

    /**
     * Checks that a node with these settings may use its data directory. Writes nothing.
     *
     * @throws ClientException with the remedy, if it may not
     */
    public static void check(PortolanConfig config) throws IOException {
        Path state = ControlNodeLayout.raftDirectory(config.node().dataDir());
        Optional<String> authority = PkiDirectory.fingerprint(config);
        Optional<Metadata> stored = read(state);
        if (stored.isPresent()) {
            requireEngine(state, stored.get().engine(), config.control().engine());
            requireAuthority(state, stored.get(), authority, config.api().pki());
        }
        if (authority.isEmpty() && config.control().engine() == Engine.ETCD) {
            throw new ClientException(
                    "api.pki: %s has no ca.crt. With the etcd engine, all nodes need the same directory: copy or mount it, or create it for a new federation with `portolan init`"
                            .formatted(config.api().pki()));
        }
    }

    /**
     * Records the engine and the certificate authority. Call it once the engine has accepted the
     * directory.
     */
    public static void record(PortolanConfig config) throws IOException {
        Path state = ControlNodeLayout.raftDirectory(config.node().dataDir());
        ObjectNode json =
                Json.mapper()
                        .createObjectNode()
                        .put("format", FORMAT)
                        .put("engine", config.control().engine().toString());
        PkiDirectory.fingerprint(config).ifPresent(authority -> json.put("authority", authority));
        DataDirectories.createOwnerOnly(state);
        PrivateFiles.write(state.resolve(METADATA_FILE), json.toPrettyString() + "\n");
    }

    /** Returns true if another engine than the given one has used a data directory. */
    public static boolean holdsOtherEngine(Path dataDir, Engine engine) throws IOException {
        return read(ControlNodeLayout.raftDirectory(dataDir))
                .filter(stored -> !stored.engine().equals(engine.toString()))
                .isPresent();
    }

    private static void requireEngine(Path state, String stored, Engine configured) {
        if (!stored.equals(configured.toString())) {
            throw new ClientException(
                    "%s belongs to the %s engine, but control.engine is %s: set it to %2$s. To change the engine, restore a backup (see docs/guides/backup.md)"
                            .formatted(state, stored, configured));
        }
    }

    private static void requireAuthority(
            Path state, Metadata stored, Optional<String> authority, Path pki) {
        if (authority.isEmpty() && stored.needsAuthority()) {
            throw new ClientException(
                    "%s belongs to a federation, but its certificate authority is not in %s: move it there, or set api.pki to its directory"
                            .formatted(state, pki));
        }
        if (stored.authority().isPresent() && !stored.authority().equals(authority)) {
            throw new ClientException(
                    "%s belongs to another federation than the certificate authority in %s: correct node.dataDir or api.pki. If you have replaced the authority on purpose, delete %s"
                            .formatted(state, pki, state.resolve(METADATA_FILE)));
        }
    }

    private static Optional<Metadata> read(Path state) throws IOException {
        Path file = state.resolve(METADATA_FILE);
        if (!Files.exists(file)) {
            return engineOfFiles(state)
                    .map(engine -> new Metadata(engine.toString(), Optional.empty(), true));
        }
        JsonNode json = parse(file);
        int format = json.path("format").asInt();
        if (format > FORMAT) {
            throw new ClientException(
                    "%s has format %d, and this version reads up to %d: start the version that wrote it, or a newer one"
                            .formatted(state, format, FORMAT));
        }
        if (format < 1 || !json.path("engine").isTextual()) {
            throw damaged(file, "it lacks the format or the engine");
        }
        Optional<String> authority = Optional.ofNullable(json.path("authority").textValue());
        return Optional.of(
                new Metadata(json.path("engine").asText(), authority, authority.isPresent()));
    }

    private static JsonNode parse(Path file) throws IOException {
        try {
            return Json.mapper().readTree(file.toFile());
        } catch (JsonProcessingException e) {
            throw damaged(file, "it is not JSON");
        }
    }

    private static ClientException damaged(Path file, String reason) {
        return new ClientException(
                file
                        + " is damaged ("
                        + reason
                        + "): check control.engine and api.pki, then delete the file to have it"
                        + " written again");
    }

    /** Recognises the engine if the record was deleted, or the node stopped before writing it. */
    private static Optional<Engine> engineOfFiles(Path state) {
        if (Files.isDirectory(state.resolve("journal"))) {
            return Optional.of(Engine.EMBEDDED);
        }
        return Files.isDirectory(state.resolve("raft"))
                ? Optional.of(Engine.ATOMIX)
                : Optional.empty();
    }
}
