package dev.portolan.members.view;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.connect.JsonCost;
import dev.portolan.members.connect.StreamedResponse;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A member's JSON response, parsed one object at a time, so that a list or a watch of any length
 * needs the memory of one object. Reads throw {@link MemberException} if the response is broken,
 * stalls or has an oversized object.
 */
public final class JsonResponse implements AutoCloseable {
    /** Twice the size that etcd accepts by default. */
    private static final int MAX_OBJECT_BYTES = 3 << 20;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration DOCUMENT_TIMEOUT = Duration.ofSeconds(30);
    private static final ObjectReader READER =
            Json.mapper().reader().without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final ClusterName member;
    private final StreamedResponse response;
    private final Body body = new Body();

    /** The receiver of a list's items or a watch's events. */
    @FunctionalInterface
    interface ObjectConsumer {
        void accept(ObjectNode object) throws InterruptedException;
    }

    JsonResponse(ClusterName member, StreamedResponse response) {
        this.member = member;
        this.response = response;
    }

    public int status() {
        return response.status();
    }

    public boolean isSuccess() {
        return status() / 100 == 2;
    }

    public List<String> header(String name) {
        return response.header(name);
    }

    /** Limits the time for the whole body, as {@link #document()} does. */
    JsonResponse withDeadline() {
        body.endNanos = OptionalLong.of(System.nanoTime() + DOCUMENT_TIMEOUT.toNanos());
        return this;
    }

    /** Reads the body as one object. */
    public Document document() throws InterruptedException {
        return document(DOCUMENT_TIMEOUT);
    }

    /** The timeout covers the whole body, so that a trickle of bytes cannot hold a request. */
    Document document(Duration timeout) throws InterruptedException {
        body.endNanos = OptionalLong.of(System.nanoTime() + timeout.toNanos());
        try (JsonParser parser = READER.createParser(body)) {
            return Document.wrap(readObject(parser));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /**
     * Returns the message of an error's Status, or the status code if the body is something else.
     */
    public String errorMessage() throws InterruptedException {
        try {
            return document()
                    .optionalText("message")
                    .map(MessageText::abbreviate)
                    .orElse("HTTP " + status());
        } catch (MemberException notJson) {
            return "HTTP " + status();
        }
    }

    /**
     * Passes on the elements of an array field, and returns the body's other fields among {@code
     * kept}.
     */
    Document forEachItem(String arrayField, Set<String> kept, ObjectConsumer consumer)
            throws InterruptedException {
        ObjectNode rest = Json.mapper().createObjectNode();
        try (JsonParser parser = READER.createParser(body)) {
            parser.nextToken();
            for (String field = parser.nextFieldName();
                    field != null;
                    field = parser.nextFieldName()) {
                if (parser.nextToken() == JsonToken.START_ARRAY && field.equals(arrayField)) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        consumer.accept(readObject(parser));
                    }
                } else if (kept.contains(field)) {
                    rest.set(field, readObject(parser));
                } else {
                    parser.skipChildren();
                }
            }
        } catch (IOException e) {
            throw failure(e);
        }
        return Document.wrap(rest);
    }

    /** Passes on the events of a watch, which may be silent for {@code maxSilence}. */
    void forEachEvent(Duration maxSilence, ObjectConsumer consumer) throws InterruptedException {
        body.timeout = maxSilence;
        try (JsonParser parser = READER.createParser(body)) {
            while (parser.nextToken() != null) {
                consumer.accept(readObject(parser));
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private ObjectNode readObject(JsonParser parser) throws IOException {
        JsonNode node = READER.readTree(parser);
        body.objectBytes = 0;
        body.treeBytes = 0;
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw new IOException("expected a JSON object");
    }

    private MemberException failure(IOException e) throws InterruptedException {
        if (e.getCause() instanceof InterruptedException interrupted) {
            throw interrupted;
        }
        return new MemberException(
                member,
                MemberException.Reason.UNREACHABLE,
                "cannot read the response: "
                        + MessageText.abbreviate(String.valueOf(e.getMessage())),
                e);
    }

    @Override
    public void close() {
        response.close();
    }

    /** The body as a blocking stream that counts the bytes since the last complete object. */
    private final class Body extends InputStream {
        private final JsonCost cost = new JsonCost();
        private Duration timeout = READ_TIMEOUT;
        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private OptionalLong endNanos = OptionalLong.empty();
        private long objectBytes;
        private long treeBytes;

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(chunk.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, chunk.remaining());
            chunk.get(target, offset, count);
            return count;
        }

        private boolean fill() throws IOException {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            while (!chunk.hasRemaining()) {
                if (System.nanoTime() - deadlineNanos >= 0) {
                    throw new IOException("no data for " + timeout.toSeconds() + " s");
                }
                if (endNanos.isPresent() && System.nanoTime() - endNanos.getAsLong() >= 0) {
                    throw new IOException("the body arrives too slowly");
                }
                Optional<byte[]> next = nextChunk();
                if (next.isEmpty()) {
                    return false;
                }
                chunk = ByteBuffer.wrap(next.get());
                objectBytes += chunk.remaining();
                treeBytes += cost.of(next.get());
            }
            if (objectBytes > MAX_OBJECT_BYTES) {
                throw new IOException(
                        "an object is larger than " + (MAX_OBJECT_BYTES >> 20) + " MiB");
            }
            if (treeBytes > JsonCost.MAX_OBJECT_BYTES) {
                throw new IOException("an object needs too much memory");
            }
            return true;
        }

        private Optional<byte[]> nextChunk() throws IOException {
            try {
                return response.read(timeout);
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }
    }
}
