package dev.portolan.dns.plugin.dnssec;

import org.xbill.DNS.DNSKEYRecord;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.Master;
import org.xbill.DNS.Name;
import org.xbill.DNS.RRSIGRecord;
import org.xbill.DNS.RRset;
import org.xbill.DNS.Record;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Instant;

/**
 * A DNSSEC key pair, read from the two files that {@code dnssec-keygen} writes. The key's owner
 * name may differ from the zones that it signs.
 */
public record SigningKey(DNSKEYRecord dnskey, PrivateKey privateKey) {
    private static final long TTL_SECONDS = 3600;

    /** The Secure Entry Point flag (RFC 4034 §2.1.1), which marks a key-signing key. */
    private static final int SEP_FLAG = 1;

    /**
     * Reads a key pair and checks it with a test signature.
     *
     * @param basePath the path of both files without {@code .key} or {@code .private}
     * @throws IllegalArgumentException if a file is missing or invalid, or the keys do not match
     */
    public static SigningKey read(Path basePath) {
        Path publicFile = Path.of(basePath + ".key");
        Path privateFile = Path.of(basePath + ".private");
        try (Master records = new Master(publicFile.toString(), Name.root, TTL_SECONDS)) {
            for (Record record = records.nextRecord();
                    record != null;
                    record = records.nextRecord()) {
                if (record instanceof DNSKEYRecord key) {
                    return verifyKeyPair(
                            new SigningKey(
                                    key,
                                    PrivateKeyFile.read(
                                            privateFile, Files.readString(privateFile))));
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the key " + basePath + ": " + e, e);
        }
        throw new IllegalArgumentException(publicFile + " has no DNSKEY");
    }

    private static SigningKey verifyKeyPair(SigningKey key) {
        var rrset = new RRset(key.dnskey());
        Instant now = Instant.EPOCH.plusSeconds(TTL_SECONDS);
        try {
            RRSIGRecord signature = key.sign(rrset, key.dnskey().getName(), Instant.EPOCH, now);
            DNSSEC.verify(rrset, signature, key.dnskey(), now);
            return key;
        } catch (DNSSEC.DNSSECException e) {
            throw new IllegalArgumentException(
                    "the private key for "
                            + key.dnskey().getName()
                            + " cannot sign or does not match the public key: "
                            + e,
                    e);
        }
    }

    public boolean isKeySigningKey() {
        return (dnskey.getFlags() & SEP_FLAG) != 0;
    }

    /** Returns the DNSKEY record with the zone as its owner. */
    public DNSKEYRecord dnskeyFor(Name zone) {
        return new DNSKEYRecord(
                zone,
                dnskey.getDClass(),
                TTL_SECONDS,
                dnskey.getFlags(),
                dnskey.getProtocol(),
                dnskey.getAlgorithm(),
                dnskey.getKey());
    }

    public RRSIGRecord sign(RRset rrset, Name zone, Instant inception, Instant expiration)
            throws DNSSEC.DNSSECException {
        return DNSSEC.sign(rrset, dnskeyFor(zone), privateKey, inception, expiration);
    }
}
