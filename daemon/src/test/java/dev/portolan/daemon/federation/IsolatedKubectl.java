package dev.portolan.daemon.federation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A test fixture that runs the real kubectl with its own home and cache directories. */
record IsolatedKubectl(Path binary, Path kubeconfig, Path home) {
    private static final int TIMEOUT_SECONDS = 60;

    /** The exit code, standard output and standard error of one invocation. */
    record Result(int exitCode, String out, String err) {}

    /** Writes the manifest to a file and runs {@code kubectl apply -f} on it. */
    Result apply(String fileName, String manifest) throws IOException, InterruptedException {
        Path file = home.resolve(fileName);
        Files.writeString(file, manifest);
        return run("apply", "-f", file.toString());
    }

    Result run(String... arguments) throws IOException, InterruptedException {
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
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError(command + " timed out after " + TIMEOUT_SECONDS + " s");
            }
            return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }
}
