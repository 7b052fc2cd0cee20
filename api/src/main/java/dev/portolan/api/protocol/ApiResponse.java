package dev.portolan.api.protocol;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.view.MemberStream;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A response of the Kubernetes API, independent of the transport: a buffered body, a chunked list
 * or a watch stream.
 */
public sealed interface ApiResponse {
    /** A response whose entire body is in memory. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared; the array avoids a copy.
    record Buffered(int code, List<Header> headers, byte[] body) implements ApiResponse {
        public Buffered {
            headers = List.copyOf(headers);
        }

        public Buffered withHeader(Header header) {
            List<Header> extended = new ArrayList<>(headers);
            extended.add(header);
            return new Buffered(code, extended, body);
        }

        /**
         * Returns a copy with {@code Warning: 299} headers, which kubectl prints. Their number and
         * length are limited.
         */
        public Buffered withWarnings(List<String> warnings) {
            Buffered response = this;
            for (String warning : warnings.stream().limit(Header.MAX_WARNINGS).toList()) {
                response = response.withHeader(Header.warning(warning));
            }
            return response;
        }
    }

    /** A 200 response that is too large to buffer. Each chunk is encoded on demand. */
    record Chunked(List<Header> headers, Iterator<byte[]> chunks) implements ApiResponse {
        public Chunked {
            headers = List.copyOf(headers);
        }

        public Chunked withWarnings(List<String> warnings) {
            return new Chunked(
                    new Buffered(200, headers, new byte[0]).withWarnings(warnings).headers(),
                    chunks);
        }
    }

    /** A stream of watch events that lasts until either side closes it. */
    record Stream(List<Header> headers, WatchEventSource source) implements ApiResponse {
        public Stream(WatchEventSource source, List<String> warnings) {
            this(bytes(200, JSON, new byte[0]).withWarnings(warnings).headers(), source);
        }
    }

    /**
     * A stream of a member's pod, which is opened once flow control has admitted it.
     *
     * @param isMemberLost ends a stream whose connection may have died unnoticed
     * @param headers sent unless the client upgrades the protocol
     */
    record Proxied(Opener opener, BooleanSupplier isMemberLost, List<Header> headers)
            implements ApiResponse {
        public Proxied {
            headers = List.copyOf(headers);
        }

        public Proxied withWarnings(List<String> warnings) {
            return new Proxied(
                    opener,
                    isMemberLost,
                    new Buffered(200, headers, new byte[0]).withWarnings(warnings).headers());
        }

        /** The deferred request to the member. */
        @FunctionalInterface
        public interface Opener {
            /**
             * Opens the stream.
             *
             * @param upgradeHeaders the client's handshake; empty if it asks for no protocol
             *     upgrade
             * @throws ApiException if the stream cannot be opened
             */
            MemberStream open(Map<String, List<String>> upgradeHeaders) throws InterruptedException;
        }
    }

    /** An HTTP response header. */
    record Header(String name, String value) {
        private static final int MAX_WARNINGS = 32;
        private static final int MAX_WARNING_LENGTH = 1024;

        static Header warning(String text) {
            String line =
                    MessageText.abbreviateMiddle(text, MAX_WARNING_LENGTH)
                            .replaceAll("[\\t\\r\\n]+", " ")
                            .replaceAll("[^ -~]", "?")
                            .replace("\\", "\\\\")
                            .replace("\"", "\\\"");
            return new Header("Warning", "299 - \"" + line + "\"");
        }
    }

    String JSON = "application/json";

    static Buffered json(int code, JsonNode body) {
        return bytes(code, JSON, ResponseJson.toBytes(body));
    }

    static Buffered json(int code, Document body) {
        return json(code, body.node());
    }

    /**
     * Returns a 200 response from one or more chunks of JSON. A single chunk is sent as a buffered
     * response.
     */
    static ApiResponse json(Iterator<byte[]> chunks, boolean isSingleChunk, List<String> warnings) {
        Buffered buffered =
                bytes(200, JSON, isSingleChunk ? chunks.next() : new byte[0])
                        .withWarnings(warnings);
        return isSingleChunk ? buffered : new Chunked(buffered.headers(), chunks);
    }

    static Buffered text(int code, String body) {
        return bytes(code, "text/plain; charset=utf-8", body.getBytes(StandardCharsets.UTF_8));
    }

    static Buffered bytes(int code, String contentType, byte[] body) {
        return new Buffered(code, List.of(new Header("Content-Type", contentType)), body);
    }
}
