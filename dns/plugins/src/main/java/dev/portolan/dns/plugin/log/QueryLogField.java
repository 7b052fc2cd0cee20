package dev.portolan.dns.plugin.log;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.DClass;

import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The placeholders of a query log format. Names that start with {@code >} are case-insensitive. */
public enum QueryLogField {
    TYPE("type"),
    NAME("name"),
    CLASS("class"),
    PROTOCOL("proto"),
    REMOTE("remote"),
    PORT("port"),
    LOCAL("local"),
    SIZE("size"),
    CODE("rcode"),
    REPLY_SIZE("rsize"),
    DURATION("duration"),
    ID(">id"),
    OPCODE(">opcode"),
    DNSSEC_OK(">do"),
    BUFFER_SIZE(">bufsize"),
    REPLY_FLAGS(">rflags");

    private static final Map<String, QueryLogField> BY_NAME =
            Arrays.stream(values())
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    field -> field.placeholder, Function.identity()));

    private final String placeholder;

    QueryLogField(String placeholder) {
        this.placeholder = placeholder;
    }

    static Optional<QueryLogField> find(String name) {
        return Optional.ofNullable(
                BY_NAME.get(name.startsWith(">") ? name.toLowerCase(Locale.ROOT) : name));
    }

    /** Returns the placeholder with its braces. */
    @Override
    public String toString() {
        return "{" + placeholder + "}";
    }

    void append(StringBuilder line, DnsExchange exchange) {
        Query query = exchange.request().query();
        switch (this) {
            case TYPE -> line.append(RecordType.name(query.type()));
            case NAME -> line.append(query.name().lowerCase());
            case CLASS -> line.append(DClass.string(query.recordClass()));
            case PROTOCOL -> line.append(exchange.request().transport().label());
            case REMOTE -> appendHost(line, exchange.request().client());
            case PORT -> line.append(exchange.request().client().getPort());
            case LOCAL -> appendHost(line, exchange.request().connectionInfo().local());
            case SIZE -> line.append(exchange.requestBytes());
            case CODE -> line.append(ResponseCode.name(exchange.reply().code()));
            case REPLY_SIZE -> line.append(exchange.replyBytes());
            case DURATION ->
                    line.append(
                                    BigDecimal.valueOf(exchange.durationNanos(), 9)
                                            .stripTrailingZeros()
                                            .toPlainString())
                            .append('s');
            case ID -> line.append(query.id());
            case OPCODE -> line.append(query.opcode());
            case DNSSEC_OK -> line.append(query.dnssecOk());
            case BUFFER_SIZE -> line.append(query.udpLimit());
            case REPLY_FLAGS ->
                    appendFlags(
                            line, HeaderFlags.forResponse(query.flags(), exchange.reply().flags()));
        }
    }

    private static void appendHost(StringBuilder line, InetSocketAddress address) {
        byte[] bytes = address.getAddress().getAddress();
        if (bytes.length == 4) {
            line.append(IpLiteral.format(bytes));
        } else {
            line.append('[').append(IpLiteral.format(bytes)).append(']');
        }
    }

    private static void appendFlags(StringBuilder line, int flags) {
        line.append("qr");
        appendFlag(line, flags, HeaderFlags.AUTHORITATIVE, ",aa");
        appendFlag(line, flags, HeaderFlags.TRUNCATED, ",tc");
        appendFlag(line, flags, HeaderFlags.RECURSION_DESIRED, ",rd");
        appendFlag(line, flags, HeaderFlags.RECURSION_AVAILABLE, ",ra");
        appendFlag(line, flags, HeaderFlags.AUTHENTIC_DATA, ",ad");
        appendFlag(line, flags, HeaderFlags.CHECKING_DISABLED, ",cd");
    }

    private static void appendFlag(StringBuilder line, int flags, int flag, String name) {
        if ((flags & flag) != 0) {
            line.append(name);
        }
    }
}
