package dev.portolan.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The source of the hardware, OS, JDK and Git commit in a report. Details that cannot be read are
 * {@code unknown}, or 0 for memory.
 */
public final class MachineInspector {
    private static final String UNKNOWN = "unknown";

    private MachineInspector() {}

    public static BenchmarkReport.Machine describe() {
        return new BenchmarkReport.Machine(
                Runtime.getRuntime().availableProcessors(),
                readKibibytes("/proc/meminfo", "MemTotal") / 1024,
                readProcValue("/proc/cpuinfo", "model name"),
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                System.getProperty("java.vendor.version") + " " + Runtime.version(),
                gitCommit());
    }

    private static long readKibibytes(String file, String key) {
        String value = readProcValue(file, key).replaceAll("[^0-9]", "");
        return value.isEmpty() ? 0 : Long.parseLong(value);
    }

    private static String readProcValue(String file, String key) {
        try (var lines = Files.lines(Path.of(file))) {
            return lines.filter(line -> line.startsWith(key))
                    .findFirst()
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .orElse(UNKNOWN);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }

    private static String gitCommit() {
        try {
            ToolOutput git = ToolOutput.of(List.of("git", "describe", "--always", "--dirty"));
            return git.text().lines().toList().getLast(); // Warnings come first.
        } catch (IOException | UncheckedIOException e) {
            return UNKNOWN;
        }
    }
}
