package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.daemon.node.ControlNodeLayout;
import dev.portolan.daemon.report.ExplainReport;
import dev.portolan.model.resource.Json;

import java.util.List;

/**
 * The text and JSON output of {@code portolan backup restore}, including the operator's next steps.
 */
final class RestoreReport {
    private RestoreReport() {}

    static String text(BackupMetadata metadata, FederationState state, ControlNodeLayout layout) {
        return "%s: restored %d objects at revision %s%n"
                        .formatted(layout.directory(), state.size(), state.revision())
                + ExplainReport.table(
                        List.of(
                                List.of("backup", metadata.takenAt().toString()),
                                List.of(
                                        "node",
                                        layout.self()
                                                + " at "
                                                + layout.ownAddress().hostAndPort())))
                + """

                Next:
                1. Stop every node of the old control cluster, and never start one again.
                2. Start this node with `portolan daemon` and the same settings.
                3. Start each other node empty with `portolan daemon --join`, then run `portolan nodes add`.
                """;
    }

    /**
     * Returns JSON of the form {@code {"directory": "…", "node": "portolan-1", "address":
     * "10.0.0.1:7443", "taken": "2026-…Z", "revision": 1048581, "objects": 3}}.
     */
    static ObjectNode json(
            BackupMetadata metadata, FederationState state, ControlNodeLayout layout) {
        return Json.mapper()
                .createObjectNode()
                .put("directory", layout.directory().toString())
                .put("node", layout.self().value())
                .put("address", layout.ownAddress().hostAndPort())
                .put("taken", metadata.takenAt().toString())
                .put("revision", state.revision().value())
                .put("objects", state.size());
    }
}
