package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.report.ExplainReport;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.daemon.node.ControlNodeLayout;
import dev.portolan.daemon.node.PkiDirectory;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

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
