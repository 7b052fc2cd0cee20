package dev.portolan.dns.names;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.service.DnsEndpoint;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the entries of a DNSEndpoint, the ExternalDNS resource for static records, to resource
 * records. Targets are in zone file syntax (RFC 1035 §5). Has no side effects.
 */
public final class DnsEndpointParser {
    /** The default of ExternalDNS. */
    private static final long DEFAULT_TTL_SECONDS = 300;

    private static final int MAX_STRING_BYTES = 255;
    private static final Pattern TEXT_BYTE =
            Pattern.compile("\\\\\\d{3}|\\\\[ -~]|.", Pattern.DOTALL);

    /** Types that only the server of a zone can write. */
    private static final Set<Integer> SERVER_TYPES =
            Set.of(Type.SOA, Type.RRSIG, Type.NSEC, Type.NSEC3, Type.NSEC3PARAM);

    private DnsEndpointParser() {}

    /**
     * Returns one record for each target.
     *
     * @throws IllegalArgumentException with a message for the author, if the entry is invalid
     */
    public static List<ResourceRecord> parse(DnsEndpoint.Endpoint endpoint) {
        // The check that assigns each name to one namespace compares names and types as text, so
        // each may have only one spelling.
        DomainName owner = DomainName.parse(endpoint.dnsName());
        if (!owner.lowerCase().equals(endpoint.dnsName() + ".")) {
            throw new IllegalArgumentException(
                    "write dnsName as "
                            + owner.lowerCase()
                            + " or, if it is an international name, in Punycode");
        }
        int type = Type.value(endpoint.recordType());
        if (type <= 0
                || !Type.isRR(type)
                || SERVER_TYPES.contains(type)
                || !Type.string(type).equals(endpoint.recordType())) {
            throw new IllegalArgumentException(
                    "recordType must name a data type such as A, CNAME or TXT, not "
                            + endpoint.recordType());
        }
        if ((type == Type.CNAME || type == Type.DNAME) && endpoint.targets().size() > 1) {
            throw new IllegalArgumentException(
                    "a " + endpoint.recordType() + " has only one target");
        }
        long ttl = endpoint.recordTTL() == 0 ? DEFAULT_TTL_SECONDS : endpoint.recordTTL();
        return endpoint.targets().stream().map(target -> parse(owner, type, ttl, target)).toList();
    }

    private static ResourceRecord parse(DomainName owner, int type, long ttl, String target) {
        String data = type == Type.TXT || type == Type.SPF ? characterStrings(target) : target;
        try {
            return ResourceRecord.of(
                    Record.fromString(owner.toName(), type, DClass.IN, ttl, data, Name.root));
        } catch (IOException | RuntimeException e) { // dnsjava's parsers throw many unchecked types
            throw new IllegalArgumentException(
                    "invalid %s record (%s): \"%s\""
                            .formatted(Type.string(type), e.getMessage(), target),
                    e);
        }
    }

    /** Quotes bare text, and splits strings after 255 bytes as CoreDNS does in a zone file. */
    private static String characterStrings(String target) {
        boolean isUnquoted = !target.startsWith("\"");
        boolean inString = isUnquoted;
        int length = 0;
        var strings = new StringBuilder();
        Matcher bytes =
                TEXT_BYTE.matcher(
                        new String(
                                target.getBytes(StandardCharsets.UTF_8),
                                StandardCharsets.ISO_8859_1));
        while (bytes.find()) {
            String next = bytes.group();
            if (!isUnquoted && next.equals("\"")) {
                inString = !inString;
                length = 0;
                strings.append(next);
            } else if (inString) {
                if (length > 0 && length % MAX_STRING_BYTES == 0) {
                    strings.append("\" \"");
                }
                length++;
                strings.append(escape(next));
            } else {
                strings.append(next.isBlank() ? " " : next);
            }
        }
        return isUnquoted ? "\"" + strings + "\"" : strings.toString();
    }

    private static String escape(String oneByte) {
        char c = oneByte.charAt(0);
        boolean isPlain = c >= ' ' && c <= '~' && c != '"' && c != '\\';
        return isPlain || oneByte.length() > 1 ? oneByte : "\\" + c / 100 + c / 10 % 10 + c % 10;
    }
}
