package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.Rcode;

import java.io.IOException;
import java.time.InstantSource;

/**
 * The {@code tsig} plugin (RFC 8945): verifies signed queries and signs their responses with the
 * same key. Refuses unsigned queries that require a signature.
 */
final class TsigPlugin implements Plugin {
    private final TsigSettings settings;
    private final TsigKeys keys;

    TsigPlugin(TsigSettings settings, InstantSource clock) {
        this.settings = settings;
        this.keys = new TsigKeys(settings.keys(), clock);
    }

    @Override
    public String name() {
        return "tsig";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Query query = request.query();
        // Internal lookups, such as following a CNAME, need no signature.
        if (request.depth() > 0 || !query.name().isWithinAny(settings.zones())) {
            return next.handle(request);
        }
        if (query.signed().isEmpty()) {
            return settings.mustBeSigned(query)
                    ? Reply.failure(
                            ResponseCode.REFUSED,
                            ExtendedError.PROHIBITED,
                            name(),
                            "the query requires a TSIG signature")
                    : next.handle(request);
        }
        TsigSigner signer;
        try {
            signer = TsigSigner.verify(query.signed().get(), keys);
        } catch (IOException e) {
            return Reply.failure(
                    ResponseCode.FORMERR, name(), "malformed signed query: " + e.getMessage());
        }
        Reply reply =
                signer.error() == Rcode.NOERROR
                        ? next.handle(request)
                        : Reply.failure(
                                Rcode.NOTAUTH,
                                name(),
                                "TSIG verification failed: " + Rcode.TSIGstring(signer.error()));
        return reply.with(signer);
    }
}
