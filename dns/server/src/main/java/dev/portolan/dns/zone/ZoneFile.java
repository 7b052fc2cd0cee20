package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import org.xbill.DNS.Master;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A reader for zone files (RFC 1035 §5). Supports {@code $ORIGIN}, {@code $TTL}, {@code $INCLUDE}
 * and {@code $GENERATE}.
 */
public final class ZoneFile {
    private ZoneFile() {}

    /**
     * Reads a zone file.
     *
     * @param origin the zone name, and the initial origin of relative names
     * @throws IOException if the file is unreadable or invalid; syntax errors include the file and
     *     line
     */
    public static Zone read(Path file, DomainName origin) throws IOException {
        try (InputStream text = new BufferedInputStream(Files.newInputStream(file))) {
            var records = readRecords(new Master(file.toString(), origin.toName()));
            requireClosedParentheses(text);
            return Zone.of(origin, records);
        } catch (ZoneException e) {
            throw new ZoneException(file + ": " + e.getMessage());
        }
    }

    /** Returns the file's serial, reading only up to the SOA record. */
    public static long serial(Path file, DomainName origin) throws IOException {
        try (var master = new Master(file.toString(), origin.toName())) {
            for (Record next = master.nextRecord(); next != null; next = master.nextRecord()) {
                if (next instanceof SOARecord soa) {
                    return soa.getSerial();
                }
            }
            throw new ZoneException(file + ": no SOA record for " + origin);
        }
    }

    /** Parses a zone from text in zone file syntax. */
    public static Zone parse(String text, DomainName origin) throws IOException {
        var input = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        var records = readRecords(new Master(input, origin.toName()));
        input.reset();
        requireClosedParentheses(input);
        return Zone.of(origin, records);
    }

    /** Rejects unclosed parentheses, which dnsjava silently closes at the end of the file. */
    private static void requireClosedParentheses(InputStream text) throws IOException {
        int line = 1;
        int depth = 0;
        int openingLine = 0;
        boolean isQuoted = false;
        boolean isComment = false;
        for (int next = text.read(); next >= 0; next = text.read()) {
            if (next == '\n') {
                line++;
                isComment = false;
                isQuoted = false;
            } else if (!isComment && next == '\\') {
                var _ = text.skip(1);
            } else if (!isComment && next == '"') {
                isQuoted = !isQuoted;
            } else if (!isComment && !isQuoted) {
                isComment = next == ';';
                openingLine = next == '(' && depth == 0 ? line : openingLine;
                depth += next == '(' ? 1 : next == ')' ? -1 : 0;
            }
        }
        if (depth > 0) {
            throw new ZoneException(
                    "line " + openingLine + ": a parenthesis is opened and never closed");
        }
    }

    private static List<ResourceRecord> readRecords(Master master) throws IOException {
        try (master) {
            List<ResourceRecord> records = new ArrayList<>();
            for (Record next = master.nextRecord(); next != null; next = master.nextRecord()) {
                records.add(ResourceRecord.of(next));
            }
            return records;
        } catch (IllegalArgumentException e) {
            throw new ZoneException(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            throw new ZoneException("$INCLUDE leads back to a file that includes it");
        }
    }
}
