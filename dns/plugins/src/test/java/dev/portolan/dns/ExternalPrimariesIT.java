package dev.portolan.dns;

import static dev.portolan.dns.fixture.DnsTools.dig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.ExternalNameServer;
import dev.portolan.dns.fixture.VersionedZone;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.SplittableRandom;

/**
 * Tests this server as a secondary of BIND, NSD and Knot: AXFR, then NOTIFY and IXFR, all signed
 * with TSIG.
 */
@Timeout(120)
@Tag("slow")
class ExternalPrimariesIT {
    private static final String SECRET = "c2VjcmV0IG9mIHRoZSB0ZXN0IG9mIHRyYW5zZmVycyE=";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir private Path directory;
    private int port;
    private int primaryPort;

    @BeforeEach
    void start() throws IOException {
        port = LoopbackPorts.allocate();
        primaryPort = LoopbackPorts.allocate();
        writeZone(1);
    }

    @Test
    void replicatesZoneFromBind() throws Exception {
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
                            ixfr-from-differences yes;
                            notify explicit;
                            notify-delay 0;
                        };
                        controls {};
                        key transfers. { algorithm hmac-sha256; secret "%4$s"; };
                        zone example.org {
                            type primary; file "db.example.org";
                            allow-transfer { key transfers.; };
                            also-notify { 127.0.0.1 port %3$d key transfers.; };
                        };
                        """
                                .formatted(directory, primaryPort, port, SECRET))) {
            assertReplicatesFrom(bind);
            assertThat(bind.log())
                    .containsPattern("AXFR ended: .* 1004 records")
                    .containsPattern("IXFR ended: .* 6 records");
        }
    }

    @Test
    void replicatesZoneFromNsd() throws Exception {
        try (ExternalNameServer nsd =
                ExternalNameServer.nsd(
                        directory,
                        """
                        server:
                            ip-address: 127.0.0.1
                            port: %2$d
                            server-count: 1
                            verbosity: 3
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
                        zone:
                            name: example.org
                            zonefile: db.example.org
                            create-ixfr: yes
                            provide-xfr: 127.0.0.1 transfers.
                            notify: 127.0.0.1@%3$d transfers.
                        """
                                .formatted(directory, primaryPort, port, SECRET))) {
            assertReplicatesFrom(nsd);
            assertThat(nsd.log()).contains("axfr for example.org", "ixfr for example.org");
        }
    }

    @Test
    void replicatesZoneFromKnot() throws Exception {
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
                          - id: copied
                            address: 127.0.0.1
                            key: transfers.
                            action: transfer
                        zone:
                          - domain: example.org
                            storage: "%1$s"
                            file: db.example.org
                            zonefile-sync: -1
                            zonefile-load: difference
                            notify: ours
                            acl: copied
                        """
                                .formatted(directory, primaryPort, port, SECRET))) {
            assertReplicatesFrom(knot);
            assertThat(knot.log())
                    .containsPattern("AXFR, outgoing.* finished")
                    .containsPattern("IXFR, outgoing.* finished");
        }
    }

    private void assertReplicatesFrom(ExternalNameServer primary) throws Exception {
        try (DnsServer secondary =
                DnsServer.start(
                        DnsOptions.DEFAULT,
                        Corefile.parse(
                                """
                                example.org:%d {
                                    bind 127.0.0.1
                                    tsig {
                                        secret transfers. %s
                                        require_opcode NOTIFY
                                    }
                                    secondary {
                                        transfer from 127.0.0.1:%d
                                        key transfers.
                                    }
                                }
                                """
                                        .formatted(port, SECRET, primaryPort)),
                        new DnsTestStore(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        InstantSource.system(),
                        new SplittableRandom(1))) {
            assertThat(secondary.addresses()).hasSize(1);
            awaitAnswer("10.0.0.1");

            writeZone(2);
            primary.reload();

            awaitAnswer("10.0.0.2");
            assertThat(dig(port, "+short", "host-999.example.org")).containsExactly("10.9.3.231");
        }
    }

    private void awaitAnswer(String address) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(dig(port, "+short", "host-0.example.org"))
                                .containsExactly(address));
    }

    private void writeZone(int serial) throws IOException {
        VersionedZone.write(directory.resolve("db.example.org"), serial);
    }
}
