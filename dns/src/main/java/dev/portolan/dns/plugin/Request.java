package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A DNS query and its context, as passed along the plugin chain.
 * @param arrival the client and the transport
 * @param zone the zone of the matching server block
 * @param metadata the values that plugins have attached
 * @param depth the nesting depth of internal lookups; 0 for a client's query
 * @param whole resolves internal lookups through all server blocks of the listener
 */
public record Request(
        Query query, Arrival arrival, DomainName zone, Metadata metadata, int depth, Whole whole) {
    /**
 * The limit on nested internal lookups, which ends CNAME loops.
 */
    private static final int DEEPEST = 10;

    /**
 * The addresses and transport of a query.
 * @param client the source address
 * @param local the destination address, as far as it is known
 * @param server the listener label in CoreDNS's format: {@code dns://:53}
 * @param headers the HTTP request headers, if any
 */
    public record Arrival(
            InetSocketAddress client,
            InetSocketAddress local,
            Transport transport,
            String server,
            Headers headers) {
        /**
 * Creates an instance for a transport other than HTTP.
 */
        public Arrival(
                InetSocketAddress client,
                InetSocketAddress local,
                Transport transport,
                String server) {
            this(client, local, transport, server, Headers.NONE);
        }
    }

    /**
 * A case-insensitive view of HTTP request headers.
 */
    @FunctionalInterface
    public interface Headers {
        Headers NONE = name -> Optional.empty();

        Optional<String> first(String name);
    }

    /**
 * A resolver that routes a plugin's own queries through all server blocks of the listener.
 */
    @FunctionalInterface
    public interface Whole {
        Reply answer(Query query, Arrival arrival, int depth);

        Whole NOTHING =
                (query, arrival, depth) -> Reply.failure(ResponseCode.REFUSED, "", "no server");
    }

    public InetSocketAddress client() {
        return arrival.client();
    }

    public Transport transport() {
        return arrival.transport();
    }

    /**
 * Returns the listener label, such as {@code dns://:53}.
 */
    public String server() {
        return arrival.server();
    }

    /**
 * Returns a copy with another client address, and without metadata or HTTP headers.
 */
    public Request from(InetSocketAddress other) {
        var from = new Arrival(other, arrival.local(), arrival.transport(), arrival.server());
        return new Request(query, from, zone, new Metadata(), depth, whole);
    }

    public Request withQuery(Query other) {
        return new Request(other, arrival, zone, metadata, depth, whole);
    }

    /**
 * Returns a copy for a thread that outlives this request. The copy uses TCP, so that the original client's UDP limit does not truncate the response.
 */
    public Request inBackground() {
        var overTcp =
                new Arrival(arrival.client(), arrival.local(), Transport.TCP, arrival.server());
        return new Request(query, overTcp, zone, metadata.copy(), depth, whole);
    }

    /**
 * Resolves another name, such as a CNAME target, through the whole server as if the client had queried it.
 */
    public Reply ask(DomainName name, int type) {
        metadata.leadOn();
        return depth >= DEEPEST
                ? Reply.failure(ResponseCode.SERVFAIL, "", "more than " + DEEPEST + " nested lookups")
                : whole.answer(query.about(name, type), arrival, depth + 1);
    }
}
