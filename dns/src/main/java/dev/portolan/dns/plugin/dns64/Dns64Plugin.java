package dev.portolan.dns.plugin.dns64;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ReplyKind;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.RequestCounter;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;

/**
 * The {@code dns64} plugin. Synthesizes AAAA records from the A records of names that have no IPv6 address (RFC 6147).
 */
final class Dns64Plugin implements Plugin {
    /**
 * The TTL limit if the AAAA response has no SOA record (RFC 6147 §5.1.7).
 */
    private static final long TTL_WITHOUT_SOA = 600;

    private final Settings settings;
    private final RequestCounter translated;

    /**
 * The options of the {@code dns64} directive.
 * @param translateAll whether to synthesize even if AAAA records exist
 * @param ipv4 whether to synthesize for queries that arrive over IPv4
 */
    record Settings(Prefix prefix, boolean translateAll, boolean ipv4) {}

    Dns64Plugin(Settings settings, RequestCounter translated) {
        this.settings = settings;
        this.translated = translated;
    }

    @Override
    public String name() {
        return "dns64";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Reply reply = next.handle(request);
        if (!concerns(request) || !lacksAddresses(request.query(), reply)) {
            return reply;
        }
        translated.increment(request);
        return translate(reply, request.ask(request.query().name(), RecordType.A));
    }

    boolean concerns(Request request) {
        return request.query().type() == RecordType.AAAA
                && request.query().recordClass() == RecordType.CLASS_IN
                && (settings.ipv4() || request.client().getAddress().getAddress().length == 16);
    }

    /**
 * Returns true if the AAAA response should be replaced. NXDOMAIN never is, because the name has no A records either (RFC 6147 §5.1.2).
 */
    boolean lacksAddresses(Query query, Reply reply) {
        return ReplyKind.of(query, reply) != ReplyKind.NAME_ERROR
                && (settings.translateAll()
                        || reply.answers().stream()
                                .noneMatch(record -> record.type() == RecordType.AAAA));
    }

    private Reply translate(Reply negative, Reply addresses) {
        long most = TTL_WITHOUT_SOA;
        for (ResourceRecord record : negative.authority()) {
            if (record.type() == RecordType.SOA) {
                most = record.ttl();
            }
        }
        List<ResourceRecord> answers = new ArrayList<>(addresses.answers().size());
        for (ResourceRecord record : addresses.answers()) {
            answers.add(
                    record.type() == RecordType.A
                            ? ResourceRecord.address(
                                    record.owner(),
                                    Math.min(most, record.ttl()),
                                    settings.prefix().with(record.dataCopy()))
                            : record);
        }
        int flags = addresses.flags() & (Flags.TRUNCATED | Flags.RECURSION_AVAILABLE);
        return Reply.bare(addresses.code(), flags, name(), addresses.error())
                .withSections(answers, addresses.authority(), addresses.additional());
    }
}
