package dev.portolan.dns.plugin.auto;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.plugin.ZoneChanges;
import dev.portolan.dns.plugin.file.ZoneReplies;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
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

    @TempDir private Path folder;

    static List<JsonNode> cases() {
        return Cases.select("dns-cases.json", json -> json.path("kind").asText().equals("auto"));
    }

    /**
 * In each case, {@code names} lists the zone files and {@code origins} lists the directive's zones.
 */
    @ParameterizedTest
    @MethodSource("cases")
    @EnabledIf("dev.portolan.dns.conformance.Cases#present")
    void answersWhereItsZonesAndThoseOfTheFolderMeet(JsonNode json) throws IOException {
        JsonNode fields = json.path("fields");
        for (JsonNode name : fields.path("names")) {
            Files.writeString(folder.resolve("db." + name.asText()), ZONE);
        }
        List<String> origins = new ArrayList<>();
        fields.path("origins").forEach(origin -> origins.add(origin.asText()));

        Reply reply = ask(plugin(folder(), origins), fields.path("qname").asText());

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
    void takesUpNewFilesAndForgetsThoseThatAreGone() throws IOException {
        ZoneFolder zones = folder();
        AutoPlugin plugin = plugin(zones, List.of("."));
        assertThat(ask(plugin, "www.example.org.").code()).isEqualTo(ResponseCode.REFUSED);

        Path file = folder.resolve("more").resolve("db.example.org");
        Files.createDirectory(file.getParent());
        Files.writeString(file, ZONE);
        zones.look();
        assertThat(ask(plugin, "www.example.org.").answers()).hasSize(1);

        Files.delete(file);
        zones.look();
        assertThat(ask(plugin, "www.example.org.").code()).isEqualTo(ResponseCode.REFUSED);
    }

    @ParameterizedTest
    @CsvSource({
        "db\\.(.*),          {1},             db.example.org,      example.org.",
        "db\\.(.*),          {1},             named.conf,          ''",
        "(.*)\\.zone,        {1}.example.org, lab.zone,            lab.example.org.",
        "(\\w+)-(\\w+)\\.db, {2}.{1},         org-example.db,      example.org.",
        "db\\.(.*),          {1},             db.a..b,             ''",
    })
    void aFilesNameSaysWhichZoneItHas(String pattern, String origin, String file, String zone) {
        assertThat(
                        new ZoneFileNames(Pattern.compile(pattern), origin)
                                .zoneOf(file)
                                .map(DomainName::toString)
                                .orElse(""))
                .isEqualTo(zone);
    }

    private ZoneFolder folder() {
        var zones = new ZoneFolder(folder, ZoneFileNames.DEFAULT, new ZoneChanges());
        zones.look();
        return zones;
    }

    private static AutoPlugin plugin(ZoneFolder zones, List<String> origins) {
        return new AutoPlugin(
                List.of(
                        new AutoPlugin.Served(
                                origins.stream().map(DomainName::parse).toList(),
                                zones,
                                new ZoneReplies("auto", List.of(), Rules.COREDNS))));
    }

    private static Reply ask(AutoPlugin plugin, String name) {
        return plugin.serve(
                Requests.of(Query.of(DomainName.parse(name), RecordType.A)),
                request -> Reply.failure(ResponseCode.SERVFAIL, "next", ""));
    }
}
