package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.plugin.BlockTerms;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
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
 * Checks that a plugin chain never blocks an I/O thread.
 */
class BlockTest {
    private static final Request KNOWN = request("known.example.");
    private static final Request UNKNOWN = request("unknown.example.");

    private final Plugin remembering =
            new Named("caching") {
                @Override
                public boolean answersAtOnce(Request request) {
                    return request.query().name().equals(KNOWN.query().name());
                }

                @Override
                public Reply serve(Request request, Handler next) {
                    return answersAtOnce(request) ? reply() : next.handle(request);
                }
            };
    private final Plugin asking =
            new Named("forwarding") {
                @Override
                public boolean mayBlock() {
                    return true;
                }

                @Override
                public Reply serve(Request request, Handler next) {
                    return reply();
                }
            };
    private final Block block =
            new Block(List.of(remembering, asking), List.of(), BlockTerms.DEFAULT);

    @Test
    void aStackOverflowInAPluginFailsOnlyItsQuery() {
        Plugin recursive =
                new Named("recursive") {
                    @Override
                    public Reply serve(Request request, Handler next) {
                        throw new StackOverflowError();
                    }
                };
        assertThat(new Block(List.of(recursive), List.of(), BlockTerms.DEFAULT).serve(KNOWN).code())
                .isEqualTo(ResponseCode.SERVFAIL);
    }

    @Test
    void onlyWhatMustWaitGetsAThreadOfItsOwn() {
        assertThat(block.mayBlock(KNOWN)).isFalse();
        assertThat(block.mayBlock(UNKNOWN)).isTrue();
        assertThat(new Block(List.of(remembering), List.of(), BlockTerms.DEFAULT).mayBlock(UNKNOWN))
                .isFalse();
    }

    @Test
    void aListenerNeverWaits() throws Exception {
        assertThat(onListener(KNOWN).source()).isEqualTo("caching");
        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> onListener(UNKNOWN))
                .withCauseInstanceOf(MustWait.class);
        assertThat(block.serve(UNKNOWN).source()).isEqualTo("forwarding");
    }

    /**
 * An earlier plugin may count the exceptions of later ones.
 */
    @Test
    void toNeedAThreadIsNoFailure() {
        var failures = new AtomicInteger();
        var counting =
                new Named("counting") {
                    @Override
                    public Reply serve(Request request, Handler next) {
                        try {
                            return next.handle(request);
                        } catch (RuntimeException e) {
                            failures.incrementAndGet();
                            throw e;
                        }
                    }
                };
        var counted = new Block(List.of(counting, asking), List.of(), BlockTerms.DEFAULT);

        assertThatExceptionOfType(ExecutionException.class)
                .isThrownBy(() -> onListener(counted, UNKNOWN));
        assertThat(failures).hasValue(0);
    }

    private Reply onListener(Request request) throws Exception {
        return onListener(block, request);
    }

    private static Reply onListener(Block block, Request request) throws Exception {
        var reply = new CompletableFuture<Reply>();
        new ListenerThread(
                        "test",
                        () -> {
                            try {
                                reply.complete(block.serve(request));
                            } catch (RuntimeException | MustWait e) {
                                reply.completeExceptionally(e);
                            }
                        })
                .start();
        return reply.get();
    }

    private static Request request(String name) {
        return Requests.of(Query.of(DomainName.parse(name), RecordType.A));
    }

    private static class Named implements Plugin {
        private final String name;

        Named(String name) {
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
