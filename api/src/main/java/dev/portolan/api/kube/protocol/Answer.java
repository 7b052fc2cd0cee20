package dev.portolan.api.kube.protocol;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * A response of the Kubernetes API, independent of the transport: a buffered body, a chunked list or a watch stream.
 */
public sealed interface Answer {
    /**
 * A response whose entire body is in memory.
 */
    @SuppressWarnings("ArrayRecordComponent") // Never compared; the array avoids a copy.
    record Whole(int code, List<Header> headers, byte[] body) implements Answer {
        public Whole {
            headers = List.copyOf(headers);
        }

        public Whole with(Header header) {
            List<Header> more = new ArrayList<>(headers);
            more.add(header);
            return new Whole(code, more, body);
        }

        /**
 * Returns a copy with {@code Warning: 299} headers, which kubectl prints. Their number and length are limited.
 */
        public Whole withWarnings(List<String> warnings) {
            Whole answer = this;
            for (String warning : warnings.stream().limit(Header.MAX_WARNINGS).toList()) {
                answer = answer.with(Header.warning(warning));
            }
            return answer;
        }
    }

    /**
 * A 200 response that is too large to buffer. Each chunk is encoded on demand.
 */
    record Chunked(List<Header> headers, Iterator<byte[]> parts) implements Answer {
        public Chunked {
            headers = List.copyOf(headers);
        }
    }

    /**
 * A stream of watch events that lasts until either side closes it.
 */
    record Stream(String contentType, EventSource source) implements Answer {}

    /**
 * An HTTP response header.
 */
    record Header(String name, String value) {
        private static final int MAX_WARNINGS = 32;
        private static final int MAX_WARNING_LENGTH = 1024;

        static Header warning(String text) {
            String line =
                    Failure.abbreviate(text, MAX_WARNING_LENGTH)
                            .replaceAll("\\s+", " ")
                            .replaceAll("[^ -~]", "?")
                            .replace("\\", "\\\\")
                            .replace("\"", "\\\"");
            return new Header("Warning", "299 - \"" + line + "\"");
        }
    }

    String JSON = "application/json";

    static Whole json(int code, JsonNode body) {
        return bytes(code, JSON, Rendering.bytes(body));
    }

    static Whole json(int code, Document body) {
        return json(code, body.node());
    }

    /**
 * Returns a 200 response from one or more chunks of JSON. A single chunk is sent as a buffered response.
 */
    static Answer json(Iterator<byte[]> parts, boolean isSinglePart, List<String> warnings) {
        Whole whole =
                bytes(200, JSON, isSinglePart ? parts.next() : new byte[0]).withWarnings(warnings);
        return isSinglePart ? whole : new Chunked(whole.headers(), parts);
    }

    static Whole text(int code, String body) {
        return bytes(code, "text/plain; charset=utf-8", body.getBytes(StandardCharsets.UTF_8));
    }

    static Whole bytes(int code, String contentType, byte[] body) {
        return new Whole(code, List.of(new Header("Content-Type", contentType)), body);
    }
}
