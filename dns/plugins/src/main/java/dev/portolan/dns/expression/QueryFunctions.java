package dev.portolan.dns.expression;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryEncoder;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ReplyEncoder;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The functions with which CoreDNS expressions inspect a query, such as {@code name()} and {@code
 * client_ip()}.
 */
public final class QueryFunctions {

    private QueryFunctions() {}

    /**
     * Returns an environment that defines the query functions.
     *
     * @param <C> the evaluation context
     * @param toRequest extracts the request from the context
     */
    public static <C> ExpressionEnvironment<C> environment(Function<C, Request> toRequest) {
        Function<C, Query> toQuery = toRequest.andThen(Request::query);
        return ExpressionEnvironment.<C>empty()
                .withFunction(
                        "name",
                        ValueKind.STRING,
                        toQuery.andThen(question -> question.name().lowerCase()))
                .withFunction(
                        "type",
                        ValueKind.STRING,
                        toQuery.andThen(question -> RecordType.name(question.type())))
                .withFunction(
                        "class",
                        ValueKind.STRING,
                        toQuery.andThen(question -> RecordClass.name(question.recordClass())))
                .withFunction("id", ValueKind.INT, toQuery.andThen(header -> (long) header.id()))
                .withFunction(
                        "opcode", ValueKind.INT, toQuery.andThen(header -> (long) header.opcode()))
                .withFunction("do", ValueKind.BOOL, toQuery.andThen(Query::dnssecOk))
                .withFunction(
                        "size", ValueKind.INT, toQuery.andThen(QueryFunctions::querySizeBytes))
                .withFunction(
                        "bufsize",
                        ValueKind.INT,
                        toRequest.andThen(QueryFunctions::maxResponseBytes))
                .withFunction(
                        "proto",
                        ValueKind.STRING,
                        toRequest.andThen(incoming -> incoming.transport().label()))
                .withFunction(
                        "client_ip",
                        ValueKind.STRING,
                        toRequest.andThen(
                                incoming -> IpLiteral.format(incoming.client().getAddress())))
                .withFunction(
                        "port",
                        ValueKind.STRING,
                        toRequest.andThen(incoming -> port(incoming.client())))
                .withFunction(
                        "server_ip",
                        ValueKind.STRING,
                        toRequest.andThen(incoming ->
                                IpLiteral.format(incoming.connectionInfo().local().getAddress())))
                .withFunction(
                        "server_port",
                        ValueKind.STRING,
                        toRequest.andThen(incoming -> port(incoming.connectionInfo().local())))
                .withFunction(
                        "metadata",
                        List.of(ValueKind.STRING),
                        ValueKind.STRING,
                        (context, arguments) ->
                                toRequest
                                        .apply(context)
                                        .metadata()
                                        .get(arguments.getFirst().toString())
                                        .orElse(""))
                .withFunction(
                        "incidr",
                        List.of(ValueKind.STRING, ValueKind.STRING),
                        ValueKind.BOOL,
                        new InCidr<>());
    }

    private static String port(InetSocketAddress address) {
        return Integer.toString(address.getPort());
    }

    /** Computes the wire size of the query from its parsed form. */
    private static long querySizeBytes(Query query) {
        return QueryEncoder.unsignedLength(query);
    }

    /** Returns the size of the largest response that the client accepts. */
    private static long maxResponseBytes(Request request) {
        return request.transport() == DnsTransport.UDP
                ? request.query().udpLimit()
                : ReplyEncoder.MAX_MESSAGE_BYTES;
    }

    /** The function {@code incidr(address, network)}. A constant network is parsed only once. */
    private static final class InCidr<C> implements ExpressionEnvironment.FunctionBody<C> {
        @Override
        public Object call(C context, List<Object> arguments) {
            return isIn(arguments.getFirst(), parseNetwork(arguments.getLast()));
        }

        @Override
        public ExpressionEnvironment.FunctionBody<C> specialize(List<Optional<Object>> constants) {
            if (constants.getLast().isEmpty()) {
                return this;
            }
            try {
                Cidr network = parseNetwork(constants.getLast().get());
                return (context, arguments) -> isIn(arguments.getFirst(), network);
            } catch (ExpressionException e) {
                // CoreDNS also compiles an invalid network, and then fails on every evaluation.
                return this;
            }
        }

        private static boolean isIn(Object address, Cidr network) {
            return network.contains(
                    Cidr.parseAddress(address.toString())
                            .orElseThrow(() ->
                                    new ExpressionException(
                                            "\"" + address + "\" is not an IP address")));
        }

        private static Cidr parseNetwork(Object text) {
            if (text.toString().indexOf('/') < 0) {
                throw new ExpressionException(
                        "\"" + text + "\" is not a network such as 10.0.0.0/8");
            }
            try {
                return Cidr.parse(text.toString());
            } catch (IllegalArgumentException e) {
                throw new ExpressionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
