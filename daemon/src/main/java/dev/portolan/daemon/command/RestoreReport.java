package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.report.ExplainReport;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.encryption.SecretCipher;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.daemon.node.ControlNodeLayout;
import dev.portolan.daemon.node.PkiDirectory;
import dev.portolan.members.credentials.CredentialExpiries;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The text and JSON output of {@code portolan backup restore}, including the operator's next steps.
 */
final class RestoreReport {
    private RestoreReport() {}

    static String text(BackupMetadata metadata, FederationState state, PortolanConfig config)
            throws IOException {
        ControlNodeLayout layout = ControlNodeLayout.of(config);
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("backup", metadata.takenAt().toString()));
        rows.add(List.of("engine", config.control().engine().toString()));
        if (config.control().etcd().isEmpty()) {
            rows.add(List.of("node", layout.self() + " at " + layout.ownAddress().hostAndPort()));
        }
        return "%s: restored %d objects at revision %s%n"
                        .formatted(
                                config.control()
                                        .etcd()
                                        .map(etcd -> "etcd prefix " + etcd.prefix())
                                        .orElse(layout.directory().toString()),
                                state.size(),
                                state.revision())
                + ExplainReport.table(rows)
                + "\n"
                + "Next:\n"
                + "1. Unless this is a rehearsal, stop every node of the old control cluster, and"
                + " never start one again.\n"
                + startSteps(config.control().engine())
                + "\n"
                + "It starts paused. Check `portolan resume --dry-run`, then run `portolan"
                + " resume`.\n"
                + (PkiDirectory.fingerprint(config).isPresent()
                        ? ""
                        : "\nWarning: %s has no certificate authority. Put the old one there first, or the node creates one that no member or user trusts.\n"
                                .formatted(config.api().pki()));
    }

    /** Returns a warning for each member in push mode that will refuse the restored credentials. */
    static List<String> expiredCredentials(
            FederationState state, SecretCipher cipher, Instant now) {
        List<String> warnings = new ArrayList<>();
        Function<ResourceKey, Optional<Document>> objects =
                key -> state.get(key).map(cipher::decrypt).map(StoredObject::content);
        for (StoredObject stored : state.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE)) {
            MemberCluster member = MemberCluster.read(stored.content());
            boolean hasAgent =
                    member.spec()
                            .credentialsRef()
                            .flatMap(reference -> objects.apply(reference.key()))
                            .filter(secret -> new SecretData(secret).has(JoinToken.AGENT_KEY))
                            .isPresent();
            CredentialExpiries.of(member, objects, _ -> Optional.empty()).stream()
                    .filter(credential ->
                            member.spec().mode() == ConnectionMode.Push
                                    && credential.generation().isEmpty()
                                    && now.isAfter(credential.expires()))
                    .forEach(credential ->
                            warnings.add(
                                    "Warning: the %s of %s expired at %s. %s"
                                            .formatted(
                                                    credential.name(),
                                                    member.name(),
                                                    credential.expires(),
                                                    hasAgent && credential.name().equals("token")
                                                            ? "Its agent sends a new one if it"
                                                                  + " reaches the control cluster;"
                                                                  + " otherwise join it again."
                                                            : "Join it again.")));
        }
        return warnings;
    }

    private static String startSteps(PortolanConfig.Engine engine) {
        return switch (engine) {
            case EMBEDDED ->
                    """
                    2. Start this node with `portolan daemon` and the same settings.
                    3. Start each other node empty with `portolan daemon --join`, then run `portolan nodes add`.
                    """;
            case ETCD -> "2. Start the nodes with the same control.etcd and api.pki.\n";
            case ATOMIX ->
                    """
                    2. Restore the same file on every other node of control.peers.
                    3. Start all nodes with `portolan daemon`.
                    """;
        };
    }

    /**
     * Returns JSON of the form {@code {"engine": "embedded", "directory": "…", "node":
     * "portolan-1", "address": "10.0.0.1:7443", "taken": "2026-…Z", "revision": 1048581, "objects":
     * 3}}. For etcd, {@code prefix} replaces the directory, the node and the address.
     */
    static ObjectNode json(BackupMetadata metadata, FederationState state, PortolanConfig config) {
        ControlNodeLayout layout = ControlNodeLayout.of(config);
        ObjectNode json =
                Json.mapper()
                        .createObjectNode()
                        .put("engine", config.control().engine().toString());
        config.control()
                .etcd()
                .ifPresentOrElse(
                        etcd -> json.put("prefix", etcd.prefix()),
                        () ->
                                json.put("directory", layout.directory().toString())
                                        .put("node", layout.self().value())
                                        .put("address", layout.ownAddress().hostAndPort()));
        return json.put("taken", metadata.takenAt().toString())
                .put("revision", state.revision().value())
                .put("objects", state.size());
    }
}
