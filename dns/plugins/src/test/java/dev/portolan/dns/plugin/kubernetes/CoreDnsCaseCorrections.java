package dev.portolan.dns.plugin.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.regex.Pattern;

/**
 * Corrects the expected records in CoreDNS's test tables to match a running CoreDNS. Its own tests
 * compare only the primary server of an SOA record, so the tables contain other SOA fields that it
 * never returns.
 */
final class CoreDnsCaseCorrections {
    private static final Pattern SOA_MINIMUM = Pattern.compile("( SOA .* 86400) \\d+$");
    private static final Pattern RELATIVE_OWNER = Pattern.compile("^(\\S*[^.\\s])(?=\\s)");

    private CoreDnsCaseCorrections() {}

    /**
     * Returns the corrected case. An {@code oracle} case was recorded from a running CoreDNS and
     * needs no correction.
     */
    static JsonNode apply(JsonNode json) {
        if (json.path("kind").asText().startsWith("oracle")) {
            return json;
        }
        ObjectNode copy = json.deepCopy();
        boolean isExternal = json.path("fixture").asText().equals("k8s_external");
        for (String section : new String[] {"answer", "ns", "extra"}) {
            if (!(copy.path(section) instanceof ArrayNode lines)) {
                continue;
            }
            for (int i = 0; i < lines.size(); i++) {
                String line = RELATIVE_OWNER.matcher(lines.get(i).asText()).replaceFirst("$1.");
                line = SOA_MINIMUM.matcher(line).replaceFirst("$1 5");
                lines.set(i, isExternal ? line.replace("hostmaster.", "hostmaster.dns.") : line);
            }
        }
        return copy;
    }
}
