package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The real kubectl, pointed at one cluster. Every method but {@link #attempt} throws an {@link
 * AssertionError} if kubectl fails, so Awaitility's {@code untilAsserted} retries it.
 *
 * @param prefix the command line before the caller's arguments
 */
record LabKubectl(List<String> prefix) {
    /** Returns a kubectl whose commands default to a namespace. */
    LabKubectl in(String namespace) {
        return new LabKubectl(commandWith("--namespace", namespace));
    }

    /** Returns a kubectl that impersonates a user. */
    LabKubectl as(String user) {
        return new LabKubectl(commandWith("--as", user));
    }

    /** Returns the stripped standard output. */
    String run(String... arguments) {
        return attempt(arguments).success();
    }

    CommandResult attempt(String... arguments) {
        return CommandResult.run(commandWith(arguments), "");
    }

    CommandResult attemptWithInput(String input, String... arguments) {
        return CommandResult.run(commandWith(arguments), input);
    }

    void apply(String manifests) {
        attemptWithInput(manifests, "apply", "-f", "-").success();
    }

    /** Returns an object ({@code deployment/web}) or a list ({@code pods}). */
    Document get(String resource) {
        return Document.parse(run("get", resource, "-o", "json"));
    }

    /** Returns fields of an object by a JSONPath template, such as {@code {.spec.replicas}}. */
    String field(String resource, String template) {
        return run("get", resource, "-o", "jsonpath=" + template);
    }

    /** Runs a shell script in a pod ({@code pod/x} or {@code deployment/x}). */
    String exec(String pod, String script) {
        return run("exec", pod, "--", "sh", "-c", script);
    }

    private List<String> commandWith(String... arguments) {
        return Stream.concat(prefix.stream(), Stream.of(arguments)).toList();
    }

    /** Returns 34 for Kubernetes 1.34. */
    int minorVersion() {
        return Integer.parseInt(
                Document.parse(run("get", "--raw", "/version")).text("minor").replace("+", ""));
    }

    /** Starts kubectl, waits for a text in its output, runs the checks, and ends it. */
    void whileRunning(
            Path directory, List<String> arguments, String expected, Consumer<String> checks)
            throws IOException, InterruptedException {
        Path output = directory.resolve(arguments.getFirst());
        Process process =
                new ProcessBuilder(Stream.concat(prefix.stream(), arguments.stream()).toList())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            await().atMost(Duration.ofSeconds(30))
                    .untilAsserted(() -> assertThat(Files.readString(output)).contains(expected));
            checks.accept(Files.readString(output));
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            process.waitFor();
        }
    }
}
