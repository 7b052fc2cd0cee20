package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * A DNS query and its context, as passed along the plugin chain.
 *
 * @param connectionInfo the client and the transport
 * @param zone the zone of the matching server block
 * @param metadata the values that plugins have attached
 * @param depth the nesting depth of internal lookups; 0 for a client's query
 * @param resolver resolves internal lookups through all server blocks of the listener
 */
@RecordBuilder
public record Request(
        Query query,
        ConnectionInfo connectionInfo,
        DomainName zone,
        QueryMetadata metadata,
        int depth,
        InternalResolver resolver)
        implements RequestBuilder.With {
    /** The limit on nested internal lookups, which ends CNAME loops. */
    private static final int MAX_LOOKUP_DEPTH = 10;

    /**
     * The addresses and transport of a query.
     *
     * @param client the source address
     * @param local the destination address, as far as it is known
     * @param server the listener label in CoreDNS's format: {@code dns://:53}
     * @param headers the HTTP request headers, if any
     */
    public record ConnectionInfo(
            InetSocketAddress client,
            InetSocketAddress local,
            DnsTransport transport,
            String server,
            HttpHeaders headers) {
        /** Creates an instance for a transport other than HTTP. */
        public ConnectionInfo(
                InetSocketAddress client,
                InetSocketAddress local,
                DnsTransport transport,
                String server) {
            this(client, local, transport, server, HttpHeaders.NONE);
        }
    }

    /** A case-insensitive view of HTTP request headers. */
    @FunctionalInterface
    public interface HttpHeaders {
        HttpHeaders NONE = name -> Optional.empty();

        Optional<String> first(String name);
    }

    /** A resolver that routes a plugin's own queries through all server blocks of the listener. */
    @FunctionalInterface
    public interface InternalResolver {
        Reply resolve(Query query, ConnectionInfo connectionInfo, int depth);

        InternalResolver REFUSE_ALL =
                (query, connectionInfo, depth) ->
                        Reply.failure(ResponseCode.REFUSED, "", "no server");
    }

    public InetSocketAddress client() {
        return connectionInfo.client();
    }

    public DnsTransport transport() {
        return connectionInfo.transport();
    }

    /** Returns the listener label, such as {@code dns://:53}. */
    public String server() {
        return connectionInfo.server();
    }

    /** Returns a copy with another client address, and without metadata or HTTP headers. */
    public Request withClient(InetSocketAddress newClient) {
        var newConnection =
                new ConnectionInfo(
                        newClient,
                        connectionInfo.local(),
                        connectionInfo.transport(),
                        connectionInfo.server());
        return new Request(query, newConnection, zone, new QueryMetadata(), depth, resolver);
    }

    /**
     * Returns a copy for a thread that outlives this request. The copy uses TCP, so that the
     * original client's UDP limit does not truncate the response.
     */
    public Request forBackgroundTask() {
        var overTcp =
                new ConnectionInfo(
                        connectionInfo.client(),
                        connectionInfo.local(),
                        DnsTransport.TCP,
                        connectionInfo.server());
        return new Request(query, overTcp, zone, metadata.copy(), depth, resolver);
    }

    /**
     * Resolves another name, such as a CNAME target, through the whole server as if the client had
     * queried it.
     */
    public Reply lookup(DomainName name, int type) {
        metadata.markSubquery();
        return depth >= MAX_LOOKUP_DEPTH
                ? Reply.failure(
                        ResponseCode.SERVFAIL,
                        "",
                        "more than " + MAX_LOOKUP_DEPTH + " nested lookups")
                : resolver.resolve(query.withQuestion(name, type), connectionInfo, depth + 1);
    }
}
