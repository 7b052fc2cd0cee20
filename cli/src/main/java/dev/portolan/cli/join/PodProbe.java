package dev.portolan.cli.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;

import dev.portolan.model.resource.Document;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ExecWatch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The outcome of one name lookup and one TCP connection from inside a pod. It sends no data. */
record PodProbe(Set<String> observations) {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Uses what the image has of getent, nslookup, bash and BusyBox. */
    private static final String SCRIPT =
            """
            exec 2>&1
            has() { command -v "$1" >/dev/null; }
            if has getent; then
                getent hosts "$1" >/dev/null && echo resolved || { echo unresolved; exit; }
            elif has nslookup; then
                nslookup "$1" 2>&1 | grep -q '^Name:' && echo resolved || { echo unresolved; exit; }
            fi
            hold='start=$(date +%s); echo connected >&2; read -r -t '$3' -n 1 byte && exit; open=$(($(date +%s) - start))
                [ $open -ge '$3' ] || { [ $open -le 4 ] && echo closed || echo closed-late; } >&2'
            if has timeout && has bash; then
                echo tried; timeout $(($3 + 7)) bash -c 'exec <"/dev/tcp/$0/$1" || exit;'"$hold" "$1" "$2"
            elif has busybox; then
                echo tried; busybox nc -w 7 "$1" "$2" -e busybox sh -c "$hold"
            fi
            """;

    /**
     * Runs the probe in the pod's first container.
     *
     * @param hold the time for which to watch whether the other side closes the connection
     * @throws IOException if the member refuses to run it
     */
    static PodProbe run(ClusterClient cluster, Document pod, String host, int port, Duration hold)
            throws IOException, InterruptedException {
        var output = new ByteArrayOutputStream();
        try (ExecWatch exec =
                cluster.connection()
                        .client()
                        .pods()
                        .inNamespace(pod.namespace().name())
                        .withName(pod.name())
                        .inContainer(pod.at("spec", "containers").at("/0/name").asText())
                        .writingOutput(output)
                        .withReadyWaitTimeout(0)
                        .exec(
                                "sh",
                                "-c",
                                SCRIPT,
                                "probe",
                                host + ".",
                                Integer.toString(port),
                                Long.toString(hold.toSeconds()))) {
            var _ = exec.exitCode().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (KubernetesClientException | ExecutionException | TimeoutException e) {
            throw new IOException(Throwables.getRootCause(e).toString(), e);
        }
        return new PodProbe(Set.copyOf(output.toString(UTF_8).lines().toList()));
    }

    /** Returns true if the name has resolved; empty if the pod lacks the programs to try. */
    Optional<Boolean> resolved() {
        return outcome("resolved", "unresolved");
    }

    /** Returns true if the connection was accepted; empty if it was not tried. */
    Optional<Boolean> connected() {
        return outcome("connected", "tried");
    }

    /**
     * Returns true if the other side has closed the connection within five seconds, without sending
     * a byte.
     */
    boolean wasClosed() {
        return observations.contains("closed");
    }

    /** Returns true if it has done so later. */
    boolean wasClosedLate() {
        return observations.contains("closed-late");
    }

    private Optional<Boolean> outcome(String success, String attempt) {
        return Optional.of(observations.contains(success))
                .filter(succeeded -> succeeded || observations.contains(attempt));
    }
}
