package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.fixture.Setups;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerParts;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A test fixture that starts {@code forward} plugins, queries them, and closes them and their upstreams afterwards.
 */
final class Forwarding implements AutoCloseable {
    private final List<AutoCloseable> open = new ArrayList<>();

    <T extends AutoCloseable> T keep(T upstream) {
        open.add(upstream);
        return upstream;
    }

    /**
 * Starts a plugin in a server block for the root zone.
 * @param text one or more {@code forward} directives
 */
    Plugin plugin(String text) {
        var parts = new ServerParts();
        Plugin plugin = Setups.plugin(new ForwardSetup(), text, () -> Instant.EPOCH, parts);
        parts.tasks().forEach(task -> open.add(task.get()));
        return plugin;
    }

    static Query question() {
        return Query.of(DomainName.parse("www.example.org."), RecordType.A);
    }

    static Reply ask(Plugin forward) {
        return forward.serve(
                Requests.of(question()), request -> Reply.failure(ResponseCode.REFUSED, "", ""));
    }

    /**
 * Returns the last octet of the first answer, which identifies the fake upstream, or -1 if there is no answer.
 */
    static int lastByte(Reply reply) {
        return reply.answers().isEmpty() ? -1 : reply.answers().getFirst().dataCopy()[3];
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }
}
