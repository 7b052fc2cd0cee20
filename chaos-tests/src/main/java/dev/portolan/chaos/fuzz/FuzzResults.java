package dev.portolan.chaos.fuzz;

import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.TsvFile;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** A TSV file with one row per fuzzing seed, to which later runs append. */
public final class FuzzResults {
    private final ResumableRunOptions run;
    private final TsvFile file;
    private final String commit;
    private final Map<Long, String> earlierOutcomes = new HashMap<>();

    /**
     * Reads the earlier results if the run resumes.
     *
     * @param columns the names of the fuzzer's own numeric columns
     */
    public FuzzResults(ResumableRunOptions run, String... columns)
            throws IOException, InterruptedException {
        this.run = run;
        String header = "seed\toutcome\t" + String.join("\t", columns) + "\tcommit\tfindings";
        file = new TsvFile(run.results(), header);
        commit = GitCommit.describe();
        if (run.resumes()) {
            file.rows().forEach(row -> earlierOutcomes.put(Long.parseLong(row.get(0)), row.get(1)));
        }
    }

    /** Returns true unless the seed's latest run passed and is resumed, or the time is up. */
    public boolean tryStart(long seed) {
        return !"ok".equals(earlierOutcomes.get(seed)) && run.tryStartSeed();
    }

    /** Appends a row, with one value for each numeric column. */
    public void append(long seed, List<String> findings, long... values) throws IOException {
        List<Object> row = new ArrayList<>(List.of(seed, findings.isEmpty() ? "ok" : "BROKEN"));
        LongStream.of(values).forEach(row::add);
        row.add(commit);
        row.add(String.join("; ", findings));
        file.append(row);
    }
}
