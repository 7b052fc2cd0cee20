package dev.portolan.dns.plugin.dnstap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.QueryEncoder;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

class DnstapSetupTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "dnstap dnstap.sock",
                "dnstap dnstap.sock full",
                "dnstap unix://dnstap.sock full 1 4096",
                "dnstap tcp://127.0.0.1:6000",
                "dnstap tcp://[::1]:6000",
                "dnstap tls://example.com:6000 {\nskipverify\n}",
                "dnstap a.sock {\nidentity A\nversion V\nextra {type}\n}\ndnstap b.sock",
                "dnstap dnstap.sock {\nmessage_types CLIENT_QUERY UPDATE_RESPONSE\n}",
            })
    void acceptsCoreDnsSyntax(String directives) {
        assertThat(problems(directives)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    dnstap                                  | Wrong argument count
                    dnstap {;identity A;}                   | Wrong argument count
                    dnstap d.sock whole                     | expected 'full' after the socket
                    dnstap d.sock full 1025                 | 1025 must be between 1 and 1024
                    dnstap d.sock full 1 0                  | 0 must be between 1 and 4096
                    dnstap tcp://127.0.0.1                  | invalid socket address
                    dnstap udp://127.0.0.1:6000             | invalid socket address
                    dnstap tcp://127.0.0.1:66000            | invalid socket address
                    dnstap d.sock {;identity;}              | Wrong argument count
                    dnstap d.sock {;message_types;}         | Wrong argument count
                    dnstap d.sock {;message_types QUERY;}   | unknown message type QUERY
                    dnstap d.sock {;identitiy A;}           | identitiy
                    """)
    void rejectsInvalidDirectives(String directives, String expectedMessage) {
        assertThat(problems(directives.replace(';', '\n')))
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem).contains("plugin/dnstap").contains(expectedMessage));
    }

    private static List<String> problems(String directives) {
        return DnsServer.check(Corefile.parse(". {\n" + directives + "\n}"), DnsOptions.DEFAULT)
                .stream()
                .map(Object::toString)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void reencodedQueryDecodesToOriginal(int seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 1000; i++) {
            Query query = randomQuery(random);
            byte[] message = QueryEncoder.encode(query);

            assertThat(QueryDecoder.decode(message, message.length))
                    .as("seed %s, query %s", seed, i)
                    .isEqualTo(new QueryDecoder.Result.Valid(query));
        }
    }

    private static Query randomQuery(SplittableRandom random) {
        byte[] cookie = new byte[8];
        random.nextBytes(cookie);
        return new Query(
                random.nextInt(0x10000),
                0,
                random.nextBoolean() ? 0x0110 : 0x0020,
                DomainName.parse("wWw" + random.nextInt() + ".Example.org."),
                1 + random.nextInt(30),
                1,
                random.nextBoolean()
                        ? Optional.empty()
                        : Optional.of(
                                new Query.Edns(
                                        1232,
                                        0,
                                        random.nextBoolean(),
                                        List.of(new EdnsOption(EdnsOption.COOKIE, cookie)))));
    }
}
