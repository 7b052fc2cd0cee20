package dev.portolan.model.outcome;

import org.junit.platform.engine.support.descriptor.MethodSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The recorded outcomes of one module. Each top-level class has a file {@code CLASS.tsv}, so that
 * forked JVMs never share one. A line holds the method, and then the fields of its {@link Outcome}.
 */
record OutcomeFiles(Path directory) {
    /** Returns the directory that the build names in {@code portolan.outcomes}, if it does. */
    static Optional<OutcomeFiles> configured() {
        return Optional.ofNullable(System.getProperty("portolan.outcomes"))
                .map(name -> new OutcomeFiles(Path.of(name)));
    }

    Optional<Outcome> find(MethodSource method) {
        return Optional.ofNullable(read(fileOf(method)).get(nameOf(method)));
    }

    /** Replaces the method's outcome atomically, so that a killed run leaves a valid file. */
    void put(MethodSource method, Outcome outcome) {
        Path file = fileOf(method);
        Map<String, Outcome> outcomes = read(file);
        outcomes.put(nameOf(method), outcome);
        try {
            Path next = Files.createDirectories(directory).resolve(file.getFileName() + ".next");
            Files.write(next, outcomes.entrySet().stream().map(OutcomeFiles::format).toList());
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path fileOf(MethodSource method) {
        return directory.resolve(method.getClassName().split("\\$")[0] + ".tsv");
    }

    private static String nameOf(MethodSource method) {
        String className = method.getClassName();
        return "%s#%s(%s)"
                .formatted(
                        className.substring(className.lastIndexOf('.') + 1),
                        method.getMethodName(),
                        method.getMethodParameterTypes());
    }

    private static Map<String, Outcome> read(Path file) {
        Map<String, Outcome> outcomes = new TreeMap<>();
        if (!Files.exists(file)) {
            return outcomes;
        }
        try {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split("\t", -1);
                outcomes.put(
                        fields[0],
                        new Outcome(
                                Integer.parseInt(fields[1]),
                                Integer.parseInt(fields[2]),
                                Integer.parseInt(fields[3]),
                                Long.parseLong(fields[4]),
                                fields[5]));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return outcomes;
    }

    private static String format(Map.Entry<String, Outcome> entry) {
        Outcome outcome = entry.getValue();
        return "%s\t%s\t%s\t%s\t%s\t%s"
                .formatted(
                        entry.getKey(),
                        outcome.passed(),
                        outcome.failed(),
                        outcome.skipped(),
                        outcome.millis(),
                        outcome.missing());
    }
}
