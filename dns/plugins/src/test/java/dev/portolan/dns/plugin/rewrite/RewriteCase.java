package dev.portolan.dns.plugin.rewrite;

import static dev.portolan.dns.fixture.CorefilePlugins.quoted;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.conformance.ExpectedAnswer;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;

/** A row of the table-driven tests of CoreDNS's rewrite plugin, with typed access to its fields. */
record RewriteCase(JsonNode json) {
    static final String IPV4_CLIENT = "10.240.0.1";

    /**
     * Extracts the table name from the source reference {@code .../name_test.go:TABLE#ROW@LINE}.
     */
    String table() {
        return ConformanceCases.table(json);
    }

    JsonNode field(String field) {
        return json.path("fields").path(field);
    }

    boolean has(String field) {
        return json.path("fields").has(field);
    }

    String text(String field) {
        return field(field).asText();
    }

    DomainName name(String field) {
        return DomainName.parse(text(field));
    }

    int type(String field) {
        return RecordType.parse(text(field).replace("dns.Type", "")).orElseThrow();
    }

    int recordClass(String field) {
        return switch (text(field)) {
            case "dns.ClassINET" -> RecordType.CLASS_IN;
            case "dns.ClassCHAOS" -> RecordType.CLASS_CHAOS;
            case "dns.ClassANY" -> RecordClass.ANY;
            default -> field(field).asInt();
        };
    }

    /**
     * Parses records, which a row stores as Go calls: {@code {"call": "test.A", "args": ["..."]}}.
     */
    List<ResourceRecord> records(String field) throws IOException {
        List<ResourceRecord> records = new ArrayList<>();
        for (JsonNode call : field(field)) {
            records.add(
                    ResourceRecord.of(ExpectedAnswer.parse(call.path("args").path(0).asText())));
        }
        return records;
    }

    /** Returns the rule's arguments in Corefile syntax. */
    String args() {
        return quoteAndJoin(field("args"));
    }

    static String quoteAndJoin(JsonNode args) {
        return String.join(
                " ",
                StreamSupport.stream(args.spliterator(), false)
                        .map(arg -> quoted(arg.asText()))
                        .toList());
    }

    static Request request(Query query) {
        return request(query, IPV4_CLIENT, Request.InternalResolver.REFUSE_ALL);
    }

    /** Builds a request with the ports and server address that CoreDNS's tests use. */
    static Request request(Query query, String client, Request.InternalResolver resolver) {
        return new Request(
                query,
                new Request.ConnectionInfo(
                        new InetSocketAddress(InetAddress.ofLiteral(client), 40212),
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 53),
                        DnsTransport.UDP,
                        "dns://:53"),
                DomainName.ROOT,
                new QueryMetadata(),
                0,
                resolver);
    }

    @Override
    public String toString() {
        return json.path("id").asText() + " " + table();
    }
}
