package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.plugin.BlockTerms;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

class ZoneRouterTest {
    private static final DomainName ORG = DomainName.parse("org.");
    private static final DomainName EXAMPLE = DomainName.parse("example.org.");

    /**
 * A plugin that puts its name in every reply and in the request metadata.
 */
    private record Named(String name) implements Plugin {
        @Override
        public void describe(Request request) {
            request.metadata().put("test/" + name, () -> "known");
        }

        @Override
        public Reply serve(Request request, Handler next) {
            return Reply.answer(name, List.of(), List.of());
        }
    }

    private static ZoneRouter.Served block(
            String name, List<DomainName> described, Optional<Predicate<Request>> view) {
        return new ZoneRouter.Served(
                new Block(List.of(new Named(name)), described, BlockTerms.DEFAULT), view);
    }

    private static Optional<String> answering(ZoneRouter router, String name) {
        Query query = Query.of(DomainName.parse(name), RecordType.A);
        return router.route(query, Requests.of(query).arrival())
                .map(route -> route.block().serve(route.request()).source());
    }

    @Test
    void theFirstBlockWhoseViewWantsTheQueryGetsIt() {
        var router =
                new ZoneRouter(
                        "dns://:53",
                        Map.of(
                                EXAMPLE,
                                List.of(
                                        block("a", List.of(), wants("a.example.org.")),
                                        block("b", List.of(), wants("b.example.org."))),
                                ORG,
                                List.of(block("org", List.of(), Optional.empty()))));

        assertThat(answering(router, "a.example.org.")).contains("a");
        assertThat(answering(router, "b.example.org.")).contains("b");
        assertThat(answering(router, "c.example.org.")).contains("org");
        assertThat(answering(router, "example.net.")).isEmpty();
    }

    private static Optional<Predicate<Request>> wants(String name) {
        return Optional.of(request -> request.query().name().equals(DomainName.parse(name)));
    }

    @Test
    void aViewSeesWhatThePluginsOfItsBlockKnow() {
        Optional<Predicate<Request>> knows =
                Optional.of(request -> request.metadata().get("test/first").isPresent());
        var router =
                new ZoneRouter(
                        "dns://:53",
                        Map.of(
                                ORG,
                                List.of(
                                        block("first", List.of(EXAMPLE), knows),
                                        block("second", List.of(), Optional.empty()))));

        assertThat(answering(router, "www.example.org.")).contains("first");
        assertThat(answering(router, "www.other.org.")).contains("second");
    }
}
