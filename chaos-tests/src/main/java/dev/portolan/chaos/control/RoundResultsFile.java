package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;
import dev.portolan.model.simulation.TsvFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A TSV file with one row per round, to which later runs append. Thread-safe. */
final class RoundResultsFile {
    private static final String HEADER =
            "kind\tseed\toutcome\tacknowledged\toperations\tseconds\tcommit\tdetails\tengine";

    /** The index of the engine column. Older rows lack the column; they ran on Atomix. */
    private static final int ENGINE_COLUMN = 8;

    private static final String FORMER_EMBEDDED_NAME = "PORTOLAN";

    private final TsvFile file;

    RoundResultsFile(Path file) {
        this.file = new TsvFile(file, HEADER);
    }

    /** Returns true if the latest recorded round with this engine, fault and seed passed. */
    synchronized boolean hasPassed(LogEngine engine, FaultKind kind, long seed) throws IOException {
        for (List<String> row : file.rows().reversed()) {
            String rowEngine =
                    row.size() > ENGINE_COLUMN
                            ? row.get(ENGINE_COLUMN)
                                    .replace(FORMER_EMBEDDED_NAME, LogEngine.EMBEDDED.toString())
                            : LogEngine.ATOMIX.toString();
            if (rowEngine.equals(engine.toString())
                    && row.get(0).equals(kind.toString())
                    && Long.parseLong(row.get(1)) == seed) {
                return row.get(2).equals("ok");
            }
        }
        return false;
    }

    synchronized void append(RoundResult result, String commit) throws IOException {
        file.append(
                List.of(
                        result.kind(),
                        result.seed(),
                        result.passed() ? "ok" : "ANOMALY",
                        result.acknowledgedWrites(),
                        result.operations(),
                        result.duration().toSeconds(),
                        commit,
                        String.join("; ", result.passed() ? result.events() : result.anomalies()),
                        result.engine()));
    }
}
