package dev.portolan.dns.plugin.template;

import dev.portolan.dns.template.Template;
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
 * A Go template that produces one resource record per query. A template without actions is parsed into a record only once.
 */
final class RecordTemplate {
    private static final long DEFAULT_TTL = 3600;

    private final Template template;
    private final Optional<ResourceRecord> constant;

    RecordTemplate(Template template) {
        this.template = template;
        this.constant = template.constant().flatMap(RecordTemplate::readable);
    }

    /**
 * Returns empty for an invalid record. As in CoreDNS, the error is reported at query time.
 */
    private static Optional<ResourceRecord> readable(String text) {
        try {
            return Optional.of(read(text));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
 * Returns true if the record may be a CNAME, whose target needs another lookup.
 */
    boolean mayBeAlias() {
        return template.toString().toUpperCase(Locale.ROOT).contains("CNAME");
    }

    /**
 * Builds the record for a query.
 * @throws TemplateException if the template fails to execute
 * @throws IOException if the output is not a valid record
 */
    ResourceRecord record(Match match) throws IOException {
        if (constant.isPresent()) {
            return inCaseOf(match, constant.get());
        }
        return inCaseOf(match, read(template.fill(match)));
    }

    /**
 * Restores the letter case of the query name in the owner name, for clients that randomize it (DNS 0x20).
 */
    private static ResourceRecord inCaseOf(Match match, ResourceRecord record) {
        DomainName asked = match.request().query().name();
        return record.owner().equals(asked) ? record.withOwner(asked) : record;
    }

    /**
 * Parses a zone file line (RFC 1035 §5.1) with the root as origin. TTL and class are optional and may appear in either order.
 */
    private static ResourceRecord read(String text) throws IOException {
        var words = new Tokenizer(text);
        Name owner = words.getName(Name.root);
        long ttl = DEFAULT_TTL;
        int recordClass = RecordType.CLASS_IN;
        while (true) {
            String word = words.getString();
            OptionalInt type = RecordType.named(word);
            OptionalInt named = RecordClass.named(word);
            if (named.isPresent() && named.getAsInt() != RecordClass.ANY) {
                recordClass = named.getAsInt();
            } else if (type.isPresent()) {
                return ResourceRecord.of(
                        Record.fromString(
                                owner, type.getAsInt(), recordClass, ttl, words, Name.root));
            } else {
                ttl = ttl(word);
            }
        }
    }

    private static long ttl(String word) throws IOException {
        try {
            return TTL.parseTTL(word);
        } catch (NumberFormatException e) {
            throw new IOException("not a TTL: \"" + word + "\"", e);
        }
    }

    /**
 * Returns the source text.
 */
    @Override
    public String toString() {
        return template.toString();
    }
}
