package dev.portolan.dns.plugin.tsig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.fixture.PluginUnderTest;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;

/**
 * Tests that the {@code tsig} plugin rejects input that could bypass verification: a second
 * directive in the server block, and a TSIG record without data.
 */
class TsigPluginTest {
    @Test
    void secondDirectiveCannotLiftARequirement() {
        assertThatThrownBy(() -> PluginUnderTest.of("tsig a.org {\nrequire all\n}\ntsig b.org"))
                .hasMessageContaining("only be used once per Server Block");
    }

    /** The flags are those of a query, a truncated query and an UPDATE. */
    @ParameterizedTest
    @ValueSource(strings = {"0000", "0200", "2800"})
    void emptyTsigRecordIsAFormatError(String flags) {
        String header = "0001" + flags + "0001000000000001";
        String question = "0000060001";
        String emptyTsig = "0000fa00ff000000000000";
        byte[] bytes = HexFormat.of().parseHex(header + question + emptyTsig);
        var decoded = (QueryDecoder.Result.Valid) QueryDecoder.decode(bytes, bytes.length);

        Reply reply =
                PluginUnderTest.of("tsig")
                        .query(decoded.query(), TestPluginChain::fallthroughReply);

        assertThat(reply.code()).isEqualTo(ResponseCode.FORMERR);
    }
}
