package dev.portolan.dns.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.CatalogBuilder;
import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ServiceAnswer;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.discovery.ServiceName;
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

class KeptCatalogTest {
    private static final Namespace SHOP = new Namespace("shop");
    private static final int SERVICES = 500;

    @TempDir private Path folder;
    private final CatalogBuilder builder = new CatalogBuilder();
    private long revision;

    @Test
    void whatIsKeptAnswersAsBefore() {
        ServiceCatalog before = federation();

        ServiceCatalog after = readBack(before).orElseThrow();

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

    /**
 * Truncates the file and corrupts single bytes at random offsets.
 */
    @Test
    void aDamagedFileIsNone() throws IOException {
        assertThat(readBack(federation())).isPresent();
        byte[] whole = Files.readAllBytes(file());
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 40; i++) {
            byte[] damaged =
                    i % 2 == 0 ? Arrays.copyOf(whole, random.nextInt(whole.length)) : whole.clone();
            if (damaged.length == whole.length) {
                damaged[random.nextInt(i < 20 ? 60 : whole.length)] ^=
                        (byte) (1 + random.nextInt(255));
            }
            Files.write(file(), damaged);
            try (KeptCatalog kept = KeptCatalog.in(file())) {
                assertThat(kept.read()).isEmpty();
            }
        }
    }

    @Test
    void theFileIsAsOldAsWhatItHas() throws IOException {
        assertThat(readBack(federation())).isPresent();
        try (KeptCatalog kept = KeptCatalog.in(file())) {
            assertThat(kept.age(Instant.now())).isLessThan(Duration.ofMinutes(1));
            Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minusSeconds(7200)));
            assertThat(kept.age(Instant.now())).isGreaterThanOrEqualTo(Duration.ofHours(2));
            Files.setLastModifiedTime(file(), FileTime.from(Instant.now().plusSeconds(7200)));
            assertThat(kept.age(Instant.now())).as("age of a file with a modification time in the future").isZero();
        }
    }

    @Test
    void whatIsConfirmedIsYoungAgainOnceItIsInTheFile() throws IOException {
        ServiceCatalog catalog = federation();
        assertThat(readBack(catalog)).isPresent();
        Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minusSeconds(7200)));
        KeptCatalog kept = KeptCatalog.in(file());
        kept.confirm(Instant.now());
        assertThat(kept.age(Instant.now()))
                .as("age before this instance has written a catalog")
                .isGreaterThan(Duration.ofHours(1));

        kept.keep(catalog);
        kept.close();
        Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minusSeconds(7200)));
        kept.confirm(Instant.now());

        assertThat(kept.age(Instant.now())).isLessThan(Duration.ofMinutes(1));
    }

    private Path file() {
        return folder.resolve("names");
    }

    private Optional<ServiceCatalog> readBack(ServiceCatalog catalog) {
        try (KeptCatalog kept = KeptCatalog.in(file())) {
            kept.keep(catalog);
        }
        try (KeptCatalog kept = KeptCatalog.in(file())) {
            return kept.read();
        }
    }

    private ServiceCatalog federation() {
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
