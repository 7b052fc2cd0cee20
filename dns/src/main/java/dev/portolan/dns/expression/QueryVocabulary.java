package dev.portolan.dns.expression;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.plugin.AddressText;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ReplyEncoder;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The functions with which CoreDNS expressions inspect a query, such as {@code name()} and {@code client_ip()}.
 */
public final class QueryVocabulary {
    private static final int HEADER_AND_QUESTION = 16;
    private static final int OPT_RECORD = 11;

    private QueryVocabulary() {}

    /**
 * Returns an environment that defines the query functions.
 * @param <C> the evaluation context
 * @param request extracts the request from the context
 */
    public static <C> Vocabulary<C> of(Function<C, Request> request) {
        Function<C, Query> query = request.andThen(Request::query);
        return Vocabulary.<C>empty()
                .function("name", Kind.STRING, query.andThen(question -> question.name().lowerCase()))
                .function(
                        "type", Kind.STRING, query.andThen(question -> RecordType.name(question.type())))
                .function(
                        "class",
                        Kind.STRING,
                        query.andThen(question -> RecordClass.name(question.recordClass())))
                .function("id", Kind.INT, query.andThen(header -> (long) header.id()))
                .function("opcode", Kind.INT, query.andThen(header -> (long) header.opcode()))
                .function("do", Kind.BOOL, query.andThen(Query::dnssecOk))
                .function("size", Kind.INT, query.andThen(QueryVocabulary::size))
                .function("bufsize", Kind.INT, request.andThen(QueryVocabulary::replyLimit))
                .function("proto", Kind.STRING, request.andThen(asked -> asked.transport().label()))
                .function(
                        "client_ip",
                        Kind.STRING,
                        request.andThen(asked -> AddressText.of(asked.client().getAddress())))
                .function("port", Kind.STRING, request.andThen(asked -> port(asked.client())))
                .function(
                        "server_ip",
                        Kind.STRING,
                        request.andThen(
                                asked -> AddressText.of(asked.arrival().local().getAddress())))
                .function(
                        "server_port",
                        Kind.STRING,
                        request.andThen(asked -> port(asked.arrival().local())))
                .function(
                        "metadata",
                        List.of(Kind.STRING),
                        Kind.STRING,
                        (context, arguments) ->
                                request.apply(context)
                                        .metadata()
                                        .get(arguments.getFirst().toString())
                                        .orElse(""))
                .function("incidr", List.of(Kind.STRING, Kind.STRING), Kind.BOOL, new InCidr<>());
    }

    private static String port(InetSocketAddress address) {
        return Integer.toString(address.getPort());
    }

    /**
 * Computes the wire size of the query from its parsed form.
 */
    private static long size(Query query) {
        int length = HEADER_AND_QUESTION + query.name().length();
        if (query.edns().isPresent()) {
            length += OPT_RECORD;
            for (EdnsOption option : query.edns().get().options()) {
                length += 4 + option.data().length;
            }
        }
        return length;
    }

    /**
 * Returns the size of the largest response that the client accepts.
 */
    private static long replyLimit(Request request) {
        return request.transport() == Transport.UDP
                ? request.query().udpLimit()
                : ReplyEncoder.MAX_MESSAGE;
    }

    /**
 * The function {@code incidr(address, network)}. A constant network is parsed only once.
 */
    private static final class InCidr<C> implements Vocabulary.Body<C> {
        @Override
        public Object call(C context, List<Object> arguments) {
            return isIn(arguments.getFirst(), network(arguments.getLast()));
        }

        @Override
        public Vocabulary.Body<C> preparedFor(List<Optional<Object>> constants) {
            if (constants.getLast().isEmpty()) {
                return this;
            }
            try {
                Cidr network = network(constants.getLast().get());
                return (context, arguments) -> isIn(arguments.getFirst(), network);
            } catch (ExpressionException e) {
                // CoreDNS also compiles an invalid network, and then fails on every evaluation.
                return this;
            }
        }

        private static boolean isIn(Object address, Cidr network) {
            return network.contains(
                    Cidr.bytesOf(address.toString())
                            .orElseThrow(() ->
                                    new ExpressionException(
                                            "\"" + address + "\" is not an IP address")));
        }

        private static Cidr network(Object text) {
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
