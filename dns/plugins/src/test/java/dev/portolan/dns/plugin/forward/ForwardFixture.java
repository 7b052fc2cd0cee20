package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.fixture.PluginSetupRunner;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ServerContext;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A test fixture that starts {@code forward} plugins, queries them, and closes them and their
 * upstreams afterwards.
 */
final class ForwardFixture implements AutoCloseable {
    private final List<AutoCloseable> resources = new ArrayList<>();

    <T extends AutoCloseable> T closeAfterTest(T resource) {
        resources.add(resource);
        return resource;
    }

    /**
     * Starts a plugin in a server block for the root zone.
     *
     * @param directives one or more {@code forward} directives
     */
    Plugin startPlugin(String directives) {
        var parts = new ServerContext();
        Plugin plugin =
                PluginSetupRunner.plugin(
                        "forward", new ForwardSetup(), directives, () -> Instant.EPOCH, parts);
        parts.tasks().forEach(task -> resources.add(task.get()));
        return plugin;
    }

    static Query sampleQuery() {
        return Query.of(DomainName.parse("www.example.org."), RecordType.A);
    }

    static Reply resolve(Plugin forward) {
        return forward.serve(
                DnsTestRequests.of(sampleQuery()),
                request -> Reply.failure(ResponseCode.REFUSED, "", ""));
    }

    /**
     * Returns the last octet of the first answer, which identifies the fake upstream, or -1 if
     * there is no answer.
     */
    static int lastOctet(Reply reply) {
        return reply.answers().isEmpty() ? -1 : reply.answers().getFirst().dataCopy()[3];
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }
}
