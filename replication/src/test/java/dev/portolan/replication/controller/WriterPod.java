package dev.portolan.replication.controller;

import static dev.portolan.replication.fake.ReplicationTestbed.CLAIM;
import static dev.portolan.replication.fake.ReplicationTestbed.SHOP;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.fake.ReplicationTestbed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A stand-in for a pod that tries to append a line through the write gate every 10 ms. */
final class WriterPod implements AutoCloseable {
    private final ReplicationTestbed federation;
    private final String member;
    private final Path file;
    private final Set<Epoch> epochs = ConcurrentHashMap.newKeySet();
    private final List<Instant> writeTimes = new CopyOnWriteArrayList<>();
    private final Thread writer;
    private volatile Optional<String> lastDenial = Optional.empty();
    private volatile boolean paused;
    private int lineNumber;

    WriterPod(ReplicationTestbed federation, String member) {
        this.federation = federation;
        this.member = member;
        file = journalOf(federation, member);
        writer = Thread.ofVirtual().start(this::run);
    }

    private void run() {
        try {
            while (true) {
                Thread.sleep(10);
                if (!paused) {
                    write();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The test has ended.
        }
    }

    private void write() {
        WriteGate.Permit permit =
                federation.agent(member).gate().tryWrite(SHOP, CLAIM, epoch -> append(epoch));
        lastDenial =
                permit instanceof WriteGate.Denied(String reason)
                        ? Optional.of(reason)
                        : Optional.empty();
    }

    private void append(Epoch epoch) {
        try {
            String text = member + " epoch " + epoch + " line " + lineNumber++ + "\n";
            Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            epochs.add(epoch);
            writeTimes.add(federation.now());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Optional<String> lastDenial() {
        return lastDenial;
    }

    Set<Epoch> epochs() {
        return epochs;
    }

    byte[] content() throws IOException {
        return Files.readAllBytes(file);
    }

    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
    }

    @Override
    public void close() throws InterruptedException {
        writer.interrupt();
        writer.join();
    }

    /** Returns the time at which each line of the journal was written. */
    List<Instant> writeTimes() {
        return List.copyOf(writeTimes);
    }

    static Path journalOf(ReplicationTestbed federation, String member) {
        return federation.member(member).createClaimDirectory(CLAIM).resolve("journal");
    }
}
