package dev.portolan.dns.plugin.dnssec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestFederation;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.model.fixture.ExternalPrograms;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DNSKEYRecord;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import java.util.SplittableRandom;

/** Validates signed responses with BIND's {@code delv}. */
@Timeout(60)
class DelvIT {
    @TempDir Path directory;

    private DnsServer server;

    @BeforeAll
    static void requirePrograms() {
        ExternalPrograms.require("delv");
    }

    @BeforeEach
    void start() throws Exception {
        DNSKEYRecord keySigningKey =
                DnssecKeyFiles.write(
                        directory.resolve("Kksk"), "clusterset.local.", DnssecKeyFiles.KSK_FLAGS);
        DnssecKeyFiles.write(
                directory.resolve("Kzsk"), "clusterset.local.", DnssecKeyFiles.ZSK_FLAGS);
        Files.writeString(
                directory.resolve("anchors.conf"),
                "trust-anchors { \"clusterset.local.\" static-key 257 3 13 \"%s\"; };\n"
                        .formatted(Base64.getEncoder().encodeToString(keySigningKey.getKey())));
        var store = new DnsTestStore();
        new DnsTestFederation(store)
                .member("fra", "127.20.1.0/24", true, "")
                .export("boutique", "cart")
                .clusterIp("boutique", "cart", "fra", "10.41.0.7", "127.20.1.10", 2);
        server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                """
                                clusterset.local:0 {
                                    bind 127.0.0.1
                                    cache
                                    dnssec {
                                        key file %s %s
                                    }
                                    portolan
                                }
                                """
                                        .formatted(
                                                directory.resolve("Kksk"),
                                                directory.resolve("Kzsk"))),
                        store,
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        Clock.systemUTC(),
                        new SplittableRandom(1));
        await().atMost(Duration.ofSeconds(10)).until(() -> server.catalog().current().isPresent());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void positiveResponsesValidate() throws Exception {
        assertThat(delv("cart.boutique.svc.clusterset.local.", "A"))
                .contains("; fully validated")
                .contains("127.20.1.10");
    }

    @Test
    void negativeResponsesValidate() throws Exception {
        assertThat(delv("cart.boutique.svc.clusterset.local.", "TXT"))
                .contains("; negative response, fully validated");
        assertThat(delv("nobody.boutique.svc.clusterset.local.", "A"))
                .contains("; negative response, fully validated");
    }

    private String delv(String name, String type) throws Exception {
        int port = server.addresses().get("dns://127.0.0.1:0").getPort();
        return DnsTools.run(
                "delv",
                "@127.0.0.1",
                "-p",
                Integer.toString(port),
                "-a",
                directory.resolve("anchors.conf").toString(),
                "+root=clusterset.local.",
                name,
                type);
    }
}
