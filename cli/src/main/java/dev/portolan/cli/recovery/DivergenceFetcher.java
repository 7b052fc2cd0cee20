package dev.portolan.cli.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.Futures;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.ProtectedApplication;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Downloads divergences from a member's volume agents with {@code kubectl exec}. It uses the
 * caller's own credentials, so the member authorizes and audits the access. An archive is only
 * stored, never unpacked, and no text from the member names a file or reaches the terminal
 * unescaped.
 */
public final class DivergenceFetcher {
    private static final int MAX_ERROR_BYTES = 2048;
    private static final Pattern POD_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");

    /** The main class in the agent's image that writes a tar archive, and then its SHA-256. */
    static final String ARCHIVER = "dev.portolan.replication.generation.DivergenceArchive";

    private static final int DIGEST_BYTES = 32;
    private static final int BUFFER_BYTES = 1 << 16;

    @FunctionalInterface
    private interface OutputReader<T> {
        T read(InputStream output) throws IOException;
    }

    private final List<String> kubectl;
    private final Path directory;

    /**
     * @param kubectl the command line that runs kubectl against the member
     * @param directory the existing directory that receives the archives
     */
    public DivergenceFetcher(List<String> kubectl, Path directory) {
        this.kubectl = List.copyOf(kubectl);
        this.directory = directory;
    }

    /**
     * Returns the name of the agent's pod that holds the divergence, or empty if the kubeconfig is
     * for another member.
     */
    public Optional<String> findAgent(Divergence.Located kept)
            throws IOException, InterruptedException {
        byte[] listing =
                run(
                        List.of(
                                "get",
                                "pods",
                                "--selector=app.kubernetes.io/name=portolan-volumes",
                                "--output=json"),
                        InputStream::readAllBytes);
        List<JsonNode> agents =
                Document.parse(listing).items("items").stream()
                        .filter(pod ->
                                ObjectFields.strings(pod.at("/spec/containers/0/args"))
                                        .contains("--member=" + kept.member()))
                        .toList();
        if (agents.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                agents.stream()
                        .filter(pod ->
                                pod.at("/spec/nodeName").asText().equals(kept.node())
                                        && pod.at("/status/phase").asText().equals("Running"))
                        .map(pod -> pod.at("/metadata/name").asText())
                        .filter(POD_NAME.asMatchPredicate())
                        .findFirst()
                        .orElseThrow(() ->
                                new ClientException(
                                        "no volume agent is running on node "
                                                + MessageText.printable(kept.node())
                                                + " of "
                                                + kept.member())));
    }

    /**
     * Stores a divergence as a new tar file that only the caller can read, and returns that file. A
     * failure, or a signal that ends the process, leaves no file.
     *
     * @param progress receives the number of bytes so far
     */
    public Path fetch(
            String pod,
            ProtectedApplication application,
            Divergence.Located kept,
            LongConsumer progress)
            throws IOException, InterruptedException {
        String group = application.namespace() + "_" + application.name() + "_" + kept.group();
        if (!group.matches("[a-z0-9][a-z0-9._-]*")) {
            throw new ClientException(
                    MessageText.printable(group) + " is not the name of a volume group");
        }
        Path target = directory.resolve(group + "-e" + kept.epoch() + ".tar");
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new ClientException(
                    target + " exists already; move it, or choose another --output-dir");
        }
        // The program shares the agent's memory limit, so it gets a small heap.
        List<String> arguments =
                List.of(
                        "exec",
                        pod,
                        "--container=agent",
                        "--",
                        "/opt/java/bin/java",
                        "-Xms8m",
                        "-Xmx128m",
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:disable",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        "/opt/portolan/portolan.jar",
                        ARCHIVER,
                        "/var/lib/portolan-volumes/"
                                + group
                                + "/divergence-e"
                                + kept.epoch()
                                + "/content");
        Path partial = Files.createTempFile(directory, "portolan-fetch-", ".partial");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> discardAtExit(partial)));
        try (var out = new FileOutputStream(partial.toFile())) {
            if (!run(arguments, in -> receive(in, out, progress))) {
                throw new ClientException(
                        "the archive from " + kept.member() + " arrived incomplete; try again");
            }
            out.getFD().sync();
            return Files.move(partial, target);
        } catch (IOException e) {
            throw new ClientException("cannot store " + target + ": " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private static void discardAtExit(Path partial) {
        if (partial.toFile().delete()) {
            System.err.println("interrupted; the incomplete archive is deleted");
        }
    }

    /** Runs kubectl, and returns what the reader makes of its output. */
    private <T> T run(List<String> arguments, OutputReader<T> reader)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(kubectl);
        command.add("--namespace=" + Namespace.SYSTEM);
        command.addAll(arguments);
        Process process =
                start(new ProcessBuilder(command).redirectInput(ProcessBuilder.Redirect.INHERIT));
        var errors = new FutureTask<>(() -> readErrors(process));
        Thread.ofPlatform().daemon().name("kubectl-errors").start(errors);
        try (InputStream output = process.getInputStream()) {
            T result = reader.read(output);
            if (process.waitFor() != 0) {
                throw new ClientException(
                        "kubectl "
                                + arguments.getFirst()
                                + " failed: "
                                + Futures.getUnchecked(errors));
            }
            return result;
        } finally {
            process.destroy();
        }
    }

    private static String readErrors(Process process) throws IOException {
        try (InputStream errors = process.getErrorStream()) {
            var message =
                    new String(errors.readNBytes(MAX_ERROR_BYTES), StandardCharsets.ISO_8859_1);
            errors.transferTo(OutputStream.nullOutputStream());
            return message.lines()
                    .filter(line -> !line.startsWith("NOTE: Picked up"))
                    .map(line -> MessageText.printable(line.replace('"', '\'')))
                    .collect(Collectors.joining("; "));
        }
    }

    private static Process start(ProcessBuilder builder) {
        try {
            return builder.start();
        } catch (IOException e) {
            throw new ClientException("this command needs kubectl on the PATH", e);
        }
    }

    /**
     * Copies the archiver's output without the digest, and returns false if it is incomplete.
     *
     * @param progress receives the number of bytes so far
     */
    private static boolean receive(InputStream in, OutputStream out, LongConsumer progress)
            throws IOException {
        Hasher digest = Hashing.sha256().newHasher();
        // The buffer starts with the newest bytes, which are the digest if nothing follows.
        byte[] buffer = Arrays.copyOf(in.readNBytes(DIGEST_BYTES), DIGEST_BYTES + BUFFER_BYTES);
        long total = 0;
        int count;
        while ((count = in.read(buffer, DIGEST_BYTES, BUFFER_BYTES)) >= 0) {
            digest.putBytes(buffer, 0, count);
            out.write(buffer, 0, count);
            System.arraycopy(buffer, count, buffer, 0, DIGEST_BYTES);
            total += count;
            progress.accept(total);
        }
        return Arrays.equals(digest.hash().asBytes(), Arrays.copyOf(buffer, DIGEST_BYTES));
    }
}
