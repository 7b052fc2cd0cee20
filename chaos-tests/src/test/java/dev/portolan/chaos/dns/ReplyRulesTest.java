package dev.portolan.chaos.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.plugin.Transport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HexFormat;
import java.util.List;

/**
 * Tests each invariant with a response that has a single defect.
 */
class ReplyRulesTest {
    private static final byte[] QUERY = hex("1234 0100 0001 0000 0000 0000 0161 00 0001 0001");
    private static final byte[] REPLY = hex("1234 8100 0001 0000 0000 0000 0161 00 0001 0001");
    private static final String OPT = "00 0029 04d0 00000000 0000";

    @Test
    void aGoodReplyIsFine() {
        assertThat(ReplyRules.broken(QUERY, Transport.UDP, List.of(REPLY))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    1235 8100 0001 0000 0000 0000 0161 00 0001 0001, different ID
                    1234 0100 0001 0000 0000 0000 0161 00 0001 0001, QR bit or opcode
                    1234 8900 0001 0000 0000 0000 0161 00 0001 0001, QR bit or opcode
                    1234 8100 0001 0000 0000 0000 0141 00 0001 0001, different question
                    1234 8100 0001 0000 0000 0000 0161 00 0001 0001 00, section counts
                    1234 8100 0001 0001 0000 0000 0161 00 0001 0001, section counts
                    1234 8100 0001 0000 0000 0000 c00c 0001 0001, cannot be decoded
                    1234 8100 0000 0000 0000 0001 00 0029 04d0 00000000 0000, no question
                    1234 8100 0001 0000 0000 0001 0161 00 0001 0001 00 0029 04d0 00000000 0000, unsolicited OPT
                    """)
    void findsWhatIsWrong(String reply, String found) {
        assertThat(ReplyRules.broken(QUERY, Transport.UDP, List.of(hex(reply))))
                .hasValueSatisfying(what -> assertThat(what).contains(found));
    }

    @Test
    void nothingMayAnswerAnAnswerAndEverythingElseIsAnswered() {
        assertThat(ReplyRules.broken(REPLY, Transport.UDP, List.of(REPLY))).isPresent();
        assertThat(ReplyRules.broken(REPLY, Transport.UDP, List.of())).isEmpty();
        assertThat(ReplyRules.broken(QUERY, Transport.UDP, List.of())).isPresent();
        assertThat(ReplyRules.broken(QUERY, Transport.UDP, List.of(REPLY, REPLY))).isPresent();
    }

    @Test
    void aReplyIsNoLongerThanTheClientTakes() {
        byte[] longReply = withText(600);
        byte[] asking = hex("1234 0100 0001 0000 0000 0001 0161 00 0001 0001" + OPT);

        assertThat(ReplyRules.broken(QUERY, Transport.UDP, List.of(longReply)))
                .hasValueSatisfying(what -> assertThat(what).contains("512 are allowed"));
        assertThat(ReplyRules.broken(QUERY, Transport.TCP, List.of(longReply))).isEmpty();
        assertThat(ReplyRules.broken(asking, Transport.UDP, List.of(longReply))).isEmpty();
    }

    /**
 * Returns the valid response with one added record of an unknown type.
 */
    private static byte[] withText(int length) {
        byte[] header = REPLY.clone();
        header[7] = 1;
        return new WireWriter()
                .raw(header)
                .raw(hex("c00c fffe 0001 00000000"))
                .counted(new byte[length])
                .toBytes();
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }
}
