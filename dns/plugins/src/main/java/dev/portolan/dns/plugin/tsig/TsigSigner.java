package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.wire.MessageSigner;
import dev.portolan.dns.wire.SignedMessage;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;
import org.xbill.DNS.WireParseException;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The result of verifying a query's TSIG record, and the signer of the response (RFC 8945).
 *
 * @param previousTsig the TSIG record of the query or, in a multi-message response, of the previous
 *     message
 * @param isContinuation whether an earlier message of the response has been signed
 * @param key the shared key, or empty if it is unknown
 * @param error {@link Rcode#NOERROR}, BADKEY, BADSIG or BADTIME
 */
record TsigSigner(
        TSIGRecord previousTsig,
        boolean isContinuation,
        Optional<TSIG> key,
        int error,
        int messageId,
        InstantSource clock)
        implements MessageSigner {
    /**
     * The record header, the fixed TSIG fields, and the server time that a BADTIME response
     * carries.
     */
    private static final int FIXED_RECORD_BYTES = 10 + 16 + 6;

    private static final int MAX_MAC_BYTES = 64;
    private static final int ARCOUNT_OFFSET = 10;

    /**
     * Verifies a signed query.
     *
     * @throws IOException if the message or its TSIG record is malformed
     */
    static TsigSigner verify(SignedMessage query, TsigKeys keys) throws IOException {
        byte[] bytes = query.toWire();
        var message = new Message(bytes);
        // dnsjava drops the malformed records of a truncated message, and accepts empty ones in
        // an UPDATE.
        List<Record> additional = message.getSection(Section.ADDITIONAL);
        if (additional.isEmpty() || !(additional.getLast() instanceof TSIGRecord record)) {
            throw new WireParseException("the last record is not a valid TSIG record");
        }
        Optional<TSIG> key = keys.find(record.getName(), record.getAlgorithm());
        int error = key.isEmpty() ? Rcode.BADKEY : key.get().verify(message, bytes, null);
        return new TsigSigner(record, false, key, error, message.getHeader().getID(), keys.clock());
    }

    @Override
    public int maxBytes() {
        return FIXED_RECORD_BYTES
                + MAX_MAC_BYTES
                + previousTsig.getName().length()
                + previousTsig.getAlgorithm().length();
    }

    @Override
    public int append(byte[] message, int length) {
        byte[] unsigned = Arrays.copyOf(message, length);
        byte[] record = createTsigRecord(unsigned).toWire(Section.ADDITIONAL);
        System.arraycopy(record, 0, message, length, record.length);
        int count = (message[ARCOUNT_OFFSET] & 0xff) << 8 | (message[ARCOUNT_OFFSET + 1] & 0xff);
        message[ARCOUNT_OFFSET] = (byte) ((count + 1) >> 8);
        message[ARCOUNT_OFFSET + 1] = (byte) (count + 1);
        return length + record.length;
    }

    @Override
    public MessageSigner forNextMessage(byte[] message, int length) {
        try {
            TSIGRecord last = new Message(Arrays.copyOf(message, length)).getTSIG();
            return new TsigSigner(last, true, key, error, messageId, clock);
        } catch (IOException e) {
            throw new IllegalStateException("cannot parse the previous message of the response", e);
        }
    }

    /**
     * Builds the response's TSIG record. The MAC is empty if the query had a bad key or signature
     * (RFC 8945 §5.3.2).
     */
    private TSIGRecord createTsigRecord(byte[] message) {
        if (key.isPresent() && error != Rcode.BADSIG) {
            return key.get()
                    .generate(
                            new Message(messageId), message, error, previousTsig, !isContinuation);
        }
        return new TSIGRecord(
                previousTsig.getName(),
                DClass.ANY,
                0,
                previousTsig.getAlgorithm(),
                clock.instant(),
                TSIG.FUDGE,
                new byte[0],
                messageId,
                error,
                new byte[0]);
    }
}
