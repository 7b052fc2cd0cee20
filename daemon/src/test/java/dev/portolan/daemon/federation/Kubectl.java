package dev.portolan.daemon.federation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A test fixture that runs the real kubectl with its own home and cache directories.
 */
record Kubectl(Path binary, Path kubeconfig, Path home) {
    private static final int DEADLINE_SECONDS = 60;

    /**
 * The exit code, standard output and standard error of one invocation.
 */
    record Run(int exit, String out, String err) {}

    /**
 * Writes the manifest to a file and runs {@code kubectl apply -f} on it.
 */
    Run apply(String name, String text) throws IOException, InterruptedException {
        Path file = home.resolve(name);
        Files.writeString(file, text);
        return run("apply", "-f", file.toString());
    }

    Run run(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(binary.toString(), "--cache-dir"));
        command.add(home.resolve("cache").toString());
        command.addAll(List.of(arguments));
        Path out = Files.createTempFile(home, "out", "");
        Path err = Files.createTempFile(home, "err", "");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .directory(home.toFile());
        builder.environment().put("KUBECONFIG", kubeconfig.toString());
        builder.environment().put("HOME", home.toString());
        Process process = builder.start();
        try {
            if (!process.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError(command + " timed out after " + DEADLINE_SECONDS + " s");
            }
            return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }
}
