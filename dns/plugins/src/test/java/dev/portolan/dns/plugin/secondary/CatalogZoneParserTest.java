package dev.portolan.dns.plugin.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.ZoneFile;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Tests which zones a catalog zone (RFC 9432) lists. Only version 2 is supported, and only PTR
 * records directly below {@code zones} count.
 */
class CatalogZoneParserTest {
    @ParameterizedTest
    @CsvSource({
        "2, .,                         example.com. example.org. lab.example.org.",
        "2, example.org.,              example.org. lab.example.org.",
        "2, example.com. example.net., example.com.",
        "1, .,                         none",
    })
    void listsMemberZonesWithinAllowedDomains(String version, String allowed, String members)
            throws IOException {
        var catalog =
                ZoneFile.parse(
                        """
                        @           0 SOA invalid. invalid. 1 3600 600 86400 0
                        @           0 NS  invalid.
                        version     0 TXT "%s"
                        a1.zones    0 PTR example.org.
                        a2.zones    0 PTR example.com.
                        a3.zones    0 PTR lab.example.org.
                        x.a3.zones  0 PTR no.member.example.org.
                        """
                                .formatted(version),
                        DomainName.parse("catalog.example."));
        List<DomainName> domains =
                Arrays.stream(allowed.split(" ")).map(DomainName::parse).toList();

        assertThat(
                        CatalogZoneParser.memberZones(catalog, domains)
                                .map(found ->
                                        found.keySet().stream()
                                                .map(DomainName::toString)
                                                .sorted()
                                                .collect(Collectors.joining(" ")))
                                .orElse("none"))
                .isEqualTo(members);
    }
}
