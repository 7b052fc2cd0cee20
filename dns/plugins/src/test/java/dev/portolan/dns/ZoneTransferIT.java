package dev.portolan.dns;

import static dev.portolan.dns.fixture.DnsTools.dig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** Tests zone transfers to dig, to a second Portolan server and to NSD. */
@Timeout(120)
class ZoneTransferIT {
    /** Enough records to need several messages. */
    private static final int HOSTS = 10_000;

    private static final String SECRET = "c2VjcmV0IG9mIHRoZSB0ZXN0IG9mIHRyYW5zZmVycyE=";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;
    private int port;
    private int secondaryPort;
    private DnsServer primary;

    @BeforeAll
    static void requirePrograms() {
        ExternalPrograms.require("dig");
    }

    @BeforeEach
    void start() throws IOException {
        port = LoopbackPorts.allocate();
        secondaryPort = LoopbackPorts.allocate();
        writeZone(1);
        writeCatalogZone(1, "example.org.");
        primary =
                startServer(
                        """
                        example.org:%1$d {
                            bind 127.0.0.1
                            root "%2$s"
                            file db.example.org {
                                reload 1s
                            }
                            transfer {
                                to 127.0.0.1:%3$d
                            }
                        }
                        catalog.example:%1$d {
                            bind 127.0.0.1
                            root "%2$s"
                            file db.catalog {
                                reload 1s
                            }
                            transfer {
                                to 127.0.0.1:%3$d
                            }
                        }
                        """
                                .formatted(port, directory, secondaryPort));
    }

    @AfterEach
    void stop() {
        primary.close();
    }

    @Test
    void digGetsTheWholeZoneInSeveralMessages() throws Exception {
        List<String> lines = dig(port, "+stats", "AXFR", "example.org");

        assertThat(lines).filteredOn(line -> line.contains(" IN A ")).hasSize(HOSTS + 1);
        assertThat(lines).filteredOn(line -> line.contains(" IN SOA ")).hasSize(2);
        assertThat(lines)
                .filteredOn(line -> line.startsWith(";; XFR size"))
                .singleElement()
                .asString()
                .contains((HOSTS + 4) + " records")
                .doesNotContain("messages 1,");
    }

    @Test
    void signsEveryMessageOfTsigTransfer() throws Exception {
        int signedPort = LoopbackPorts.allocate();
        try (DnsServer signed =
                startServer(
                        """
                        example.org:%d {
                            bind 127.0.0.1
                            root "%s"
                            file db.example.org
                            tsig {
                                secret transfers. %s
                                require all
                            }
                            transfer {
                                to *
                            }
                        }
                        """
                                .formatted(signedPort, directory, SECRET))) {
            assertThat(signed.addresses()).hasSize(1);

            List<String> lines =
                    dig(signedPort, "-y", "hmac-sha256:transfers:" + SECRET, "AXFR", "example.org");

            assertThat(lines).filteredOn(line -> line.contains(" IN A ")).hasSize(HOSTS + 1);
            assertThat(lines).noneMatch(line -> line.contains("Couldn't verify"));
            assertThat(dig(signedPort, "AXFR", "example.org"))
                    .anyMatch(line -> line.contains("Transfer failed"));
        }
    }

    @Test
    void ixfrReturnsOnlySoaIfClientIsCurrent() throws Exception {
        assertThat(dig(port, "+tcp", "+short", "IXFR=1", "example.org")).hasSize(1);
        assertThat(dig(port, "+tcp", "+short", "IXFR=0", "example.org")).hasSize(HOSTS + 4);
    }

    @Test
    void secondaryTransfersZoneAndFollowsNotify() throws Exception {
        try (DnsServer secondary =
                startServer(
                        """
                        example.org:%d {
                            bind 127.0.0.1
                            secondary {
                                transfer from 127.0.0.1:%d
                            }
                        }
                        """
                                .formatted(secondaryPort, port))) {
            assertThat(secondary.addresses()).hasSize(1);
            assertSecondaryTracksPrimary();
        }
    }

    @Test
    void secondaryTransfersMembersOfCatalogZone() throws Exception {
        try (DnsServer secondary =
                startServer(
                        """
                        .:%d {
                            bind 127.0.0.1
                            secondary catalog.example {
                                transfer from 127.0.0.1:%d
                                catalog
                            }
                        }
                        """
                                .formatted(secondaryPort, port))) {
            assertThat(secondary.addresses()).hasSize(1);
            assertSecondaryTracksPrimary();

            writeCatalogZone(2, "example.com.");

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(dig(secondaryPort, "host-9999.example.org"))
                                    .anyMatch(line -> line.contains("status: SERVFAIL")));
        }
    }

    @Test
    void nsdTransfersZoneAndFollowsNotify() throws Exception {
        Path configuration =
                Files.writeString(
                        directory.resolve("nsd.conf"),
                        """
                        server:
                            ip-address: 127.0.0.1
                            port: %1$d
                            server-count: 1
                            username: ""
                            chroot: ""
                            zonesdir: "%2$s"
                            database: ""
                            pidfile: "%2$s/nsd.pid"
                            xfrdfile: "%2$s/xfrd.state"
                            xfrdir: "%2$s"
                            zonelistfile: "%2$s/zone.list"
                        remote-control:
                            control-enable: no
                        zone:
                            name: example.org
                            zonefile: copied
                            request-xfr: AXFR 127.0.0.1@%3$d NOKEY
                            allow-notify: 127.0.0.1 NOKEY
                        """
                                .formatted(secondaryPort, directory, port));
        Process nsd =
                new ProcessBuilder(
                                ExternalPrograms.require("nsd").toString(),
                                "-d",
                                "-c",
                                configuration.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("nsd.log").toFile())
                        .start();
        try {
            assertSecondaryTracksPrimary();
        } finally {
            nsd.destroy();
            assertThat(nsd.waitFor(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    private void assertSecondaryTracksPrimary() throws Exception {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(dig(secondaryPort, "+short", "host-9999.example.org"))
                                .containsExactly("10.1.39.15"));

        writeZone(2);

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(dig(secondaryPort, "+short", "host-9999.example.org"))
                                .containsExactly("10.2.39.15"));
    }

    private void writeZone(int serial) throws IOException {
        var zone =
                new StringBuilder(
                        """
                        $TTL 60
                        @  SOA ns hostmaster %d 3600 600 86400 60
                        @  NS  ns
                        ns A   192.0.2.1
                        """
                                .formatted(serial));
        for (int i = 0; i < HOSTS; i++) {
            zone.append("host-%d A 10.%d.%d.%d%n".formatted(i, serial, i >> 8, i & 0xff));
        }
        Path temporary = Files.writeString(directory.resolve("next"), zone);
        Files.move(
                temporary,
                directory.resolve("db.example.org"),
                StandardCopyOption.REPLACE_EXISTING);
    }

    private void writeCatalogZone(int serial, String memberZone) throws IOException {
        String catalog =
                """
                @        0 SOA invalid. invalid. %d 3600 600 86400 0
                @        0 NS  invalid.
                version  0 TXT "2"
                a1.zones 0 PTR %s
                """
                        .formatted(serial, memberZone);
        Path temporary = Files.writeString(directory.resolve("next"), catalog);
        Files.move(temporary, directory.resolve("db.catalog"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static DnsServer startServer(String corefile) throws IOException {
        return DnsServer.start(
                DnsOptions.DEFAULT,
                Corefile.parse(corefile),
                new DnsTestStore(),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                InstantSource.system(),
                new SplittableRandom(1));
    }
}
