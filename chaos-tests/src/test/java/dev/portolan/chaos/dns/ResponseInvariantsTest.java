package dev.portolan.chaos.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.plugin.DnsTransport;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HexFormat;
import java.util.List;

/** Tests each invariant with a response that has a single defect. */
class ResponseInvariantsTest {
    private static final byte[] QUERY = hex("1234 0100 0001 0000 0000 0000 0161 00 0001 0001");
    private static final byte[] RESPONSE = hex("1234 8100 0001 0000 0000 0000 0161 00 0001 0001");
    private static final String OPT = "00 0029 04d0 00000000 0000";

    @Test
    void acceptsValidResponse() {
        assertThat(ResponseInvariants.findViolation(QUERY, DnsTransport.UDP, List.of(RESPONSE)))
                .isEmpty();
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
    void detectsDefectInResponse(String response, String expectedMessage) {
        assertThat(
                        ResponseInvariants.findViolation(
                                QUERY, DnsTransport.UDP, List.of(hex(response))))
                .hasValueSatisfying(violation -> assertThat(violation).contains(expectedMessage));
    }

    @Test
    void requiresOneResponsePerQueryAndNoneToAResponse() {
        assertThat(ResponseInvariants.findViolation(RESPONSE, DnsTransport.UDP, List.of(RESPONSE)))
                .isPresent();
        assertThat(ResponseInvariants.findViolation(RESPONSE, DnsTransport.UDP, List.of()))
                .isEmpty();
        assertThat(ResponseInvariants.findViolation(QUERY, DnsTransport.UDP, List.of()))
                .isPresent();
        assertThat(
                        ResponseInvariants.findViolation(
                                QUERY, DnsTransport.UDP, List.of(RESPONSE, RESPONSE)))
                .isPresent();
    }

    @Test
    void limitsUdpResponseToAdvertisedSize() {
        byte[] largeResponse = responseWithRdata(600);
        byte[] ednsQuery = hex("1234 0100 0001 0000 0000 0001 0161 00 0001 0001" + OPT);

        assertThat(
                        ResponseInvariants.findViolation(
                                QUERY, DnsTransport.UDP, List.of(largeResponse)))
                .hasValueSatisfying(violation -> assertThat(violation).contains("512 are allowed"));
        assertThat(
                        ResponseInvariants.findViolation(
                                QUERY, DnsTransport.TCP, List.of(largeResponse)))
                .isEmpty();
        assertThat(
                        ResponseInvariants.findViolation(
                                ednsQuery, DnsTransport.UDP, List.of(largeResponse)))
                .isEmpty();
    }

    /** Returns the valid response with one added record of an unknown type. */
    private static byte[] responseWithRdata(int length) {
        byte[] header = RESPONSE.clone();
        header[7] = 1;
        return new RawMessageWriter()
                .writeBytes(header)
                .writeBytes(hex("c00c fffe 0001 00000000"))
                .writeLengthPrefixed(new byte[length])
                .toBytes();
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }
}
