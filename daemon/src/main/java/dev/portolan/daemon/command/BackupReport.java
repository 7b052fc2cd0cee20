package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.report.ExplainReport;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.model.resource.Json;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The text and JSON output of {@code portolan backup create} and {@code verify}. */
final class BackupReport {
    private static final double BYTES_PER_KB = 1e3;
    private static final double BYTES_PER_MB = 1e6;

    private BackupReport() {}

    /** Describes a newly created backup. */
    static String text(Path file, long sizeBytes, BackupMetadata metadata) {
        return "%s: %d objects at revision %s, %s%n"
                        .formatted(
                                file,
                                metadata.objectCount(),
                                metadata.revision(),
                                formatSize(sizeBytes))
                + ExplainReport.table(rows(metadata))
                + incompleteWarning(metadata);
    }

    /** Describes a verified backup, with the number of objects of each type. */
    static String text(Path file, long sizeBytes, Backup backup) {
        List<List<String>> types = new ArrayList<>();
        backup.objectsByType()
                .forEach((type, count) -> types.add(List.of(type, Integer.toString(count))));
        String keys = String.join(", ", backup.encryptionKeys());
        return text(file, sizeBytes, backup.metadata())
                + (types.isEmpty() ? "" : "\n" + ExplainReport.table(types))
                + "\nThe backup is intact, and this version can restore it.\n"
                + (keys.isEmpty() ? "" : "A restore needs these encryption keys: " + keys + "\n");
    }

    /**
     * Returns JSON of the form {@code {"file": "…", "bytes": 1, "cluster": "portolan", "taken":
     * "2026-…Z", "complete": true, "revision": 5, "index": 9, "confirmed": 9, "objects": 3}}.
     */
    static ObjectNode json(Path file, long sizeBytes, BackupMetadata metadata) {
        return Json.mapper()
                .createObjectNode()
                .put("file", file.toString())
                .put("bytes", sizeBytes)
                .put("cluster", metadata.cluster())
                .put("taken", metadata.takenAt().toString())
                .put("complete", metadata.complete())
                .put("revision", metadata.revision().value())
                .put("index", metadata.index().value())
                .put("confirmed", metadata.committedIndex().value())
                .put("objects", metadata.objectCount());
    }

    /**
     * Returns the JSON for a verified backup, which adds {@code "encryptionKeys": [],
     * "objectsByType": {"configmaps": 2}}.
     */
    static ObjectNode json(Path file, long sizeBytes, Backup backup) {
        ObjectNode root = json(file, sizeBytes, backup.metadata());
        root.set("encryptionKeys", Json.array(backup.encryptionKeys()));
        ObjectNode types = root.putObject("objectsByType");
        for (Map.Entry<String, Integer> type : backup.objectsByType().entrySet()) {
            types.put(type.getKey(), type.getValue());
        }
        return root;
    }

    static String formatSize(long sizeBytes) {
        return sizeBytes < BYTES_PER_MB
                ? String.format(Locale.ROOT, "%.1f kB", sizeBytes / BYTES_PER_KB)
                : String.format(Locale.ROOT, "%.1f MB", sizeBytes / BYTES_PER_MB);
    }

    private static List<List<String>> rows(BackupMetadata metadata) {
        return List.of(
                List.of("cluster", metadata.cluster()),
                List.of("taken", metadata.takenAt().toString()),
                List.of("log", "up to entry " + metadata.index().value()));
    }

    /**
     * Returns the data loss warning for a backup read from one stopped node; empty for a complete
     * backup.
     */
    private static String incompleteWarning(BackupMetadata metadata) {
        return metadata.complete()
                ? ""
                : """

                This backup comes from one node's files. Any entries that other nodes had after entry %d
                are missing, and its last %d entries may never have been acknowledged to a client.
                """
                        .formatted(metadata.index().value(), metadata.possiblyUncommittedEntries());
    }
}
