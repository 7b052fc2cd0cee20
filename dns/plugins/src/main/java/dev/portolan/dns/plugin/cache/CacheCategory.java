package dev.portolan.dns.plugin.cache;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** The classification of a response that determines whether and for how long it is cached. */
enum CacheCategory {
    /** An answer or a referral. */
    POSITIVE,
    /** NXDOMAIN or NODATA, with an SOA record that gives the negative TTL (RFC 2308). */
    NEGATIVE,
    /** SERVFAIL or NOTIMP. */
    FAILURE,
    /**
     * A response that must not be cached, such as a truncated one or one that was tailored to a
     * single client.
     */
    UNCACHEABLE;

    /** The TTL for referrals and for responses without records. */
    private static final long DEFAULT_TTL_SECONDS = 5;

    private static final int RRSIG_EXPIRATION_OFFSET = 8;

    /**
     * Classifies a response.
     *
     * @param nowSeconds the time in epoch seconds, used to detect expired signatures
     */
    static CacheCategory of(Query query, Reply reply, long nowSeconds) {
        if (reply.isClientSpecific()
                || reply.truncated()
                || query.isTransfer()
                || (query.dnssecOk() && hasExpiredSignature(reply, nowSeconds))) {
            return UNCACHEABLE;
        }
        boolean hasSoa = hasSoa(reply);
        return switch (reply.code()) {
            case ResponseCode.NOERROR -> {
                if (reply.answers().isEmpty()) {
                    yield hasSoa ? NEGATIVE : POSITIVE;
                }
                if (answersQuery(query, reply)) {
                    yield POSITIVE;
                }
                yield hasSoa ? NEGATIVE : UNCACHEABLE;
            }
            case ResponseCode.NXDOMAIN -> hasSoa ? NEGATIVE : UNCACHEABLE;
            case ResponseCode.SERVFAIL, ResponseCode.NOTIMP -> FAILURE;
            default -> UNCACHEABLE;
        };
    }

    /**
     * Returns the lifetime that the response's records allow, before the configured limits apply.
     */
    long ttlSeconds(Reply reply) {
        long minTtl = Long.MAX_VALUE;
        for (List<ResourceRecord> section :
                List.of(reply.answers(), reply.authority(), reply.additional())) {
            for (ResourceRecord record : section) {
                minTtl = Math.min(minTtl, record.ttl());
                if (this == NEGATIVE && record.type() == RecordType.SOA) {
                    minTtl = Math.min(minTtl, soaMinimum(record));
                }
            }
        }
        boolean delegation = reply.answers().isEmpty() && this == POSITIVE;
        return minTtl == Long.MAX_VALUE || delegation ? DEFAULT_TTL_SECONDS : minTtl;
    }

    /**
     * Returns true if the answer section has a record of the queried type at the end of the CNAME
     * chain. Returns false if the chain loops or a name has conflicting CNAMEs.
     */
    static boolean answersQuery(Query query, Reply reply) {
        List<ResourceRecord> records = reply.answers();
        if (reply.code() != ResponseCode.NOERROR) {
            return false;
        }
        DomainName name = query.name();
        if (query.type() == RecordType.ANY) {
            return hasRecord(records, name, RecordType.ANY);
        }
        for (int step = 0; step <= records.size(); step++) {
            Optional<DomainName> next = Optional.empty();
            for (ResourceRecord record : records) {
                if (record.type() == RecordType.CNAME && record.owner().equals(name)) {
                    DomainName target = record.target().orElseThrow();
                    if (next.isPresent() && !next.get().equals(target)) {
                        return false;
                    }
                    next = Optional.of(target);
                }
            }
            if (query.type() == RecordType.CNAME || next.isEmpty()) {
                return hasRecord(records, name, query.type());
            }
            name = next.get();
        }
        return false;
    }

    private static boolean hasRecord(List<ResourceRecord> records, DomainName name, int type) {
        for (ResourceRecord record : records) {
            if ((type == RecordType.ANY || record.type() == type) && record.owner().equals(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasSoa(Reply reply) {
        for (ResourceRecord record : reply.authority()) {
            if (record.type() == RecordType.SOA) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasExpiredSignature(Reply reply, long nowSeconds) {
        for (ResourceRecord record : reply.allRecords()) {
            if (record.type() == RecordType.RRSIG) {
                // Timestamps use serial number arithmetic (RFC 4034 §3.1.5).
                int expiration = ByteBuffer.wrap(record.dataCopy()).getInt(RRSIG_EXPIRATION_OFFSET);
                if (expiration - (int) nowSeconds < 0) {
                    return true;
                }
            }
        }
        return false;
    }

    private static long soaMinimum(ResourceRecord soa) {
        byte[] data = soa.dataCopy();
        return ByteBuffer.wrap(data).getInt(data.length - 4) & 0xffff_ffffL;
    }
}
