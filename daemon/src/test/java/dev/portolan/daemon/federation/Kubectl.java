package dev.portolan.daemon.federation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The real kubectl, with a home and a cache of its own. */
record Kubectl(Path binary, Path kubeconfig, Path home) {
    private static final int DEADLINE_SECONDS = 60;

    /** What a run printed and how it ended. */
    record Run(int exit, String out, String err) {}

    /** As {@code kubectl apply -f}, of a file with this text. */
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
                throw new AssertionError(command + " still runs after " + DEADLINE_SECONDS + " s");
            }
            return new Run(process.exitValue(), Files.readString(out), Files.readString(err));
        } finally {
            process.destroyForcibly();
        }
    }
}
