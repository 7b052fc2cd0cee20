package dev.portolan.dns.plugin.auto;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

class AutoPluginTest {
    private static final String ZONE = "@ 60 SOA ns hostmaster 1 2 3 4 5\nwww 60 A 192.0.2.1\n";

    @TempDir private Path directory;

    static List<JsonNode> cases() {
        return ConformanceCases.select("dns", json -> json.path("kind").asText().equals("auto"));
    }

    /**
     * In each case, {@code names} lists the zone files and {@code origins} lists the directive's
     * zones.
     */
    @ParameterizedTest
    @MethodSource("cases")
    void answersOnlyNamesCoveredByBothDirectiveAndZoneFile(JsonNode json) throws IOException {
        JsonNode fields = json.path("fields");
        for (JsonNode name : fields.path("names")) {
            Files.writeString(directory.resolve("db." + name.asText()), ZONE);
        }
        List<String> origins = new ArrayList<>();
        fields.path("origins").forEach(origin -> origins.add(origin.asText()));

        Reply reply = resolve(plugin(scanDirectory(), origins), fields.path("qname").asText());

        if (fields.path("hasZone").asBoolean()) {
            assertThat(reply.source()).isEqualTo("auto");
            assertThat(reply.code()).isNotEqualTo(ResponseCode.REFUSED);
        } else if (fields.path("shouldRefuse").asBoolean()) {
            assertThat(reply.source()).isEqualTo("auto");
            assertThat(reply.code()).isEqualTo(ResponseCode.REFUSED);
        } else {
            assertThat(reply.source()).isEqualTo("next");
        }
    }

    @Test
    void rescanLoadsNewFilesAndDropsDeletedOnes() throws IOException {
        ZoneDirectory zones = scanDirectory();
        AutoPlugin plugin = plugin(zones, List.of("."));
        assertThat(resolve(plugin, "www.example.org.").code()).isEqualTo(ResponseCode.REFUSED);

        Path file = directory.resolve("more").resolve("db.example.org");
        Files.createDirectory(file.getParent());
        Files.writeString(file, ZONE);
        zones.rescan();
        assertThat(resolve(plugin, "www.example.org.").answers()).hasSize(1);

        Files.delete(file);
        zones.rescan();
        assertThat(resolve(plugin, "www.example.org.").code()).isEqualTo(ResponseCode.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({
        "db\\.(.*),          {1},             db.example.org,      example.org.",
        "db\\.(.*),          {1},             named.conf,          ''",
        "(.*)\\.zone,        {1}.example.org, lab.zone,            lab.example.org.",
        "(\\w+)-(\\w+)\\.db, {2}.{1},         org-example.db,      example.org.",
        "db\\.(.*),          {1},             db.a..b,             ''",
    })
    void derivesOriginFromFileName(String pattern, String origin, String file, String zone) {
        assertThat(
                        new ZoneFilePattern(Pattern.compile(pattern), origin)
                                .zoneOf(file)
                                .map(DomainName::toString)
                                .orElse(""))
                .isEqualTo(zone);
    }

    @Test
    void servesAZoneBehindALinkBeforeItIsAnnounced() throws IOException {
        Path real = Files.createDirectory(directory.resolve("real"));
        Files.writeString(real.resolve("db.example.org"), ZONE);
        var changes = new ZoneChangeNotifier();
        var zones =
                new ZoneDirectory(
                        Files.createSymbolicLink(directory.resolve("link"), real),
                        ZoneFilePattern.DEFAULT,
                        changes);
        List<Boolean> served = new ArrayList<>();
        var _ = changes.subscribe(zone -> served.add(zones.zones().get(zone).isPresent()));

        zones.rescan();

        assertThat(served).containsExactly(true);
    }

    private ZoneDirectory scanDirectory() {
        var zones = new ZoneDirectory(directory, ZoneFilePattern.DEFAULT, new ZoneChangeNotifier());
        zones.rescan();
        return zones;
    }

    private static AutoPlugin plugin(ZoneDirectory zones, List<String> origins) {
        return new AutoPlugin(
                List.of(
                        new AutoPlugin.ServedDirectory(
                                origins.stream().map(DomainName::parse).toList(),
                                zones,
                                new ZoneResponder("auto", List.of(), AnswerRules.COREDNS))));
    }

    private static Reply resolve(AutoPlugin plugin, String name) {
        return plugin.serve(
                DnsTestRequests.of(Query.of(DomainName.parse(name), RecordType.A)),
                request -> Reply.failure(ResponseCode.SERVFAIL, "next", ""));
    }
}
