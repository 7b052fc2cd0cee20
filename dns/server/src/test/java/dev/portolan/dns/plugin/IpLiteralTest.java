package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IpLiteralTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 192.0.2.1",
        "::, ::",
        "::1, ::1",
        "2001:0DB8:0:0:0:0:0:53, 2001:db8::53",
        "2001:db8:0:1:1:1:1:1, 2001:db8:0:1:1:1:1:1",
        "2001:0:0:1:0:0:0:1, 2001:0:0:1::1",
        "fe80:1::, fe80:1::",
        "::ffff:10.0.0.2, 10.0.0.2",
    })
    void formatsInShortestForm(String text, String shortest) {
        assertThat(IpLiteral.parse(text).map(IpLiteral::format)).contains(shortest);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"192.0.2", "192.0.2.256", "192.0.02.1", "2130706433", "1::2::3", "", "a"})
    void rejectsAddressesThatGoRejects(String text) {
        assertThat(IpLiteral.parse(text)).isEmpty();
    }
}
