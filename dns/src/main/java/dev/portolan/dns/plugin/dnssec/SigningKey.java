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
 * A DNSSEC key pair, read from the two files that {@code dnssec-keygen} writes. The key's owner name may differ from the zones that it signs.
 */
public record SigningKey(DNSKEYRecord shared, PrivateKey secret) {
    private static final long TTL = 3600;

    /**
 * The Secure Entry Point flag (RFC 4034 §2.1.1), which marks a key-signing key.
 */
    private static final int ENTRY_POINT = 1;

    /**
 * Reads a key pair and checks it with a test signature.
 * @param name the path of both files without {@code .key} or {@code .private}
 * @throws IllegalArgumentException if a file is missing or invalid, or the keys do not match
 */
    public static SigningKey read(Path name) {
        Path shared = Path.of(name + ".key");
        Path secret = Path.of(name + ".private");
        try (Master records = new Master(shared.toString(), Name.root, TTL)) {
            for (Record record = records.nextRecord();
                    record != null;
                    record = records.nextRecord()) {
                if (record instanceof DNSKEYRecord key) {
                    return checked(
                            new SigningKey(
                                    key, PrivateKeyFile.read(secret, Files.readString(secret))));
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the key " + name + ": " + e, e);
        }
        throw new IllegalArgumentException(shared + " has no DNSKEY");
    }

    private static SigningKey checked(SigningKey key) {
        var set = new RRset(key.shared());
        Instant now = Instant.EPOCH.plusSeconds(TTL);
        try {
            RRSIGRecord signature = key.sign(set, key.shared().getName(), Instant.EPOCH, now);
            DNSSEC.verify(set, signature, key.shared(), now);
            return key;
        } catch (DNSSEC.DNSSECException e) {
            throw new IllegalArgumentException(
                    "the private key for " + key.shared().getName() + " cannot sign or does not match the public key: " + e, e);
        }
    }

    public boolean isEntryPoint() {
        return (shared.getFlags() & ENTRY_POINT) != 0;
    }

    /**
 * Returns the DNSKEY record with the zone as its owner.
 */
    public DNSKEYRecord in(Name zone) {
        return new DNSKEYRecord(
                zone,
                shared.getDClass(),
                TTL,
                shared.getFlags(),
                shared.getProtocol(),
                shared.getAlgorithm(),
                shared.getKey());
    }

    public RRSIGRecord sign(RRset set, Name zone, Instant inception, Instant expiration)
            throws DNSSEC.DNSSECException {
        return DNSSEC.sign(set, in(zone), secret, inception, expiration);
    }
}
