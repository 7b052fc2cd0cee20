package dev.portolan.benchmarks.volumes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Replicates a volume three times in a JVM of its own, so that its memory can be measured. Prints
 * the seconds of the last round, and the peak resident KiB of sender and receiver together.
 */
public final class SmallFilesProcess {
    private SmallFilesProcess() {}

    /** Takes the volume, and a directory for the stores. */
    public static void main(String[] arguments) throws IOException {
        try (var pair = new ReplicationPair(Path.of(arguments[0]), Path.of(arguments[1]))) {
            pair.replicate();
            pair.replicate();
            double seconds = pair.replicate().seconds();
            String peak =
                    Files.readAllLines(Path.of("/proc/self/status")).stream()
                            .filter(line -> line.startsWith("VmHWM"))
                            .findFirst()
                            .orElseThrow();
            System.out.println("result " + seconds + " " + peak.replaceAll("\\D", ""));
        }
    }
}
