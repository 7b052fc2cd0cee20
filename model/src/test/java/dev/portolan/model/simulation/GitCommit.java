package dev.portolan.model.simulation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The git commit under test, which the results files record. */
public final class GitCommit {
    private GitCommit() {}

    /**
     * Returns the output of {@code git describe --always --dirty}, or {@code unknown} if git fails.
     */
    public static String describe() throws IOException, InterruptedException {
        Process git;
        try {
            git = new ProcessBuilder("git", "describe", "--always", "--dirty").start();
        } catch (IOException e) {
            return "unknown";
        }
        String text = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return git.waitFor() == 0 ? text.strip() : "unknown";
    }
}
