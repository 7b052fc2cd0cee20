package dev.portolan.dns.plugin.geoip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.fixture.CorefilePlugins;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class GeoIpPluginTest {
    private static final Query QUERY = Query.of(DomainName.parse("www.example."), RecordType.A);

    @TempDir Path directory;
    private Path file;

    @BeforeEach
    void writeDatabase() throws IOException {
        file = directory.resolve("city.mmdb");
        MaxMindDbWriter.write(
                file,
                81,
                Map.of(
                        "city", Map.of("names", Map.of("en", "Cambridge")),
                        "country", Map.of("iso_code", "GB"),
                        "location", Map.of("latitude", 52.2242),
                        "subdivisions",
                                List.of(Map.of("iso_code", "ENG"), Map.of("iso_code", "CAM")),
                        "autonomous_system_number", 64496));
    }

    private Request requestWithMetadata(String options, String client, Query query) {
        Request request =
                DnsTestRequests.from(
                        InetAddress.ofLiteral(client), query, Request.InternalResolver.REFUSE_ALL);
        CorefilePlugins.of("geoip", "geoip " + file + " {\n" + options + "\n}")
                .addMetadata(request);
        return request;
    }

    @Test
    void exposesDatabaseFieldsAsMetadata() {
        Request request = requestWithMetadata("", "81.2.69.142", QUERY);

        Map.of(
                        "geoip/city/name", "Cambridge",
                        "geoip/country/code", "GB",
                        "geoip/country/is_in_european_union", "false",
                        "geoip/latitude", "52.2242",
                        "geoip/longitude", "",
                        "geoip/subdivisions/code", "ENG,CAM",
                        "geoip/asn/number", "64496")
                .forEach((label, value) ->
                        assertThat(request.metadata().get(label)).as(label).contains(value));
        assertThat(request.metadata().get("geoip/nonsense")).isEmpty();
    }

    @Test
    void unknownAddressHasEmptyCountry() {
        assertThat(
                        requestWithMetadata("", "82.2.69.142", QUERY)
                                .metadata()
                                .get("geoip/country/code"))
                .contains("");
        assertThat(
                        requestWithMetadata("", "2001:db8::1", QUERY)
                                .metadata()
                                .get("geoip/country/code"))
                .contains("");
    }

    @Test
    void usesClientSubnetOnlyWhenConfigured() {
        var subnet = new EdnsOption(EdnsOption.CLIENT_SUBNET, new byte[] {0, 1, 24, 0, 81, 2, 69});
        Query query = QUERY.withEdns(Optional.of(new Query.Edns(1232, 0, false, List.of(subnet))));

        assertThat(
                        requestWithMetadata("edns-subnet", "127.0.0.1", query)
                                .metadata()
                                .get("geoip/country/code"))
                .contains("GB");
        assertThat(requestWithMetadata("", "127.0.0.1", query).metadata().get("geoip/country/code"))
                .contains("");
    }

    @Test
    void rejectsMissingOrInvalidDatabase() throws IOException {
        Path notADatabase = Files.writeString(directory.resolve("other"), "something else");

        for (Path invalidPath : List.of(notADatabase, directory.resolve("nowhere"))) {
            assertThat(
                            DnsServer.check(
                                    Corefile.parse(".:0 {\ngeoip " + invalidPath + "\n}"),
                                    DnsOptions.DEFAULT))
                    .extracting(CorefileProblem::message)
                    .singleElement()
                    .asString()
                    .startsWith("plugin/geoip: failed to open database file " + invalidPath);
        }
    }
}
