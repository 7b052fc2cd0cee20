package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.plugin.WouldBlockSignal;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that a plugin chain never blocks an I/O thread. It throws {@code WouldBlockSignal}
 * instead, so that the listener can run the query again on a virtual thread.
 */
class PluginChainTest {
    private static final Request CACHED = request("known.example.");
    private static final Request UNCACHED = request("unknown.example.");

    private final Plugin caching =
            new StubPlugin("caching") {
                @Override
                public boolean answersWithoutBlocking(Request request) {
                    return request.query().name().equals(CACHED.query().name());
                }

                @Override
                public Reply serve(Request request, QueryHandler next) {
                    return answersWithoutBlocking(request) ? reply() : next.handle(request);
                }
            };
    private final Plugin forwarding =
            new StubPlugin("forwarding") {
                @Override
                public boolean mayBlock() {
                    return true;
                }

                @Override
                public Reply serve(Request request, QueryHandler next) {
                    return reply();
                }
            };
    private final PluginChain chain =
            new PluginChain(List.of(caching, forwarding), List.of(), ServerBlockOptions.DEFAULT);

    @Test
    void aStackOverflowInAPluginFailsOnlyItsQuery() {
        Plugin recursive =
                new StubPlugin("recursive") {
                    @Override
                    public Reply serve(Request request, QueryHandler next) {
                        throw new StackOverflowError();
                    }
                };
        assertThat(
                        new PluginChain(List.of(recursive), List.of(), ServerBlockOptions.DEFAULT)
                                .serve(CACHED)
                                .code())
                .isEqualTo(ResponseCode.SERVFAIL);
    }

    @Test
    void mayBlockOnlyIfQueryReachesBlockingPlugin() {
        assertThat(chain.mayBlock(CACHED)).isFalse();
        assertThat(chain.mayBlock(UNCACHED)).isTrue();
        assertThat(
                        new PluginChain(List.of(caching), List.of(), ServerBlockOptions.DEFAULT)
                                .mayBlock(UNCACHED))
                .isFalse();
    }

    @Test
    void signalsInsteadOfBlockingListenerThread() throws Exception {
        assertThat(serveOnListenerThread(CACHED).source()).isEqualTo("caching");
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> serveOnListenerThread(UNCACHED))
                .withCauseInstanceOf(WouldBlockSignal.class);
        assertThat(chain.serve(UNCACHED).source()).isEqualTo("forwarding");
    }

    /**
     * A plugin may catch the exceptions of later plugins to count failures. The signal must pass
     * through it uncounted.
     */
    @Test
    void wouldBlockSignalIsNotCountedAsFailure() {
        var failures = new AtomicInteger();
        var counting =
                new StubPlugin("counting") {
                    @Override
                    public Reply serve(Request request, QueryHandler next) {
                        try {
                            return next.handle(request);
                        } catch (RuntimeException e) {
                            failures.incrementAndGet();
                            throw e;
                        }
                    }
                };
        var counted =
                new PluginChain(
                        List.of(counting, forwarding), List.of(), ServerBlockOptions.DEFAULT);

        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> serveOnListenerThread(counted, UNCACHED));
        assertThat(failures).hasValue(0);
    }

    private Reply serveOnListenerThread(Request request) throws Exception {
        return serveOnListenerThread(chain, request);
    }

    private static Reply serveOnListenerThread(PluginChain chain, Request request)
            throws Exception {
        var reply = new CompletableFuture<Reply>();
        new ListenerThread(
                        "test",
                        () -> {
                            try {
                                reply.complete(chain.serve(request));
                            } catch (RuntimeException | WouldBlockSignal e) {
                                reply.completeExceptionally(e);
                            }
                        })
                .start();
        return reply.get();
    }

    private static Request request(String name) {
        return DnsTestRequests.of(Query.of(DomainName.parse(name), RecordType.A));
    }

    private static class StubPlugin implements Plugin {
        private final String name;

        StubPlugin(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        Reply reply() {
            return Reply.answer(name, List.of(), List.of());
        }
    }
}
