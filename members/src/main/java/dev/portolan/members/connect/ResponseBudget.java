package dev.portolan.members.connect;

import io.fabric8.kubernetes.client.http.AsyncBody;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP interceptor that limits the total memory of one API server's in-flight responses, and
 * aborts the response that exceeds the limit. A watch is charged only for its current line. Each
 * continuation page adds a charge for its size until the list restarts, which stops endless paging.
 * A finished page is no longer charged, but is parsed at once on the connection's event loop, so
 * there is only one such page.
 *
 * <p>A list page may take a quarter of the budget. After a larger one, the page size of that
 * collection is reduced, so that one tenant's large objects cannot make it unlistable. Thread-safe.
 */
final class ResponseBudget implements Interceptor {
    /** A watch event above this fraction of the budget stays charged while it is parsed. */
    private static final int LARGE_EVENT_FRACTION = 64;

    private static final long MAX_PARSE_SECONDS = 30;

    /** The charge for each object that a continuation page may hold: 32 KiB for 500. */
    private static final int PAGING_BYTES_PER_OBJECT = 64;

    private static final int MIN_PAGING_BYTES = 1024;
    private static final int USUAL_PAGE_SIZE = 500;
    private static final int PAGE_FRACTION = 4;
    private static final Pattern PAGE_SIZE = Pattern.compile("(?<=[?&]limit=)\\d{1,9}");

    private final long maxBytes;
    private final AtomicLong usedBytes = new AtomicLong();
    private final Map<String, AtomicLong> pagingBytesByPath = new ConcurrentHashMap<>();
    private final Map<String, Integer> reducedPageSizes = new ConcurrentHashMap<>();

    ResponseBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        Integer reduced = reducedPageSizes.get(request.uri().getPath());
        if (reduced != null && reduced < pageSize(request.uri())) {
            builder.uri(
                    URI.create(
                            PAGE_SIZE
                                    .matcher(request.uri().toString())
                                    .replaceFirst(reduced.toString())));
        }
    }

    /** Returns 0 for a request without paging. */
    private static int pageSize(URI uri) {
        Matcher size = PAGE_SIZE.matcher(uri.toString());
        return size.find() ? Integer.parseInt(size.group()) : 0;
    }

    @Override
    public AsyncBody.Consumer<List<ByteBuffer>> consumer(
            AsyncBody.Consumer<List<ByteBuffer>> next, HttpRequest request) {
        String query = "&" + request.uri().getRawQuery();
        String path = request.uri().getPath();
        if (query.contains("&continue=")) {
            int size = pageSize(request.uri());
            long bytes =
                    Math.max(
                            MIN_PAGING_BYTES,
                            (long) PAGING_BYTES_PER_OBJECT
                                    * (size == 0
                                            ? USUAL_PAGE_SIZE
                                            : Math.min(size, USUAL_PAGE_SIZE)));
            pagingBytesByPath.computeIfAbsent(path, _ -> new AtomicLong()).addAndGet(bytes);
            usedBytes.addAndGet(bytes);
        } else {
            releasePages(path);
        }
        boolean isWatch = query.contains("&watch=true");
        return new MeteredConsumer(next, path, isWatch, isWatch ? 0 : pageSize(request.uri()));
    }

    private void releasePages(String path) {
        AtomicLong pages = pagingBytesByPath.remove(path);
        if (pages != null) {
            release(pages);
        }
    }

    private void release(AtomicLong heldBytes) {
        usedBytes.addAndGet(-heldBytes.getAndSet(0));
    }

    /** Charges the chunks of one response to the budget. The chunks arrive sequentially. */
    private final class MeteredConsumer implements AsyncBody.Consumer<List<ByteBuffer>> {
        private final AsyncBody.Consumer<List<ByteBuffer>> next;
        private final String path;
        private final boolean isWatch;
        private final int pageSize;
        private final AtomicLong heldBytes = new AtomicLong();
        private boolean started;
        private JsonCost json = new JsonCost();

        MeteredConsumer(
                AsyncBody.Consumer<List<ByteBuffer>> next,
                String path,
                boolean isWatch,
                int pageSize) {
            this.next = next;
            this.path = path;
            this.isWatch = isWatch;
            this.pageSize = pageSize;
        }

        @Override
        public void consume(List<ByteBuffer> chunks, AsyncBody body) throws Exception {
            if (body.done().isDone()) {
                return;
            }
            long cost = 0;
            long eventBytes = 0;
            for (ByteBuffer chunk : chunks) {
                for (int i = chunk.position(); i < chunk.limit(); i++) {
                    if (isWatch && chunk.get(i) == '\n') {
                        eventBytes += heldBytes.get() + cost;
                        release(heldBytes);
                        cost = 0;
                        json = new JsonCost();
                    } else {
                        cost += json.of(chunk.get(i));
                    }
                }
            }
            boolean pageTooLarge =
                    heldBytes.addAndGet(cost) > maxBytes / PAGE_FRACTION && pageSize > 1;
            if (pageTooLarge) {
                reducedPageSizes.put(path, Math.ceilDiv(pageSize, PAGE_FRACTION));
            }
            if (usedBytes.addAndGet(cost) > maxBytes || pageTooLarge) {
                release(heldBytes);
                releasePages(path);
                var exceeded =
                        new IOException(
                                "the API server's responses need more than %d MiB of memory; if the cluster is that large, raise the Java heap size"
                                        .formatted(maxBytes >> 20));
                // Throwing resets the stream, which alone would hide the reason.
                body.done().completeExceptionally(exceeded);
                throw exceeded;
            }
            if (!started) {
                var _ = body.done().whenComplete((_, _) -> release(heldBytes));
            }
            started = true;
            next.consume(
                    chunks,
                    eventBytes > maxBytes / LARGE_EVENT_FRACTION
                            ? holding(eventBytes, body)
                            : body);
        }

        /** The reader asks for more once it has handled the events, but not if it was closed. */
        private AsyncBody holding(long bytes, AsyncBody body) {
            usedBytes.addAndGet(bytes);
            var handled = new CompletableFuture<Long>();
            var _ =
                    handled.completeOnTimeout(bytes, MAX_PARSE_SECONDS, TimeUnit.SECONDS)
                            .thenRun(() -> usedBytes.addAndGet(-bytes));
            return new AsyncBody() {
                @Override
                public void consume() {
                    handled.complete(bytes);
                    body.consume();
                }

                @Override
                public CompletableFuture<Void> done() {
                    return body.done();
                }

                @Override
                public void cancel() {
                    body.cancel();
                }
            };
        }

        @Override
        public <U> U unwrap(Class<U> target) {
            return next.unwrap(target);
        }
    }
}
