package dev.portolan.dns.plugin.template;

import dev.portolan.dns.template.GoTemplate;
import dev.portolan.dns.template.TemplateException;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.TTL;
import org.xbill.DNS.Tokenizer;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A Go template that produces one resource record per query. A template without actions is parsed
 * into a record only once.
 */
final class RecordTemplate {
    private static final long DEFAULT_TTL_SECONDS = 3600;

    private final GoTemplate template;
    private final Optional<ResourceRecord> constant;

    RecordTemplate(GoTemplate template) {
        this.template = template;
        this.constant = template.constantOutput().flatMap(RecordTemplate::tryParse);
    }

    /** Returns empty for an invalid record. As in CoreDNS, the error is reported at query time. */
    private static Optional<ResourceRecord> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns true if the record may be a CNAME, whose target needs another lookup. */
    boolean mayBeCname() {
        return template.toString().toUpperCase(Locale.ROOT).contains("CNAME");
    }

    /**
     * Builds the record for a query.
     *
     * @throws TemplateException if the template fails to execute
     * @throws IOException if the output is not a valid record
     */
    ResourceRecord render(TemplateMatch match) throws IOException {
        if (constant.isPresent()) {
            return restoreQueryCase(match, constant.get());
        }
        return restoreQueryCase(match, parse(template.execute(match)));
    }

    /**
     * Restores the letter case of the query name in the owner name, for clients that randomize it
     * (DNS 0x20).
     */
    private static ResourceRecord restoreQueryCase(TemplateMatch match, ResourceRecord record) {
        DomainName queryName = match.request().query().name();
        return record.owner().equals(queryName) ? record.withOwner(queryName) : record;
    }

    /**
     * Parses a zone file line (RFC 1035 §5.1) with the root as origin. TTL and class are optional
     * and may appear in either order.
     */
    private static ResourceRecord parse(String text) throws IOException {
        var tokenizer = new Tokenizer(text);
        Name owner = tokenizer.getName(Name.root);
        long ttl = DEFAULT_TTL_SECONDS;
        int recordClass = RecordType.CLASS_IN;
        while (true) {
            String token = tokenizer.getString();
            OptionalInt type = RecordType.parse(token);
            OptionalInt parsedClass = RecordClass.parse(token);
            if (parsedClass.isPresent() && parsedClass.getAsInt() != RecordClass.ANY) {
                recordClass = parsedClass.getAsInt();
            } else if (type.isPresent()) {
                return ResourceRecord.of(
                        Record.fromString(
                                owner, type.getAsInt(), recordClass, ttl, tokenizer, Name.root));
            } else {
                ttl = parseTtl(token);
            }
        }
    }

    private static long parseTtl(String token) throws IOException {
        try {
            return TTL.parseTTL(token);
        } catch (NumberFormatException e) {
            throw new IOException("not a TTL: \"" + token + "\"", e);
        }
    }

    /** Returns the source text. */
    @Override
    public String toString() {
        return template.toString();
    }
}
