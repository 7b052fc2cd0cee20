package dev.portolan.dns.plugin.sign;

import dev.portolan.dns.plugin.PeriodicPluginTask;
import dev.portolan.dns.plugin.dnssec.SigningKey;
import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.Master;
import org.xbill.DNS.RRSIGRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Maintains a DNSSEC-signed copy of a zone file, and re-signs it before the signatures expire.
 * Validity periods are jittered so that zones are not all re-signed at once.
 *
 * @param source the unsigned zone file
 * @param target the signed copy
 */
record SignedZoneFile(
        DomainName zone,
        Path source,
        Path target,
        List<SigningKey> keys,
        InstantSource clock,
        RandomGenerator random) {
    static final Duration RESIGN_AFTER = Duration.ofDays(6);
    static final Duration RESIGN_BEFORE_EXPIRY = Duration.ofDays(14);

    private static final Logger log = LoggerFactory.getLogger(SignedZoneFile.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);
    private static final Duration VALIDITY = Duration.ofDays(32);
    private static final Duration INCEPTION_BACKDATE = Duration.ofHours(3);
    private static final int INCEPTION_JITTER_SECONDS = (int) Duration.ofHours(18).toSeconds();
    private static final int EXPIRY_JITTER_SECONDS = (int) Duration.ofDays(5).toSeconds();

    SignedZoneFile {
        keys = List.copyOf(keys);
    }

    /** Signs the zone if necessary, then checks periodically until the result is closed. */
    AutoCloseable start() {
        signIfDue();
        return PeriodicPluginTask.every(CHECK_INTERVAL, "dns-sign", this::signIfDue);
    }

    /** Signs the zone if necessary. A failure is logged and leaves the signed copy unchanged. */
    void signIfDue() {
        try {
            Optional<String> reason = reasonToSign();
            if (reason.isPresent()) {
                sign();
                log.info(
                        "event=dns-sign-signed zone={} file={} reason=\"{}\"",
                        zone,
                        target,
                        reason.get());
            }
        } catch (IOException | IllegalArgumentException | DNSSEC.DNSSECException e) {
            log.error(
                    "event=dns-sign-failed zone={} file={} detail={}", zone, source, e.toString());
        }
    }

    /**
     * Returns the reason why the zone must be signed now, or empty if it need not be. Only the SOA
     * record's signature is checked.
     */
    Optional<String> reasonToSign() throws IOException {
        Instant now = clock.instant();
        try {
            if (Files.exists(source)
                    && Files.getLastModifiedTime(source)
                                    .compareTo(Files.getLastModifiedTime(target))
                            > 0) {
                return Optional.of("the zone file has changed");
            }
            for (Record record : read(target)) {
                if (record instanceof RRSIGRecord signature
                        && signature.getTypeCovered() == Type.SOA) {
                    if (now.isAfter(signature.getTimeSigned().plus(RESIGN_AFTER))) {
                        return Optional.of("signed at " + signature.getTimeSigned());
                    }
                    return now.isAfter(signature.getExpire().minus(RESIGN_BEFORE_EXPIRY))
                            ? Optional.of("expires at " + signature.getExpire())
                            : Optional.empty();
                }
            }
            return Optional.of("the SOA has no signature");
        } catch (NoSuchFileException e) {
            return Optional.of("there is no signed file");
        } catch (TextParseException e) {
            return Optional.of("the signed file is corrupt: " + e.getMessage());
        }
    }

    private void sign() throws IOException, DNSSEC.DNSSECException {
        Instant now = clock.instant();
        List<Record> signed =
                ZoneSigner.sign(
                        read(source),
                        keys,
                        now.getEpochSecond(),
                        now.minus(INCEPTION_BACKDATE)
                                .minusSeconds(random.nextInt(INCEPTION_JITTER_SECONDS)),
                        now.plus(VALIDITY).plusSeconds(random.nextInt(EXPIRY_JITTER_SECONDS)));
        var text = new StringBuilder();
        signed.forEach(record -> text.append(record).append('\n'));
        Path temporary = Path.of(target + ".new");
        Files.writeString(temporary, text);
        Files.move(
                temporary,
                target,
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
    }

    private List<Record> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        List<Record> records = new ArrayList<>();
        try (Master master = new Master(file.toString(), zone.toName())) {
            for (Record record = master.nextRecord();
                    record != null;
                    record = master.nextRecord()) {
                records.add(record);
            }
        }
        return records;
    }
}
