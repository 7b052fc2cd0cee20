package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.ServerBlockOptions;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tests routing with views, the request filters of CoreDNS server blocks. The first block whose
 * view matches gets the query; if none matches, the search continues in the parent zones.
 */
class ZoneRouterTest {
    private static final DomainName ORG = DomainName.parse("org.");
    private static final DomainName EXAMPLE = DomainName.parse("example.org.");

    /** A plugin that puts its name in every reply and in the request metadata. */
    private record StubPlugin(String name) implements Plugin {
        @Override
        public void addMetadata(Request request) {
            request.metadata().put("test/" + name, () -> "known");
        }

        @Override
        public Reply serve(Request request, QueryHandler next) {
            return Reply.answer(name, List.of(), List.of());
        }
    }

    private static ZoneRouter.Candidate block(
            String name, List<DomainName> metadataZones, Optional<Predicate<Request>> view) {
        return new ZoneRouter.Candidate(
                new PluginChain(
                        List.of(new StubPlugin(name)), metadataZones, ServerBlockOptions.DEFAULT),
                view);
    }

    private static Optional<String> answeringPlugin(ZoneRouter router, String name) {
        Query query = Query.of(DomainName.parse(name), RecordType.A);
        return router.route(query, DnsTestRequests.of(query).connectionInfo())
                .map(route -> route.chain().serve(route.request()).source());
    }

    @Test
    void routesToFirstBlockWithMatchingView() {
        var router =
                new ZoneRouter(
                        "dns://:53",
                        Map.of(
                                EXAMPLE,
                                List.of(
                                        block("a", List.of(), viewFor("a.example.org.")),
                                        block("b", List.of(), viewFor("b.example.org."))),
                                ORG,
                                List.of(block("org", List.of(), Optional.empty()))));

        assertThat(answeringPlugin(router, "a.example.org.")).contains("a");
        assertThat(answeringPlugin(router, "b.example.org.")).contains("b");
        assertThat(answeringPlugin(router, "c.example.org.")).contains("org");
        assertThat(answeringPlugin(router, "example.net.")).isEmpty();
    }

    private static Optional<Predicate<Request>> viewFor(String name) {
        return Optional.of(request -> request.query().name().equals(DomainName.parse(name)));
    }

    @Test
    void viewSeesMetadataOfItsBlock() {
        Optional<Predicate<Request>> hasMetadata =
                Optional.of(request -> request.metadata().get("test/first").isPresent());
        var router =
                new ZoneRouter(
                        "dns://:53",
                        Map.of(
                                ORG,
                                List.of(
                                        block("first", List.of(EXAMPLE), hasMetadata),
                                        block("second", List.of(), Optional.empty()))));

        assertThat(answeringPlugin(router, "www.example.org.")).contains("first");
        assertThat(answeringPlugin(router, "www.other.org.")).contains("second");
    }
}
