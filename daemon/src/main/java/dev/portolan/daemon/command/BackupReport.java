package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.control.backup.Backup;
import dev.portolan.control.backup.BackupLabel;
import dev.portolan.model.resource.Json;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The text and JSON output of {@code portolan backup create} and {@code verify}.
 */
final class BackupReport {
    private static final double KILO = 1e3;
    private static final double MEGA = 1e6;

    private BackupReport() {}

    /**
 * Describes a newly created backup.
 */
    static String text(Path file, long bytes, BackupLabel label) {
        return "%s: %d objects at revision %s, %s%n"
                        .formatted(file, label.objects(), label.revision(), size(bytes))
                + ExplainReport.table(rows(label))
                + doubts(label);
    }

    /**
 * Describes a verified backup, with the number of objects of each type.
 */
    static String text(Path file, long bytes, Backup backup) {
        List<List<String>> types = new ArrayList<>();
        backup.objectsByType()
                .forEach((type, count) -> types.add(List.of(type, Integer.toString(count))));
        return text(file, bytes, backup.label()) + (types.isEmpty() ? "" : "\n" + ExplainReport.table(types)) + "\nThe backup is intact, and this version can restore it.\n";
    }

    /**
 * Returns JSON of the form {@code {"file": "…", "bytes": 1, "cluster": "portolan", "taken": "2026-…Z", "complete": true, "revision": 5, "index": 9, "confirmed": 9, "objects": 3}}.
 */
    static ObjectNode json(Path file, long bytes, BackupLabel label) {
        return Json.mapper()
                .createObjectNode()
                .put("file", file.toString())
                .put("bytes", bytes)
                .put("cluster", label.cluster())
                .put("taken", label.taken().toString())
                .put("complete", label.complete())
                .put("revision", label.revision().value())
                .put("index", label.index().value())
                .put("confirmed", label.confirmed().value())
                .put("objects", label.objects());
    }

    /**
 * Returns the JSON for a verified backup, which adds {@code "objectsByType": {"configmaps": 2}}.
 */
    static ObjectNode json(Path file, long bytes, Backup backup) {
        ObjectNode root = json(file, bytes, backup.label());
        ObjectNode types = root.putObject("objectsByType");
        for (Map.Entry<String, Integer> type : backup.objectsByType().entrySet()) {
            types.put(type.getKey(), type.getValue());
        }
        return root;
    }

    static String size(long bytes) {
        return bytes < MEGA
                ? String.format(Locale.ROOT, "%.1f kB", bytes / KILO)
                : String.format(Locale.ROOT, "%.1f MB", bytes / MEGA);
    }

    private static List<List<String>> rows(BackupLabel label) {
        return List.of(
                List.of("cluster", label.cluster()),
                List.of("taken", label.taken().toString()),
                List.of("log", "up to entry " + label.index().value()));
    }

    /**
 * Returns the data loss warning for a backup read from one stopped node; empty for a complete backup.
 */
    private static String doubts(BackupLabel label) {
        return label.complete()
                ? ""
                : """
                  
                  This backup comes from one node's files. Any entries that other nodes had after entry %d
                  are missing, and its last %d entries may never have been acknowledged to a client.
                  """
                        .formatted(label.index().value(), label.unconfirmed());
    }
}
