package dev.portolan.chaos.e2e;

import dev.portolan.model.resource.Document;

import java.util.List;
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
}
