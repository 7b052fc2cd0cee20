package dev.portolan.members.connect;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.HexFormat;
import java.util.List;

/**
 * An HTTP interceptor that replaces the non-ASCII characters of a watch with JSON escapes. fabric8
 * 8.0 decodes each chunk by itself and appends a NUL for each continuation byte, so such a
 * character would corrupt an event and end the watch.
 */
final class AsciiWatchInterceptor implements Interceptor {
    @Override
    public AsyncBody.Consumer<List<ByteBuffer>> consumer(
            AsyncBody.Consumer<List<ByteBuffer>> next, HttpRequest request) {
        return ("&" + request.uri().getRawQuery()).contains("&watch=true")
                ? new Escaper(next)
                : next;
    }

    /** The chunks of one response arrive sequentially. */
    private static final class Escaper implements AsyncBody.Consumer<List<ByteBuffer>> {
        private final AsyncBody.Consumer<List<ByteBuffer>> next;
        private final CharsetDecoder decoder =
                UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

        /** The first bytes of a character that ends in the next chunk. */
        private ByteBuffer unfinished = ByteBuffer.allocate(0);

        Escaper(AsyncBody.Consumer<List<ByteBuffer>> next) {
            this.next = next;
        }

        @Override
        public void consume(List<ByteBuffer> chunks, AsyncBody body) throws Exception {
            next.consume(chunks.stream().map(this::escape).toList(), body);
        }

        private ByteBuffer escape(ByteBuffer chunk) {
            if (!unfinished.hasRemaining() && isAscii(chunk)) {
                return chunk;
            }
            unfinished =
                    ByteBuffer.allocate(unfinished.remaining() + chunk.remaining())
                            .put(unfinished)
                            .put(chunk)
                            .flip();
            var text = CharBuffer.allocate(unfinished.remaining());
            decoder.decode(unfinished, text, /* endOfInput= */ false);
            var escaped = new StringBuilder();
            for (text.flip(); text.hasRemaining(); ) {
                char character = text.get();
                if (character < 0x80) {
                    escaped.append(character);
                } else {
                    escaped.append("\\u").append(HexFormat.of().toHexDigits(character));
                }
            }
            return ByteBuffer.wrap(escaped.toString().getBytes(US_ASCII));
        }

        private static boolean isAscii(ByteBuffer chunk) {
            for (int i = chunk.position(); i < chunk.limit(); i++) {
                if (chunk.get(i) < 0) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public <U> U unwrap(Class<U> target) {
            return next.unwrap(target);
        }
    }
}
