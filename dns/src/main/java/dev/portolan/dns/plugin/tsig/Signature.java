package dev.portolan.dns.plugin.tsig;

import dev.portolan.dns.wire.Seal;
import dev.portolan.dns.wire.SignedMessage;

import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TSIGRecord;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;

/**
 * The result of verifying a query's TSIG record, and the signer of the response (RFC 8945).
 * @param asked the TSIG record of the query or, in a multi-message response, of the previous message
 * @param isFollowing whether an earlier message of the response has been signed
 * @param key the shared key, or empty if it is unknown
 * @param error {@link Rcode#NOERROR}, BADKEY, BADSIG or BADTIME
 */
record Signature(
        TSIGRecord asked,
        boolean isFollowing,
        Optional<TSIG> key,
        int error,
        int id,
        InstantSource clock)
        implements Seal {
    private static final int FIXED = 10 + 16 + 6;
    private static final int LARGEST_MAC = 64;
    private static final int ADDITIONAL_COUNT = 10;

    /**
 * Verifies a signed query.
 * @throws IllegalStateException if dnsjava cannot parse the message
 */
    static Signature check(SignedMessage query, TsigKeys keys) {
        byte[] bytes = query.toWire();
        try {
            var message = new Message(bytes);
            TSIGRecord record = message.getTSIG();
            Optional<TSIG> key = keys.find(record.getName(), record.getAlgorithm());
            int error = key.isEmpty() ? Rcode.BADKEY : key.get().verify(message, bytes, null);
            return new Signature(
                    record, false, key, error, message.getHeader().getID(), keys.clock());
        } catch (IOException e) {
            throw new IllegalStateException("cannot parse the signed query", e);
        }
    }

    @Override
    public int room() {
        return FIXED + LARGEST_MAC + asked.getName().length() + asked.getAlgorithm().length();
    }

    @Override
    public int append(byte[] message, int length) {
        byte[] signed = Arrays.copyOf(message, length);
        byte[] record = record(signed).toWire(Section.ADDITIONAL);
        System.arraycopy(record, 0, message, length, record.length);
        int count =
                (message[ADDITIONAL_COUNT] & 0xff) << 8 | (message[ADDITIONAL_COUNT + 1] & 0xff);
        message[ADDITIONAL_COUNT] = (byte) ((count + 1) >> 8);
        message[ADDITIONAL_COUNT + 1] = (byte) (count + 1);
        return length + record.length;
    }

    @Override
    public Seal following(byte[] message, int length) {
        try {
            TSIGRecord last = new Message(Arrays.copyOf(message, length)).getTSIG();
            return new Signature(last, true, key, error, id, clock);
        } catch (IOException e) {
            throw new IllegalStateException("cannot parse the previous message of the response", e);
        }
    }

    /**
 * Builds the response's TSIG record. The MAC is empty if the query had a bad key or signature (RFC 8945 §5.3.2).
 */
    private TSIGRecord record(byte[] message) {
        if (key.isPresent() && error != Rcode.BADSIG) {
            return key.get().generate(new Message(id), message, error, asked, !isFollowing);
        }
        return new TSIGRecord(
                asked.getName(),
                DClass.ANY,
                0,
                asked.getAlgorithm(),
                clock.instant(),
                TSIG.FUDGE,
                new byte[0],
                id,
                error,
                new byte[0]);
    }
}
