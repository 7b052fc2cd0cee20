package dev.portolan.dns.plugin.chaos;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.TXTRecord;

import java.util.List;
import java.util.Map;

/**
 * The {@code chaos} plugin. Answers CH TXT queries for {@code version.bind}, {@code id.server} and
 * related names (RFC 4892).
 */
final class ChaosPlugin implements Plugin {
    private static final int MAX_TXT_LENGTH = 255;

    private final Map<DomainName, List<ResourceRecord>> answers;

    ChaosPlugin(String version, List<String> authors, String host) {
        List<ResourceRecord> versions = txtRecords(List.of(version));
        List<ResourceRecord> hosts = txtRecords(List.of(host));
        this.answers =
                Map.of(
                        DomainName.parse("version.bind."),
                        versions,
                        DomainName.parse("version.server."),
                        versions,
                        DomainName.parse("authors.bind."),
                        txtRecords(authors),
                        DomainName.parse("hostname.bind."),
                        hosts,
                        DomainName.parse("id.server."),
                        hosts);
    }

    private static List<ResourceRecord> txtRecords(List<String> texts) {
        return texts.stream()
                .map(text ->
                        text.length() > MAX_TXT_LENGTH ? text.substring(0, MAX_TXT_LENGTH) : text)
                .map(text -> ResourceRecord.of(new TXTRecord(Name.root, DClass.CH, 0, text)))
                .toList();
    }

    @Override
    public String name() {
        return "chaos";
    }

    @Override
    public boolean servesChaos() {
        return true;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Query query = request.query();
        if (query.recordClass() != RecordType.CLASS_CHAOS || query.type() != RecordType.TXT) {
            return next.handle(request);
        }
        List<ResourceRecord> records = answers.get(query.name());
        return records == null
                ? next.handle(request)
                : Reply.empty(0, 0, name(), "")
                        .withSections(
                                records.stream()
                                        .map(record -> record.withOwner(query.name()))
                                        .toList(),
                                List.of(),
                                List.of());
    }
}
