package dev.portolan.dns.plugin.tsig;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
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

import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Tests TSIG interoperability with {@code dig}. */
@Timeout(60)
class TsigIT {
    private static final String SECRET = "NoTCJU+DMqFWywaPyxSijrDEA/eC3nK0xi3AMEZuPVk=";

    private DnsServer server;

    @BeforeAll
    static void requirePrograms() {
        ExternalPrograms.require("dig");
    }

    @BeforeEach
    void start() throws IOException {
        server =
                DnsServer.start(
                        new DnsOptions(0, "127.0.0.1", Optional.empty()),
                        Corefile.parse(
                                """
                                auth.example:0 {
                                    bind 127.0.0.1
                                    tsig {
                                        secret auth.example.key. %s
                                        require all
                                    }
                                    whoami
                                }
                                """
                                        .formatted(SECRET)),
                        new DnsTestStore(),
                        new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                        Clock.systemUTC(),
                        new SplittableRandom(1));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void digVerifiesSignedResponse() throws Exception {
        for (String transport : List.of("+notcp", "+tcp")) {
            assertThat(dig(transport, "-y", "hmac-sha512:auth.example.key:" + SECRET))
                    .contains("status: NOERROR")
                    .contains("TSIG PSEUDOSECTION")
                    .doesNotContain("Couldn't verify signature");
        }
    }

    @Test
    void rejectsMissingOrWrongKey() throws Exception {
        assertThat(dig("+notcp")).contains("status: REFUSED");
        assertThat(dig("-y", "hmac-sha256:auth.example.key:c2VjcmV0"))
                .contains("status: NOTAUTH")
                .contains("BADSIG");
        assertThat(dig("-y", "hmac-sha256:other.key:" + SECRET))
                .contains("status: NOTAUTH")
                .contains("BADKEY");
    }

    private String dig(String... args) throws Exception {
        int port = server.addresses().get("dns://127.0.0.1:0").getPort();
        List<String> command = new ArrayList<>(List.of("@127.0.0.1", "-p", Integer.toString(port)));
        command.addAll(List.of(args));
        command.addAll(List.of("www.auth.example", "A"));
        return DnsTools.run("dig", command.toArray(String[]::new));
    }
}
