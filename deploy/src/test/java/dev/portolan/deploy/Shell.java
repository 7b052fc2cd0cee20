package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A runner of bash scripts, with a directory as their home and no variables but the given ones. */
record Shell(Path directory, Map<String, String> environment, Duration timeout) {
    Shell(Path directory, Map<String, String> environment) {
        this(directory, environment, Duration.ofMinutes(3));
    }

    /** Returns the output and errors of a script, which must succeed. */
    String run(String script, Object... arguments) throws IOException, InterruptedException {
        Path log = Files.createTempFile(directory, ".shell", ".log");
        Process process = start(log, script, arguments);
        try {
            boolean ended = process.waitFor(timeout);
            assertThat(ended && process.exitValue() == 0)
                    .as("%s succeeds:%n%s", script, Files.readString(log))
                    .isTrue();
            return Files.readString(log);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    Process start(Path log, String script, Object... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                ExternalPrograms.require("bash").toString(),
                                "-euo",
                                "pipefail",
                                "-c",
                                script,
                                "bash"));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        var builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        builder.environment().put("HOME", directory.toString());
        return builder.start();
    }
}
