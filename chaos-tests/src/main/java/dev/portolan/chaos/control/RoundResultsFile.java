package dev.portolan.chaos.control;

import dev.portolan.control.engines.LogEngine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A TSV file with one row per round, to which later runs append. Thread-safe. */
final class RoundResultsFile {
    private static final String HEADER =
            "kind\tseed\toutcome\tacknowledged\toperations\tseconds\tcommit\tdetails\tengine";

    /** The index of the engine column. Older rows lack the column; they ran on Atomix. */
    private static final int ENGINE_COLUMN = 8;

    private final Path file;

    RoundResultsFile(Path file) {
        this.file = file;
    }

    /** Returns the seeds of all recorded rounds on an engine, whether they passed or not. */
    synchronized Set<Long> seeds(LogEngine engine) throws IOException {
        Set<Long> seeds = new HashSet<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                List<String> fields = List.of(line.split("\t"));
                if (fields.size() > 1 && !fields.get(1).equals("seed")) {
                    String rowEngine =
                            fields.size() > ENGINE_COLUMN
                                    ? fields.get(ENGINE_COLUMN)
                                    : LogEngine.ATOMIX.toString();
                    if (rowEngine.equals(engine.toString())) {
                        seeds.add(Long.parseLong(fields.get(1)));
                    }
                }
            }
        }
        return seeds;
    }

    synchronized void append(RoundResult result, String commit) throws IOException {
        writeHeader();
        String details = String.join("; ", result.passed() ? result.events() : result.anomalies());
        Files.writeString(
                file,
                "%s\t%d\t%s\t%d\t%d\t%d\t%s\t%s\t%s%n"
                        .formatted(
                                result.kind(),
                                result.seed(),
                                result.passed() ? "ok" : "ANOMALY",
                                result.acknowledgedWrites(),
                                result.operations(),
                                result.duration().toSeconds(),
                                commit,
                                details.replaceAll("\\s+", " "),
                                result.engine()),
                StandardOpenOption.APPEND);
    }

    /** Creates the file with its header, or updates the header of an older file. */
    private void writeHeader() throws IOException {
        if (file.getParent() != null) {
            Files.createDirectories(file.getParent());
        }
        if (!Files.exists(file)) {
            Files.writeString(file, HEADER + "\n");
            return;
        }
        List<String> lines = Files.readAllLines(file);
        if (!lines.getFirst().equals(HEADER)) {
            lines.set(0, HEADER);
            Files.write(file, lines);
        }
    }
}
