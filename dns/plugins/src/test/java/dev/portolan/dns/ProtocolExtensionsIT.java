package dev.portolan.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.DnsTestStore;
import dev.portolan.dns.fixture.DnsTools;
import dev.portolan.dns.fixture.ExternalNameServer;
import dev.portolan.dns.server.UdpSettings;
import dev.portolan.model.fixture.LoopbackPorts;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tests DNS extensions with dig and kdig, and DNS cookie interoperability with BIND. The zone
 * {@code example.strict} serves the same file as {@code example.org}, but with the {@code strict}
 * directive, which follows the RFCs where CoreDNS does not.
 */
@Timeout(120)
class ProtocolExtensionsIT {
    private static final String SECRET = "e5e973e5a6b2a43f48e7dc849e37bfcf";
    private static final Pattern COOKIE = Pattern.compile("COOKIE: ([0-9a-f]{48})");

    private static final String ZONE =
            """
            $TTL 300
            @    SOA   ns hostmaster 1 3600 600 86400 60
            @    NS    ns
            ns   A     127.0.0.1
            @    HTTPS 1 . alpn=h2,h3
            @    A     192.0.2.1
            old  HTTPS 0 next
            next HTTPS 1 . alpn=h2
            next AAAA  2001:db8::8
            svc  SVCB  1 pool alpn=dot
            pool A     192.0.2.7
            """;

    /**
     * One case per line: a dig or kdig command, and a pattern that its output must match. A leading
     * {@code !} negates the pattern.
     */
    private static final String CASES =
            """
            dig  +nsid example.org SOA               | NSID: .*"ns1"
            kdig +nsid example.org SOA               | NSID: .*"ns1"
            dig  example.org SOA                     | !NSID
            dig  +tcp +keepalive example.org SOA     | TCP KEEPALIVE: 10.0 secs
            dig  +keepalive example.org SOA          | !TCP KEEPALIVE: 10
            dig  +tcp example.org SOA                | !TCP KEEPALIVE
            dig  +edns=1 +noednsneg example.org SOA  | BADVERS
            dig  +ednsopt=65001:01 example.org SOA   | NOERROR
            dig  +opcode=5 example.org SOA           | NOTIMP
            dig  ExAmPlE.oRg SOA                     | (?m)^ExAmPlE.oRg.*SOA
            dig  www.elsewhere.org A                 | REFUSED.*EDE: 20 .Not Authoritative
            dig  blocked.example A                   | REFUSED.*EDE: 15 .Blocked
            dig  +noedns blocked.example A           | !EDE
            dig  +tcp AXFR example.org               | Transfer failed
            dig  missing.example A                   | SERVFAIL.*EDE: 14 .Not Ready
            dig  down.example A                      | SERVFAIL.*EDE: 23 .Network Error
            dig  +ignore many.example.org A          | flags: qr aa tc
            dig  +ignore +noedns many.example.org A  | flags: qr aa tc.*MSG SIZE  rcvd: (4|50)
            dig  +ignore +bufsize=4096 many.example.org A | !flags: qr aa tc
            dig  many.example.org A                  | retrying in TCP.*ANSWER: 100
            kdig many.example.org A                  | ANSWER: 100
            dig  +ignore few.example.org SRV         | flags: qr aa tc
            dig  +ignore few.example.strict SRV      | ANSWER: 20, .*ADDITIONAL: [1-9]
            dig  +ignore few.example.strict SRV      | !flags: qr aa tc
            dig  +ignore many.example.strict A       | flags: qr aa tc
            dig  svc.example.org SVCB                | ADDITIONAL SECTION.*192.0.2.7
            dig  example.org HTTPS                   | !ADDITIONAL SECTION.*192.0.2.1
            dig  example.strict HTTPS                | ADDITIONAL SECTION.*192.0.2.1
            dig  old.example.strict HTTPS            | ADDITIONAL SECTION.*2001:db8::8.*HTTPS.1 .
            dig  +cookie example.org SOA             | COOKIE: [0-9a-f]{48} .good
            dig  +tcp +cookie example.org SOA        | COOKIE: [0-9a-f]{48} .good
            kdig +cookie example.org SOA             | COOKIE: [0-9A-F]{16}
            dig  +nocookie example.org SOA           | !COOKIE
            """;

    @TempDir private Path directory;

    @Test
    void digAndKdigSeeExpectedExtensions() throws Exception {
        int port = LoopbackPorts.allocate();
        int unusedPort = LoopbackPorts.allocate();
        String many =
                IntStream.range(0, 100)
                        .mapToObj("many A 10.0.0.%d%n"::formatted)
                        .collect(Collectors.joining());
        String few =
                IntStream.range(0, 20)
                        .mapToObj(i ->
                                """
                                few    SRV  0 0 80 few-%1$d
                                few-%1$d A    10.0.0.%1$d
                                few-%1$d AAAA 2001:db8::%1$d
                                """
                                        .formatted(i))
                        .collect(Collectors.joining());
        Files.writeString(directory.resolve("db"), ZONE + many + few);
        String corefile =
                """
                example.org:%1$d {
                    bind 127.0.0.1
                    nsid ns1
                    file %2$s/db
                }
                example.strict:%1$d {
                    strict
                    bind 127.0.0.1
                    file %2$s/db
                }
                blocked.example:%1$d {
                    bind 127.0.0.1
                    acl {
                        block
                    }
                    whoami
                }
                missing.example:%1$d {
                    bind 127.0.0.1
                    file %2$s/missing
                }
                down.example:%1$d {
                    bind 127.0.0.1
                    forward . 127.0.0.1:%3$d
                }
                """
                        .formatted(port, directory, unusedPort);
        try (DnsServer server = startServer(corefile, new UdpSettings(true, Optional.empty(), 0))) {
            assertThat(server.addresses()).hasSize(1);
            List<String> failures = new ArrayList<>();
            for (String line : CASES.lines().toList()) {
                String[] row = line.split(" +\\| ", 2);
                String output = runClient(port, row[0].split(" +"));
                boolean negated = row[1].startsWith("!");
                String pattern = negated ? row[1].substring(1) : row[1];
                boolean found = Pattern.compile("(?s)" + pattern).matcher(output).find();
                if (found == negated) {
                    failures.add(line + "\n" + output);
                }
            }
            assertThat(failures).isEmpty();
        }
    }

    /** If both servers share an address, a client can present one server's cookie to the other. */
    @Test
    void cookiesInteroperateWithBind() throws Exception {
        int port = LoopbackPorts.allocate();
        int peerPort = LoopbackPorts.allocate();
        Files.writeString(directory.resolve("db"), ZONE);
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
                                    cookie-algorithm siphash24;
                                    cookie-secret "%3$s";
                                    require-server-cookie yes;
                                };
                                controls {};
                                zone example.org { type primary; file "db"; };
                                """
                                        .formatted(directory, peerPort, SECRET));
                DnsServer server =
                        startServer(
                                "example.org:%d {%nbind 127.0.0.1%nfile %s/db%n}%n"
                                        .formatted(port, directory),
                                new UdpSettings(true, Optional.of(SECRET), 1))) {
            assertThat(server.addresses()).hasSize(1);
            await().atMost(Duration.ofSeconds(40))
                    .untilAsserted(() ->
                            assertThat(runClient(peerPort, "dig", "+cookie", "example.org", "SOA"))
                                    .as(bind.log())
                                    .contains("NOERROR"));

            String ownCookie =
                    cookie(runClient(port, "dig", "+tcp", "+cookie", "example.org", "SOA"));
            assertThat(
                            runClient(
                                    peerPort,
                                    "dig",
                                    "+nobadcookie",
                                    "+cookie=" + ownCookie,
                                    "example.org",
                                    "SOA"))
                    .contains("status: NOERROR");

            String bindCookie = cookie(runClient(peerPort, "dig", "+cookie", "example.org", "SOA"));
            for (int i = 0; i < 5; i++) {
                assertThat(
                                runClient(
                                        port,
                                        "dig",
                                        "+ignore",
                                        "+cookie=" + bindCookie,
                                        "example.org",
                                        "SOA"))
                        .as("a valid cookie bypasses the rate limit")
                        .contains("status: NOERROR", "ANSWER: 1");
            }
        }
    }

    private static String cookie(String output) {
        Matcher matcher = COOKIE.matcher(output);
        assertThat(matcher.find()).as(output).isTrue();
        return matcher.group(1);
    }

    private static String runClient(int port, String... command)
            throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("@127.0.0.1", "-p", Integer.toString(port), "+time=10"));
        arguments.addAll(List.of(command).subList(1, command.length));
        return DnsTools.run(command[0], arguments.toArray(String[]::new));
    }

    private static DnsServer startServer(String corefile, UdpSettings udp) throws IOException {
        return DnsServer.start(
                new DnsOptions(0, "127.0.0.1", Optional.empty(), udp),
                Corefile.parse(corefile),
                new DnsTestStore(),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT),
                InstantSource.system(),
                new SplittableRandom(1));
    }
}
