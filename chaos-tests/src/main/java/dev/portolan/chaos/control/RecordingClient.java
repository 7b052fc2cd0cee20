package dev.portolan.chaos.control;

import dev.portolan.chaos.history.AppendOnlyListModel;
import dev.portolan.chaos.history.ClientOperation;
import dev.portolan.chaos.history.RegisterModel;
import dev.portolan.chaos.history.RegisterModel.Action.CompareAndSet;
import dev.portolan.chaos.history.RegisterModel.Action.Read;
import dev.portolan.model.net.HostPort;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A client that sends one operation at a time to a random node and records the outcome in the
 * {@link ClientHistory}. A write without a definite response is recorded as ambiguous and never
 * retried. Every written value is unique. Not thread-safe.
 */
final class RecordingClient implements AutoCloseable {
    static final int REGISTERS = 5;
    static final int LISTS = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /**
     * A response with the start and end time of its call. The end is empty if there was no definite
     * response.
     */
    private record Response(List<String> words, long invokedNanos, OptionalLong returnedNanos) {
        boolean hasStatus(String status) {
            return words.getFirst().equals(status);
        }

        boolean isAmbiguous() {
            return hasStatus("lost") || words.equals(List.of("failed", "AMBIGUOUS"));
        }

        <A> ClientOperation<A> toOperation(String client, A action) {
            return new ClientOperation<>(client, action, invokedNanos, returnedNanos);
        }
    }

    private final String name;
    private final Function<RandomGenerator, HostPort> addressPicker;
    private final RandomGenerator random;
    private final ClientHistory history;
    private @Nullable LineProtocolClient connection;
    private int nextValueNumber;

    /**
     * Creates a client that connects on first use.
     *
     * @param addressPicker picks the node for each new connection
     */
    RecordingClient(
            String name,
            Function<RandomGenerator, HostPort> addressPicker,
            RandomGenerator random,
            ClientHistory history) {
        this.name = name;
        this.addressPicker = addressPicker;
        this.random = random;
        this.history = history;
    }

    void runRandomOperation() {
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> createUnique();
            case 3 -> putRegister(randomRegisterKey());
            case 4, 5 -> swapRegister(randomRegisterKey());
            case 6, 7 -> readRegister(randomRegisterKey());
            case 8 -> appendToList("list-" + random.nextInt(LISTS));
            default -> readList("list-" + random.nextInt(LISTS));
        }
    }

    /** Creates a register or list, and returns true if the key is now known to exist. */
    boolean create(String key) {
        String value = uniqueValue();
        Response response = write(key, value, "create " + key + " " + value);
        boolean created = response.hasStatus("written") || response.isAmbiguous();
        if (key.startsWith("list")) {
            if (created) {
                record(key, new AppendOnlyListModel.Action.Append(value), response);
            }
        } else if (created || response.hasStatus("exists")) {
            record(key, new CompareAndSet(Optional.empty(), value, created), response);
        }
        return response.hasStatus("written") || response.hasStatus("exists");
    }

    void readAll() {
        for (int i = 0; i < REGISTERS; i++) {
            readRegister("register-" + i);
        }
        for (int i = 0; i < LISTS; i++) {
            readList("list-" + i);
        }
    }

    @Override
    public void close() {
        disconnect();
    }

    private void createUnique() {
        String value = uniqueValue();
        var _ = write("unique-" + value, value, "create unique-" + value + " " + value);
    }

    private void putRegister(String key) {
        String value = uniqueValue();
        Response response = write(key, value, "put " + key + " " + value);
        if (response.hasStatus("written") || response.isAmbiguous()) {
            record(key, new RegisterModel.Action.Write(value), response);
        } else if (response.hasStatus("missing")) {
            record(key, new Read(Optional.empty()), response);
        }
    }

    private void swapRegister(String key) {
        Response current = call("read " + key);
        if (!current.hasStatus("found")) {
            return;
        }
        recordRegisterRead(key, current);
        String value = uniqueValue();
        Response response =
                write(key, value, "swap " + key + " " + value + " " + current.words().get(1));
        boolean swapped = response.hasStatus("written") || response.isAmbiguous();
        if (swapped || response.hasStatus("conflict")) {
            Optional<String> expected = Optional.of(current.words().get(2));
            record(key, new CompareAndSet(expected, value, swapped), response);
        }
    }

    private void readRegister(String key) {
        Response response = call("read " + key);
        if (response.hasStatus("found") || response.hasStatus("none")) {
            recordRegisterRead(key, response);
        }
    }

    private void appendToList(String key) {
        Response current = call("read " + key);
        if (!current.hasStatus("found")) {
            return;
        }
        recordListRead(key, current);
        String element = uniqueValue();
        String value = current.words().get(2) + "," + element;
        Response response =
                write(key, value, "swap " + key + " " + value + " " + current.words().get(1));
        if (response.hasStatus("written") || response.isAmbiguous()) {
            record(key, new AppendOnlyListModel.Action.Append(element), response);
        }
    }

    private void readList(String key) {
        Response response = call("read " + key);
        if (response.hasStatus("found") || response.hasStatus("none")) {
            recordListRead(key, response);
        }
    }

    private void recordRegisterRead(String key, Response response) {
        Optional<String> value =
                response.hasStatus("found")
                        ? Optional.of(response.words().get(2))
                        : Optional.empty();
        record(key, new Read(value), response);
    }

    private void recordListRead(String key, Response response) {
        List<String> elements =
                response.hasStatus("found")
                        ? Arrays.asList(response.words().get(2).split(","))
                        : List.of();
        record(key, new AppendOnlyListModel.Action.Read(elements), response);
    }

    private void record(String key, RegisterModel.Action action, Response response) {
        history.addRegisterOperation(key, response.toOperation(name, action));
    }

    private void record(String key, AppendOnlyListModel.Action action, Response response) {
        history.addListOperation(key, response.toOperation(name, action));
    }

    /** Sends a request that writes a value, and records its acknowledgement if there is one. */
    private Response write(String key, String value, String request) {
        Response response = call(request);
        if (response.hasStatus("written")) {
            history.addAcknowledged(
                    new ClientHistory.AcknowledgedWrite(
                            key,
                            value,
                            Long.parseLong(response.words().get(1)),
                            response.invokedNanos(),
                            response.returnedNanos().orElseThrow()));
        }
        return response;
    }

    private Response call(String request) {
        long invokedNanos = System.nanoTime();
        try {
            if (connection == null || random.nextInt(50) == 0) {
                disconnect();
                connection = new LineProtocolClient(addressPicker.apply(random), TIMEOUT);
            }
        } catch (IOException e) {
            return new Response(List.of("unreachable"), invokedNanos, OptionalLong.empty());
        }
        try {
            List<String> words = connection.call(request);
            boolean outcomeKnown = !words.equals(List.of("failed", "AMBIGUOUS"));
            return new Response(
                    words,
                    invokedNanos,
                    outcomeKnown ? OptionalLong.of(System.nanoTime()) : OptionalLong.empty());
        } catch (IOException e) {
            disconnect();
            return new Response(List.of("lost"), invokedNanos, OptionalLong.empty());
        }
    }

    private void disconnect() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } finally {
            connection = null;
        }
    }

    private String randomRegisterKey() {
        return "register-" + random.nextInt(REGISTERS);
    }

    private String uniqueValue() {
        return name + "." + nextValueNumber++;
    }
}
