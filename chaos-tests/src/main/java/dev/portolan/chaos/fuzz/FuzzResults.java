package dev.portolan.chaos.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** A TSV file with one row per fuzzing seed, to which later runs append. */
public final class FuzzResults {
    private final Path file;
    private final String header;

    /**
     * Creates a handle without touching the file.
     *
     * @param columns the names of the fuzzer's own numeric columns
     */
    public FuzzResults(Path file, String... columns) {
        this.file = file;
        this.header = "seed\toutcome\t" + String.join("\t", columns) + "\tcommit\tfindings\n";
    }

    /** Returns the seeds that ended without a finding. */
    public Set<Long> passedSeeds() throws IOException {
        Set<Long> seeds = new HashSet<>();
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split("\t", -1);
                if (fields.length > 1 && fields[1].equals("ok")) {
                    seeds.add(Long.parseLong(fields[0]));
                }
            }
        }
        return seeds;
    }

    /** Appends a row, with one value for each numeric column. */
    public void append(long seed, String commit, List<String> findings, long... values)
            throws IOException {
        if (file.getParent() != null) {
            Files.createDirectories(file.getParent());
        }
        if (!Files.exists(file)) {
            Files.writeString(file, header);
        }
        Files.writeString(
                file,
                "%d\t%s\t%s\t%s\t%s%n"
                        .formatted(
                                seed,
                                findings.isEmpty() ? "ok" : "BROKEN",
                                LongStream.of(values)
                                        .mapToObj(Long::toString)
                                        .collect(Collectors.joining("\t")),
                                commit,
                                String.join("; ", findings).replaceAll("\\s+", " ")),
                StandardOpenOption.APPEND);
    }
}
