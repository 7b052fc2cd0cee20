package dev.portolan.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;

import org.jspecify.annotations.Nullable;

import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs a client-go credential plugin (KEP-541), and keeps its credential until it expires or is
 * refused. As in kubectl there is no timeout, since a plugin may wait for a person to log in.
 * Thread-safe.
 */
final class ExecPlugin {
    private static final List<String> VERSIONS =
            List.of("client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1");
    private static final int MAX_OUTPUT_BYTES = 1 << 20;

    private final KubeconfigEntry user;
    private final KubeconfigEntry cluster;
    private final JsonNode exec;

    // guarded by this
    private UserCredentials.@Nullable Credential cached;
    private volatile Instant expiry = Instant.MIN;

    ExecPlugin(KubeconfigEntry user, KubeconfigEntry cluster) {
        this.user = user;
        this.cluster = cluster;
        this.exec = user.fields().path("exec");
    }

    synchronized UserCredentials.Credential credential() {
        if (cached == null || Instant.now().isAfter(expiry)) {
            cached = parse(run());
        }
        return cached;
    }

    /** Makes the next call run the plugin again. Never blocks. */
    void invalidate() {
        expiry = Instant.MIN;
    }

    private byte[] run() {
        try {
            Process process = prepare().start();
            try (InputStream out = process.getInputStream()) {
                process.getOutputStream().close();
                byte[] output = out.readNBytes(MAX_OUTPUT_BYTES);
                if (output.length == MAX_OUTPUT_BYTES) {
                    throw problem("printed 1 MiB or more");
                }
                if (process.waitFor() != 0) {
                    throw problem("exited with code " + process.exitValue());
                }
                return output;
            } finally {
                process.destroy();
            }
        } catch (IOException e) {
            throw problem(("cannot run: " + e.getMessage() + "\n" + text("installHint")).strip());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw problem("was interrupted");
        }
    }

    private ProcessBuilder prepare() {
        if (!VERSIONS.contains(text("apiVersion"))) {
            throw problem("needs an apiVersion among " + VERSIONS);
        }
        boolean interactive =
                !text("interactiveMode").equals("Never")
                        && Stream.ofNullable(System.console()).anyMatch(Console::isTerminal);
        if (!interactive && text("interactiveMode").equals("Always")) {
            throw problem("needs a terminal");
        }
        String program = text("command");
        var builder =
                new ProcessBuilder(
                                program.contains(File.separator)
                                        ? user.resolve(program).toString()
                                        : program)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .redirectInput(
                                interactive
                                        ? ProcessBuilder.Redirect.INHERIT
                                        : ProcessBuilder.Redirect.PIPE);
        exec.path("args").forEach(argument -> builder.command().add(argument.asText()));
        exec.path("env")
                .forEach(variable ->
                        builder.environment()
                                .put(
                                        variable.path("name").asText(),
                                        variable.path("value").asText("")));
        builder.environment().put("KUBERNETES_EXEC_INFO", request(interactive));
        return builder;
    }

    private String request(boolean interactive) {
        ObjectNode request =
                Json.mapper()
                        .createObjectNode()
                        .put("kind", "ExecCredential")
                        .put("apiVersion", text("apiVersion"));
        ObjectNode spec = request.putObject("spec").put("interactive", interactive);
        if (exec.path("provideClusterInfo").asBoolean()) {
            ObjectNode info = cluster.fields().deepCopy();
            spec.set(
                    "cluster",
                    info.retain(
                            "server",
                            "tls-server-name",
                            "insecure-skip-tls-verify",
                            "proxy-url",
                            "disable-compression"));
            cluster.dataOrFile("certificate-authority")
                    .ifPresent(
                            pem -> info.put("certificate-authority-data", Base64Text.encode(pem)));
            for (JsonNode extension : cluster.fields().path("extensions")) {
                if (extension.path("name").asText().equals("client.authentication.k8s.io/exec")) {
                    info.set("config", extension.path("extension"));
                }
            }
        }
        return request.toString();
    }

    private UserCredentials.Credential parse(byte[] output) {
        try {
            Document reply = Document.parse(output);
            Optional<String> token =
                    reply.optionalText("status", "token").filter(text -> !text.isEmpty());
            Optional<IssuedCertificate> certificate =
                    reply.optionalText("status", "clientCertificateData")
                            .filter(pem -> !pem.isEmpty())
                            .map(pem ->
                                    new IssuedCertificate(
                                            pem, reply.text("status", "clientKeyData")));
            if (!reply.apiVersion().equals(text("apiVersion"))
                    || (token.isEmpty() && certificate.isEmpty())) {
                throw problem(
                        "must print an ExecCredential of "
                                + text("apiVersion")
                                + " with a token or a certificate");
            }
            expiry =
                    reply.optionalText("status", "expirationTimestamp")
                            .map(Instant::parse)
                            .orElse(Instant.MAX);
            return new UserCredentials.Credential(token, certificate);
        } catch (DocumentException | DateTimeParseException e) { // the message may quote a token
            throw problem("printed no valid ExecCredential in JSON");
        }
    }

    private String text(String field) {
        return exec.path(field).asText("");
    }

    private ClientException problem(String predicate) {
        return user.problem("has the exec plugin " + text("command") + ", which " + predicate);
    }
}
