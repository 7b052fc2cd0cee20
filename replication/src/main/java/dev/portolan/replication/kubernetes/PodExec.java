package dev.portolan.replication.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.UrlEscapers;

import dev.portolan.model.resource.Document;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.PodCommand;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import io.fabric8.kubernetes.client.utils.URLUtils;

import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs one command in a pod, over Kubernetes' protocol {@code v4.channel.k8s.io}: the first byte of
 * each WebSocket message names its stream. fabric8's own {@code exec} needs the typed model, which
 * the agent does not load, and waits for the pod to be ready.
 */
final class PodExec implements WebSocket.Listener {
    private static final byte STANDARD_ERROR = 2;
    private static final byte STATUS = 3;
    private static final int NORMAL_CLOSURE = 1000;
    private static final int MAX_ERROR_CHARS = 200;

    private final CompletableFuture<Optional<String>> outcome = new CompletableFuture<>();

    /** The start of the command's standard error. Only the connection's thread uses it. */
    private final StringBuilder errors = new StringBuilder();

    private PodExec() {}

    /**
     * Returns the reason why the command failed or timed out. A command that timed out keeps
     * running.
     *
     * @throws ReplicationException if the API server or the kubelet was not reached
     */
    static Optional<String> run(KubernetesClient client, String podPath, PodCommand command) {
        var exec = new PodExec();
        CompletableFuture<WebSocket> connection =
                client.getHttpClient()
                        .newWebSocketBuilder()
                        .uri(
                                URI.create(
                                        URLUtils.join(
                                                        client.getMasterUrl().toString(),
                                                        podPath,
                                                        "exec")
                                                + query(command)))
                        .connectTimeout(
                                client.getConfiguration().getConnectionTimeout(),
                                TimeUnit.MILLISECONDS)
                        .subprotocol("v4.channel.k8s.io")
                        .buildAsync(exec);
        long timeoutSeconds = command.timeout().toSeconds();
        try {
            return connection.thenCompose(_ -> exec.outcome).get(timeoutSeconds, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            if (!connection.isDone()) {
                throw new ReplicationException(
                        "cannot run a command in " + podPath + ": no response", e);
            }
            return Optional.of("the command did not end within " + timeoutSeconds + " s");
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof WebSocketHandshakeException refusal)) {
                throw new ReplicationException("cannot run a command in " + podPath, e);
            }
            int code = refusal.getResponse().code();
            if (code == HttpURLConnection.HTTP_BAD_REQUEST) {
                return Optional.of("the API server refused the command; check hooks.container");
            }
            throw new ReplicationException(
                    "cannot run a command in %s (HTTP %d); is its container running?"
                            .formatted(podPath, code),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ReplicationException("interrupted while running a command in " + podPath, e);
        } finally {
            var _ = connection.thenAccept(socket -> socket.sendClose(NORMAL_CLOSURE, ""));
        }
    }

    private static String query(PodCommand command) {
        var query =
                new StringBuilder("?stderr=true&container=").append(escape(command.container()));
        command.arguments().forEach(argument -> query.append("&command=").append(escape(argument)));
        return query.toString();
    }

    private static String escape(String text) {
        return UrlEscapers.urlFormParameterEscaper().escape(text);
    }

    @Override
    public void onMessage(WebSocket socket, ByteBuffer message) {
        byte stream = message.hasRemaining() ? message.get() : 0;
        if (stream == STANDARD_ERROR && errors.length() < MAX_ERROR_CHARS) {
            errors.append(UTF_8.decode(message));
            errors.setLength(Math.min(errors.length(), MAX_ERROR_CHARS));
        } else if (stream == STATUS && message.hasRemaining()) {
            outcome.complete(failureIn(Document.parse(UTF_8.decode(message).toString())));
        }
        socket.request();
    }

    private Optional<String> failureIn(Document status) {
        if (status.text("status").equals("Success")) {
            return Optional.empty();
        }
        String output = errors.toString().replaceAll("\\p{Cntrl}+", " ").strip();
        return Optional.of(status.text("message") + (output.isEmpty() ? "" : ": " + output));
    }

    @Override
    public void onClose(WebSocket socket, int code, String reason) {
        onError(socket, new ReplicationException("the connection ended before the command"));
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        outcome.completeExceptionally(error);
    }
}
