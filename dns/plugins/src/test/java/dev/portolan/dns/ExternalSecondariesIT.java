package dev.portolan.dns;

import static dev.portolan.dns.fixture.DnsTools.dig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.ExternalNameServer;
import dev.portolan.dns.fixture.VersionedZone;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Tests BIND, NSD and Knot as secondaries of a file zone and of the cluster set zone: AXFR, then
 * NOTIFY and IXFR, all signed with TSIG.
 */
@Timeout(120)
@Tag("slow")
class ExternalSecondariesIT {
    private static final String SECRET = "c2VjcmV0IG9mIHRoZSB0ZXN0IG9mIHRyYW5zZmVycyE=";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir private Path directory;
    private final DnsTestStore store = new DnsTestStore();
    private final DnsTestFederation federation = new DnsTestFederation(store);
    private int port;
    private int secondaryPort;
    private DnsServer primary;

    @BeforeEach
    void start() throws IOException {
        port = LoopbackPorts.allocate();
        secondaryPort = LoopbackPorts.allocate();
        writeZone(1);
        federation
                .member("fra", "10.20.0.0/16", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "192.0.2.10", 2);
        for (int i = 0; i < 20; i++) {
            federation
                    .export("boutique", "shop" + i)
                    .headless("boutique", "shop" + i, "fra", "10.20.1." + i + " pod");
        }
        primary =
                DnsServer.start(
                        DnsOptions.DEFAULT,
                        Corefile.parse(
                                """
                                (secondaries) {
                                    bind 127.0.0.1
                                    tsig {
                                        secret transfers. %3$s
                                        require AXFR IXFR
                                    }
                                    transfer {
                                        to 127.0.0.1:%4$d
                                        key transfers.
                                    }
                                }
                                example.org:%1$d {
                                    import secondaries
                                    root "%2$s"
                                    file db.example.org {
                                        reload 1s
                                    }
                                }
                                clusterset.local:%1$d {
                                    import secondaries
                                    portolan
                                }
                                """
                                        .formatted(port, directory, SECRET, secondaryPort)),
                        store,
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        InstantSource.system(),
                        new SplittableRandom(1));
        await().atMost(TIMEOUT).until(() -> primary.catalog().current().isPresent());
    }

    @AfterEach
    void stop() {
        primary.close();
    }

    @Test
    void bindReplicatesBothZones() throws Exception {
        try (ExternalNameServer bind =
                ExternalNameServer.bind(
                        directory,
                        """
                        options {
                            directory "%1$s";
                            listen-on port %2$d { 127.0.0.1; };
                            listen-on-v6 { none; };
                            pid-file none;
                            session-keyfile none;
                            recursion no;
                            dnssec-validation no;
                        };
                        controls {};
                        key transfers. { algorithm hmac-sha256; secret "%4$s"; };
                        zone example.org {
                            type secondary; file "example.org";
                            primaries { 127.0.0.1 port %3$d key transfers.; };
                        };
                        zone clusterset.local {
                            type secondary; file "clusterset.local";
                            primaries { 127.0.0.1 port %3$d key transfers.; };
                        };
                        """
                                .formatted(directory, secondaryPort, port, SECRET))) {
            assertReplicatesBothZones();
            assertThat(bind.log())
                    .containsPattern("example.org.* 1004 records")
                    .containsPattern("example.org.* 6 records")
                    .containsPattern("clusterset.local.* 6 records");
        }
    }

    @Test
    void nsdReplicatesBothZones() throws Exception {
        try (ExternalNameServer nsd =
                ExternalNameServer.nsd(
                        directory,
                        """
                        server:
                            ip-address: 127.0.0.1
                            port: %2$d
                            server-count: 1
                            verbosity: 2
                            username: ""
                            chroot: ""
                            zonesdir: "%1$s"
                            database: ""
                            pidfile: "%1$s/nsd.pid"
                            xfrdfile: "%1$s/xfrd.state"
                            xfrdir: "%1$s"
                            zonelistfile: "%1$s/zone.list"
                        remote-control:
                            control-enable: no
                        key:
                            name: transfers.
                            algorithm: hmac-sha256
                            secret: "%4$s"
                        pattern:
                            name: ours
                            zonefile: "copy.%%s"
                            request-xfr: 127.0.0.1@%3$d transfers.
                            allow-notify: 127.0.0.1 transfers.
                        zone:
                            name: example.org
                            include-pattern: ours
                        zone:
                            name: clusterset.local
                            include-pattern: ours
                        """
                                .formatted(directory, secondaryPort, port, SECRET))) {
            assertReplicatesBothZones();
            assertThat(nsd.log())
                    .containsPattern("example.org.* serial 2 .* of [0-9]{3} bytes")
                    .containsPattern("clusterset.local.* of [0-9]{3} bytes");
        }
    }

    @Test
    void knotReplicatesBothZones() throws Exception {
        try (ExternalNameServer knot =
                ExternalNameServer.knot(
                        directory,
                        """
                        server:
                            listen: 127.0.0.1@%2$d
                            rundir: "%1$s"
                            udp-workers: 1
                            tcp-workers: 1
                            background-workers: 1
                        log:
                          - target: stdout
                            any: info
                        database:
                            storage: "%1$s"
                            journal-db-max-size: 16M
                            kasp-db-max-size: 16M
                            timer-db-max-size: 16M
                        key:
                          - id: transfers.
                            algorithm: hmac-sha256
                            secret: %4$s
                        remote:
                          - id: ours
                            address: 127.0.0.1@%3$d
                            key: transfers.
                        acl:
                          - id: notified
                            address: 127.0.0.1
                            key: transfers.
                            action: notify
                        template:
                          - id: default
                            storage: "%1$s"
                            file: "copy.%%s"
                            master: ours
                            acl: notified
                        zone:
                          - domain: example.org
                          - domain: clusterset.local
                        """
                                .formatted(directory, secondaryPort, port, SECRET))) {
            assertReplicatesBothZones();
            assertThat(knot.log())
                    .containsPattern("example.org.* IXFR, incoming.* finished")
                    .containsPattern("clusterset.local.* IXFR, incoming.* finished");
        }
    }

    private void assertReplicatesBothZones() throws Exception {
        awaitAnswer("host-0.example.org", "10.0.0.1");
        awaitAnswer("cart.boutique.svc.clusterset.local", "192.0.2.10");
        assertThat(querySecondary("_http._tcp.shop7.boutique.svc.clusterset.local", "SRV"))
                .containsExactly("0 100 80 pod.fra.shop7.boutique.svc.clusterset.local.");

        writeZone(2);
        awaitAnswer("host-0.example.org", "10.0.0.2");
        assertThat(querySecondary("host-999.example.org", "A")).containsExactly("10.9.3.231");

        federation.clusterIp("boutique", "cart", "fra", "10.41.0.7", "192.0.2.11", 2);
        awaitAnswer("cart.boutique.svc.clusterset.local", "192.0.2.11");
        assertThat(querySecondary("clusterset.local", "SOA"))
                .singleElement()
                .asString()
                .contains(" " + primary.catalog().current().orElseThrow().revision() + " ");
    }

    private void awaitAnswer(String name, String address) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(querySecondary(name, "A")).containsExactly(address));
    }

    private List<String> querySecondary(String name, String type) throws Exception {
        return dig(secondaryPort, "+short", name, type);
    }

    private void writeZone(int serial) throws IOException {
        VersionedZone.write(directory.resolve("db.example.org"), serial);
    }
}
