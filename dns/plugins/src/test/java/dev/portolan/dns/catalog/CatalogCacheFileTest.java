package dev.portolan.dns.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Tests the on-disk catalog of exported services, from which a name server starts while the control
 * cluster is unreachable. The file's age is the time since its content was last confirmed to be up
 * to date, so a confirmation must not refresh a file that holds an older catalog.
 */
class CatalogCacheFileTest {
    private static final Namespace SHOP = new Namespace("shop");
    private static final int SERVICES = 500;

    @TempDir private Path directory;
    private final CatalogBuilder builder = new CatalogBuilder();
    private long revision;

    @Test
    void reloadedCatalogGivesSameAnswers() {
        ServiceCatalog before = sampleCatalog();

        ServiceCatalog after = roundTrip(before).orElseThrow();

        assertThat(after.revision()).isEqualTo(before.revision());
        assertThat(after.size()).isEqualTo(SERVICES);
        assertThat(after.hasNamespace(SHOP)).isTrue();
        assertThat(after.globalNames().service("shop.example.org")).isPresent();
        ClientLocation client =
                after.locate(InetAddress.ofLiteral("127.20.1.7").getAddress())
                        .orElseThrow()
                        .location();
        for (int i = 0; i < SERVICES; i++) {
            ServiceName name = new ServiceName(SHOP, "web-" + i);
            assertThat(after.resolve(name, client)).isEqualTo(before.resolve(name, client));
            assertThat(after.resolve(name, client).orElseThrow())
                    .isInstanceOfSatisfying(
                            ServiceAnswer.Addresses.class,
                            answer -> assertThat(answer.addresses()).hasSize(1));
        }
    }

    /** Truncates the file and corrupts single bytes at random offsets. */
    @Test
    void ignoresCorruptFile() throws IOException {
        assertThat(roundTrip(sampleCatalog())).isPresent();
        byte[] intact = Files.readAllBytes(file());
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 40; i++) {
            byte[] corrupt =
                    i % 2 == 0
                            ? Arrays.copyOf(intact, random.nextInt(intact.length))
                            : intact.clone();
            if (corrupt.length == intact.length) {
                corrupt[random.nextInt(i < 20 ? 60 : intact.length)] ^=
                        (byte) (1 + random.nextInt(255));
            }
            Files.write(file(), corrupt);
            try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file())) {
                assertThat(cacheFile.read()).isEmpty();
            }
        }
    }

    @Test
    void ageFollowsModificationTime() throws IOException {
        assertThat(roundTrip(sampleCatalog())).isPresent();
        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file())) {
            assertThat(cacheFile.age(Instant.now())).isLessThan(Duration.ofMinutes(1));
            Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minusSeconds(7200)));
            assertThat(cacheFile.age(Instant.now())).isGreaterThanOrEqualTo(Duration.ofHours(2));
            Files.setLastModifiedTime(file(), FileTime.from(Instant.now().plusSeconds(7200)));
            assertThat(cacheFile.age(Instant.now()))
                    .as("age of a file with a modification time in the future")
                    .isZero();
        }
    }

    @Test
    void confirmationResetsAgeOnlyAfterCatalogIsWritten() throws IOException {
        ServiceCatalog catalog = sampleCatalog();
        assertThat(roundTrip(catalog)).isPresent();
        Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minusSeconds(7200)));
        CatalogCacheFile cacheFile = CatalogCacheFile.open(file());
        cacheFile.confirm(Instant.now());
        assertThat(cacheFile.age(Instant.now()))
                .as("age before this instance has written a catalog")
                .isGreaterThan(Duration.ofHours(1));

        cacheFile.scheduleWrite(catalog);
        cacheFile.close();
        Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minusSeconds(7200)));
        cacheFile.confirm(Instant.now());

        assertThat(cacheFile.age(Instant.now())).isLessThan(Duration.ofMinutes(1));
    }

    private Path file() {
        return directory.resolve("names");
    }

    private Optional<ServiceCatalog> roundTrip(ServiceCatalog catalog) {
        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file())) {
            cacheFile.scheduleWrite(catalog);
        }
        try (CatalogCacheFile cacheFile = CatalogCacheFile.open(file())) {
            return cacheFile.read();
        }
    }

    private ServiceCatalog sampleCatalog() {
        for (String member : List.of("fra", "tyo")) {
            put(
                    ResourceType.MEMBER_CLUSTERS,
                    Namespace.NONE,
                    member,
                    """
                    "spec": {"endpoint": "https://x:1", "networks": ["127.20.%d.0/24"]}, "status": {"conditions":
                      [{"type": "Ready", "status": "True", "reason": "", "message": "",
                        "lastTransitionTime": "2026-01-01T00:00:00Z"}]}\
                    """
                            .formatted(member.equals("fra") ? 1 : 2));
        }
        for (int i = 0; i < SERVICES; i++) {
            put(ResourceType.SERVICE_EXPORTS, SHOP, "web-" + i, "\"spec\": {}");
            put(
                    ResourceType.MEMBER_SERVICES,
                    SHOP,
                    "web-" + i + ".fra",
                    """
                    "spec": {"service": "web-%d", "cluster": "fra", "importIps": ["2001:db8::%x"],
                      "clusterIps": ["10.0.0.1"]}\
                    """
                            .formatted(i, i + 1));
        }
        put(
                ResourceType.ZONE_DELEGATIONS,
                Namespace.NONE,
                "shop",
                "\"spec\": {\"zone\": \"example.org\", \"namespaces\": [\"shop\"]}");
        put(
                ResourceType.GLOBAL_NAMES,
                SHOP,
                "shop",
                "\"spec\": {\"hostname\": \"shop.example.org\", \"service\": \"web-1\"}");
        return builder.build(new Revision(revision));
    }

    private void put(ResourceType type, Namespace namespace, String name, String json) {
        revision++;
        builder.put(
                new StoredObject(
                        new ResourceKey(type, namespace, name),
                        new Revision(revision),
                        new Revision(revision),
                        Document.parse(
                                "{\"metadata\": {\"name\": \"%s\", \"namespace\": \"%s\"}, %s}"
                                        .formatted(name, namespace, json))));
    }
}
