package dev.portolan.replication.mover;

import com.google.common.primitives.Bytes;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;

/**
 * Mutual challenge-response authentication between volume agents. Each side proves that it knows
 * the shared key by an HMAC over the peer's fresh nonce, which prevents replay. Without a key, the
 * proofs are empty.
 */
final class MoverHandshake {
    static final int NONCE_BYTES = 32;
    private static final int PROOF_BYTES = 32;
    private static final byte[] SENDER_LABEL =
            "portolan sender".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] RECEIVER_LABEL =
            "portolan receiver".getBytes(StandardCharsets.US_ASCII);

    private final Optional<SharedKey> key;
    private final SecureRandom random = new SecureRandom();

    MoverHandshake(Optional<SharedKey> key) {
        this.key = key;
    }

    byte[] nonce() {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        return nonce;
    }

    /** Builds the HELLO frame: the sender's nonce, its proof, and the encoded message. */
    MoverFrame helloFrame(byte[] challenge, byte[] nonce, TransferHello hello) {
        byte[] helloBytes = hello.toBytes();
        return new MoverFrame(
                MoverFrame.Type.HELLO,
                Bytes.concat(nonce, proof(SENDER_LABEL, challenge, nonce, helloBytes), helloBytes));
    }

    /** An authenticated HELLO message, and the sender's nonce for the WELCOME proof. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record VerifiedHello(byte[] nonce, TransferHello hello) {}

    /**
     * Authenticates and decodes a HELLO frame.
     *
     * @throws TransferRefusedException if the sender's proof is missing or wrong
     */
    VerifiedHello verifyHello(byte[] challenge, MoverFrame frame) throws IOException {
        byte[] bytes = frame.payload();
        int headerBytes = NONCE_BYTES + proofLength();
        if (bytes.length < headerBytes) {
            throw new TransferRefusedException("the agents' shared key is missing");
        }
        byte[] nonce = Arrays.copyOf(bytes, NONCE_BYTES);
        byte[] helloBytes = Arrays.copyOfRange(bytes, headerBytes, bytes.length);
        if (key.isPresent()
                && !key.get()
                        .verify(
                                Arrays.copyOfRange(bytes, NONCE_BYTES, headerBytes),
                                SENDER_LABEL,
                                challenge,
                                nonce,
                                helloBytes)) {
            throw new TransferRefusedException("the agents' shared key does not match");
        }
        return new VerifiedHello(nonce, TransferHello.parse(helloBytes));
    }

    MoverFrame welcomeFrame(byte[] challenge, byte[] nonce) {
        return new MoverFrame(MoverFrame.Type.WELCOME, proof(RECEIVER_LABEL, nonce, challenge));
    }

    /**
     * Authenticates a WELCOME frame.
     *
     * @throws IOException if the receiver's proof is wrong
     */
    void verifyWelcome(MoverFrame welcome, byte[] challenge, byte[] nonce) throws IOException {
        if (key.isPresent()
                && !key.get().verify(welcome.payload(), RECEIVER_LABEL, nonce, challenge)) {
            throw new IOException("the receiver does not know the agents' shared key");
        }
    }

    private int proofLength() {
        return key.isPresent() ? PROOF_BYTES : 0;
    }

    private byte[] proof(byte[]... parts) {
        return key.map(secret -> secret.sign(parts)).orElseGet(() -> new byte[0]);
    }
}
