package dev.portolan.dns.wire;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A decoded DNS query with exactly one question.
 *
 * @param id the message ID
 * @param opcode 0 for a standard query
 * @param flags the bits defined in {@link HeaderFlags}
 * @param name the query name in its original case
 * @param edns the OPT record, if any
 * @param signed the raw message, if it has a TSIG record
 * @param serial the serial of an included SOA record: the client's version in an IXFR (RFC 1995
 *     §3), or the new version in a NOTIFY (RFC 1996 §3.7)
 */
public record Query(
        int id,
        int opcode,
        int flags,
        DomainName name,
        int type,
        int recordClass,
        Optional<Edns> edns,
        Optional<SignedMessage> signed,
        OptionalLong serial) {
    /** Creates a query without TSIG and SOA records. */
    public Query(
            int id,
            int opcode,
            int flags,
            DomainName name,
            int type,
            int recordClass,
            Optional<Edns> edns) {
        this(
                id,
                opcode,
                flags,
                name,
                type,
                recordClass,
                edns,
                Optional.empty(),
                OptionalLong.empty());
    }

    /**
     * The content of an OPT record (RFC 6891).
     *
     * @param payload the advertised UDP payload size in bytes
     * @param dnssecOk the DO bit, which the response echoes
     */
    public record Edns(int payload, int version, boolean dnssecOk, List<EdnsOption> options) {
        public Edns {
            options = List.copyOf(options);
        }

        public Optional<EdnsOption> option(int code) {
            for (EdnsOption option : options) {
                if (option.code() == code) {
                    return Optional.of(option);
                }
            }
            return Optional.empty();
        }
    }

    /** Creates a standard recursive query of class IN, without EDNS. */
    public static Query of(DomainName name, int type) {
        return new Query(
                0,
                0,
                HeaderFlags.RECURSION_DESIRED,
                name,
                type,
                RecordType.CLASS_IN,
                Optional.empty());
    }

    /** Returns an unsigned copy with another name and type. */
    public Query withQuestion(DomainName newName, int newType) {
        return new Query(id, opcode, flags, newName, newType, recordClass, edns);
    }

    /** Returns an unsigned copy with another class. */
    public Query withClass(int newClass) {
        return new Query(id, opcode, flags, name, type, newClass, edns);
    }

    /** Returns a copy with one flag set or cleared. */
    public Query withFlag(int flag, boolean set) {
        return new Query(
                id,
                opcode,
                HeaderFlags.with(flags, flag, set),
                name,
                type,
                recordClass,
                edns,
                signed,
                serial);
    }

    /** Returns a copy with another UDP payload size. Has no effect without EDNS. */
    public Query withPayload(int bytes) {
        return withEdns(
                edns.map(current ->
                        new Edns(bytes, current.version(), current.dnssecOk(), current.options())));
    }

    /** Returns a copy with the OPT record replaced or removed. */
    public Query withEdns(Optional<Edns> newEdns) {
        return new Query(id, opcode, flags, name, type, recordClass, newEdns, signed, serial);
    }

    /** Returns true for AXFR and IXFR queries. */
    public boolean isTransfer() {
        return type == RecordType.AXFR || type == RecordType.IXFR;
    }

    /** Returns the first EDNS option with this code. */
    public Optional<EdnsOption> option(int code) {
        return edns.isPresent() ? edns.get().option(code) : Optional.empty();
    }

    public boolean recursionDesired() {
        return (flags & HeaderFlags.RECURSION_DESIRED) != 0;
    }

    public boolean checkingDisabled() {
        return (flags & HeaderFlags.CHECKING_DISABLED) != 0;
    }

    /** Returns the maximum UDP response size in bytes: the EDNS payload size, but at least 512. */
    public int udpLimit() {
        return edns.map(record -> Math.max(512, record.payload())).orElse(512);
    }

    public boolean dnssecOk() {
        return edns.isPresent() && edns.get().dnssecOk();
    }
}
