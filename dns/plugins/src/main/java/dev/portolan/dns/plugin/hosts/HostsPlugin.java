package dev.portolan.dns.plugin.hosts;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.WatchedFile;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.util.ArrayList;
import java.util.List;

/**
 * The {@code hosts} plugin. Answers A, AAAA and PTR queries from a hosts file and from inline
 * entries in the Corefile.
 */
final class HostsPlugin implements Plugin {
    /**
     * The options of the {@code hosts} directive.
     *
     * @param fallthrough the zones in which unknown names go to the next plugin
     * @param fallthroughUnsupported whether query types other than A, AAAA and PTR also fall
     *     through in those zones
     */
    record Settings(
            List<DomainName> zones,
            int ttlSeconds,
            List<DomainName> fallthrough,
            boolean fallthroughUnsupported) {}

    private final Settings settings;
    private final WatchedFile<HostsTable> file;
    private final HostsTable inline;

    HostsPlugin(Settings settings, WatchedFile<HostsTable> file, HostsTable inline) {
        this.settings = settings;
        this.file = file;
        this.inline = inline;
    }

    @Override
    public String name() {
        return "hosts";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        HostsTable fileTable = file.value();
        return switch (request.query().type()) {
            case RecordType.PTR -> {
                List<ResourceRecord> records = new ArrayList<>();
                addPtrRecords(records, name, fileTable.ptrTargets(name));
                addPtrRecords(records, name, inline.ptrTargets(name));
                yield records.isEmpty() ? next.handle(request) : answer(records);
            }
            case RecordType.A -> {
                List<ResourceRecord> records = new ArrayList<>();
                addAddressRecords(records, name, fileTable.ipv4(name));
                addAddressRecords(records, name, inline.ipv4(name));
                yield answerOrFallThrough(records, fileTable, request, next);
            }
            case RecordType.AAAA -> {
                List<ResourceRecord> records = new ArrayList<>();
                addAddressRecords(records, name, fileTable.ipv6(name));
                addAddressRecords(records, name, inline.ipv6(name));
                yield answerOrFallThrough(records, fileTable, request, next);
            }
            default ->
                    settings.fallthroughUnsupported() && name.isWithinAny(settings.fallthrough())
                            ? next.handle(request)
                            : answerOrFallThrough(List.of(), fileTable, request, next);
        };
    }

    /**
     * Returns the records, NODATA, or the next plugin's response. Without fallthrough an unknown
     * name gets SERVFAIL, as in CoreDNS, because there is no SOA record for an NXDOMAIN response.
     */
    private Reply answerOrFallThrough(
            List<ResourceRecord> records,
            HostsTable fileTable,
            Request request,
            QueryHandler next) {
        DomainName name = request.query().name();
        if (!records.isEmpty()) {
            return answer(records);
        }
        if (!name.isWithinAny(settings.zones())) {
            return next.handle(request);
        }
        if (exists(fileTable, name) || exists(inline, name)) {
            return answer(records);
        }
        return name.isWithinAny(settings.fallthrough())
                ? next.handle(request)
                : Reply.failure(ResponseCode.SERVFAIL, name(), "");
    }

    private Reply answer(List<ResourceRecord> records) {
        return Reply.answer(name(), records, List.of());
    }

    private void addPtrRecords(
            List<ResourceRecord> records, DomainName owner, List<DomainName> names) {
        for (DomainName name : names) {
            records.add(ResourceRecord.name(owner, RecordType.PTR, settings.ttlSeconds(), name));
        }
    }

    private void addAddressRecords(
            List<ResourceRecord> records, DomainName owner, List<byte[]> addresses) {
        for (byte[] address : addresses) {
            records.add(ResourceRecord.address(owner, settings.ttlSeconds(), address));
        }
    }

    private static boolean exists(HostsTable table, DomainName name) {
        return !table.ipv4(name).isEmpty() || !table.ipv6(name).isEmpty();
    }
}
