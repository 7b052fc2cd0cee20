package dev.portolan.integrations.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.util.List;
import java.util.Optional;

/** The public keys of a rule. Any of them may have made a signature. Pure. */
record TrustedKeys(List<PublicKey> keys) {
    private static final String IN_TOTO = "application/vnd.in-toto+json";
    private static final int MAX_SIGNATURES = 4;

    static TrustedKeys of(List<String> pems) {
        return new TrustedKeys(pems.stream().map(pem -> Pem.parsePublicKey("keys", pem)).toList());
    }

    /**
     * Returns the in-toto statement in an envelope, if one of the keys has signed it.
     *
     * @see <a href="https://github.com/secure-systems-lab/dsse/blob/master/protocol.md">DSSE</a>
     */
    Optional<Document> open(JsonNode envelope) {
        byte[] payload = UntrustedJson.base64(envelope.path("payload"));
        byte[] header =
                ("DSSEv1 " + IN_TOTO.length() + " " + IN_TOTO + " " + payload.length + " ")
                        .getBytes(UTF_8);
        return envelope.path("signatures")
                        .valueStream()
                        .limit(MAX_SIGNATURES)
                        .anyMatch(entry -> verify(entry.path("sig"), header, payload))
                ? Optional.of(Document.parse(payload))
                : Optional.empty();
    }

    /** Returns true if a signature in base64 covers the concatenation of the parts. */
    boolean verify(JsonNode signature, byte[]... parts) {
        return keys.stream()
                .anyMatch(key -> verifyWith(key, UntrustedJson.base64(signature), parts));
    }

    private static boolean verifyWith(PublicKey key, byte[] signature, byte[][] parts) {
        try {
            var verifier =
                    Signature.getInstance(
                            key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
            verifier.initVerify(key);
            for (byte[] part : parts) {
                verifier.update(part);
            }
            return verifier.verify(signature);
        } catch (SignatureException malformed) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK cannot use a key of the policy", e);
        }
    }
}
