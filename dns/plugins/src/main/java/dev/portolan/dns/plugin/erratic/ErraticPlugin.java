package dev.portolan.dns.plugin.erratic;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@code erratic} plugin. Answers every name with a fixed address, and drops, delays or
 * truncates some responses.
 */
final class ErraticPlugin implements Plugin {
    /** Addresses from the ranges reserved for documentation (RFC 5737, RFC 3849). */
    private static final byte[] IPV4 = {(byte) 192, 0, 2, 53};

    private static final byte[] IPV6 = {
        0x20, 0x01, 0x0d, (byte) 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x53
    };
    private static final int LARGE_ANSWER_RECORDS = 30;

    private final Settings settings;
    private final AtomicLong queryCount = new AtomicLong();

    /**
     * The options of the {@code erratic} directive. A fault with the value N affects every Nth
     * query; 0 disables it.
     *
     * @param large whether an answer has 30 A records instead of one
     */
    record Settings(
            List<DomainName> zones,
            int dropEvery,
            int delayEvery,
            Duration delayDuration,
            int truncateEvery,
            boolean large) {}

    ErraticPlugin(Settings settings) {
        this.settings = settings;
    }

    @Override
    public String name() {
        return "erratic";
    }

    @Override
    public boolean mayBlock() {
        return settings.delayEvery() > 0;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        if (settings.zones().stream().noneMatch(name::isWithin)) {
            return next.handle(request);
        }
        long sequence = queryCount.getAndIncrement();
        if (isNth(sequence, settings.dropEvery())) {
            return Reply.drop(name());
        }
        if (isNth(sequence, settings.delayEvery())) {
            delayResponse();
        }
        boolean truncated = isNth(sequence, settings.truncateEvery());
        return switch (request.query().type()) {
            case RecordType.A ->
                    answer(
                            Collections.nCopies(
                                    settings.large() ? LARGE_ANSWER_RECORDS : 1,
                                    ResourceRecord.address(name, 0, IPV4)),
                            truncated);
            case RecordType.AAAA ->
                    answer(List.of(ResourceRecord.address(name, 0, IPV6)), truncated);
            case RecordType.AXFR -> answer(transfer(name, truncated), false);
            default -> Reply.failure(ResponseCode.SERVFAIL, name(), "");
        };
    }

    private static boolean isNth(long sequence, int period) {
        return period > 0 && sequence % period == 0;
    }

    private void delayResponse() {
        try {
            Thread.sleep(settings.delayDuration());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Reply answer(List<ResourceRecord> records, boolean truncated) {
        return Reply.answer(name(), records, List.of()).withFlag(HeaderFlags.TRUNCATED, truncated);
    }

    /**
     * Returns a small zone for AXFR. A truncated transfer lacks the closing SOA record (RFC 5936
     * §2.2).
     */
    private static List<ResourceRecord> transfer(DomainName zone, boolean truncated) {
        DomainName server = DomainName.below(zone, "ns");
        ResourceRecord soa =
                ResourceRecord.soa(zone, 0, server, DomainName.below(zone, "hostmaster"), 1, 3600);
        List<ResourceRecord> records = new ArrayList<>();
        records.add(soa);
        records.add(ResourceRecord.name(zone, RecordType.NS, 0, server));
        records.add(ResourceRecord.address(server, 0, IPV6));
        if (!truncated) {
            records.add(soa);
        }
        return records;
    }
}
