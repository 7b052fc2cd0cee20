package dev.portolan.chaos.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** A TSV file with one row per fuzzing seed, to which later runs append. */
public final class FuzzResults {
    private final TsvFile file;

    /**
     * Creates a handle without touching the file.
     *
     * @param columns the names of the fuzzer's own numeric columns
     */
    public FuzzResults(Path file, String... columns) {
        this.file =
                new TsvFile(
                        file,
                        "seed\toutcome\t" + String.join("\t", columns) + "\tcommit\tfindings");
    }

    /** Returns the seeds whose latest run ended without a finding. */
    public Set<Long> passedSeeds() throws IOException {
        Map<Long, String> outcomes = new HashMap<>();
        file.rows().forEach(row -> outcomes.put(Long.parseLong(row.get(0)), row.get(1)));
        outcomes.values().retainAll(Set.of("ok"));
        return outcomes.keySet();
    }

    /** Appends a row, with one value for each numeric column. */
    public void append(long seed, String commit, List<String> findings, long... values)
            throws IOException {
        List<Object> row = new ArrayList<>(List.of(seed, findings.isEmpty() ? "ok" : "BROKEN"));
        LongStream.of(values).forEach(row::add);
        row.add(commit);
        row.add(String.join("; ", findings));
        file.append(row);
    }
}
