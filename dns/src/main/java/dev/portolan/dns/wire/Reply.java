package dev.portolan.dns.wire;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A DNS response before it is encoded. Immutable.
 * @param code a {@link ResponseCode}
 * @param flags the bits defined in {@link Flags}; RD and CD are copied from the query unless {@link #with(int, boolean)} overrides them
 * @param delivery the clients that may receive this reply
 * @param options the EDNS options, sent only if the query used EDNS
 * @param source the name of the plugin that created the reply, for metrics and logs
 * @param error an error message for logs, or an empty string
 * @param seal signs the encoded message
 */
public record Reply(
        int code,
        int flags,
        Delivery delivery,
        List<ResourceRecord> answers,
        List<ResourceRecord> authority,
        List<ResourceRecord> additional,
        List<EdnsOption> options,
        String source,
        String error,
        Optional<Seal> seal) {
    /**
 * Creates a reply without a TSIG signature.
 */
    public Reply(
            int code,
            int flags,
            Delivery delivery,
            List<ResourceRecord> answers,
            List<ResourceRecord> authority,
            List<ResourceRecord> additional,
            List<EdnsOption> options,
            String source,
            String error) {
        this(
                code,
                flags,
                delivery,
                answers,
                authority,
                additional,
                options,
                source,
                error,
                Optional.empty());
    }

    /**
 * The clients that may receive a reply, which determines whether it can be cached.
 */
    public static final class Delivery {
        /**
 * Valid for every client that sends the same query.
 */
        public static final Delivery EVERYBODY = new Delivery(Optional.empty());

        /**
 * No response is sent.
 */
        public static final Delivery NOBODY = new Delivery(Optional.empty());

        /**
 * Valid only for the requesting client. The record order is significant.
 */
        private static final Delivery THIS_CLIENT = new Delivery(Optional.empty());

        private final Optional<Repeat> repeat;

        private Delivery(Optional<Repeat> repeat) {
            this.repeat = repeat;
        }

        /**
 * Returns the clients that may share a client-specific reply, or empty if they are unknown.
 */
        public Optional<Repeat> repeat() {
            return repeat;
        }
    }

    /**
 * The set of clients that may share a client-specific reply.
 */
    @FunctionalInterface
    public interface Repeat {
        /**
 * Returns true if this client would now get the same reply to the same query. Must be fast and thread-safe.
 */
        boolean isGoodFor(InetAddress client);
    }

    /**
 * Returns a marker that makes the server drop the query without responding.
 */
    public static Reply silence(String source) {
        return bare(ResponseCode.NOERROR, 0, source, "").with(Delivery.NOBODY);
    }

    public Reply {
        answers = List.copyOf(answers);
        authority = List.copyOf(authority);
        additional = List.copyOf(additional);
        options = List.copyOf(options);
    }

    /**
 * Returns an authoritative answer.
 */
    public static Reply answer(
            String source, List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return bare(ResponseCode.NOERROR, Flags.AUTHORITATIVE, source, "")
                .withSections(answers, List.of(), additional);
    }

    /**
 * Returns an authoritative NXDOMAIN or NODATA reply. The SOA record sets the negative caching TTL (RFC 2308).
 */
    public static Reply negative(String source, int code, ResourceRecord soa) {
        return bare(code, Flags.AUTHORITATIVE, source, "")
                .withSections(List.of(), List.of(soa), List.of());
    }

    /**
 * Returns an error reply without records.
 */
    public static Reply failure(int code, String source, String error) {
        return bare(code, 0, source, error);
    }

    /**
 * Returns an error reply with an Extended DNS Error.
 */
    public static Reply failure(int code, ExtendedError why, String source, String error) {
        return failure(code, source, error).with(why.option());
    }

    /**
 * Returns a reply with the given flags and no records.
 */
    public static Reply bare(int code, int flags, String source, String error) {
        return new Reply(
                code,
                flags,
                Delivery.EVERYBODY,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                source,
                error);
    }

    public Reply withSections(
            List<ResourceRecord> newAnswers,
            List<ResourceRecord> newAuthority,
            List<ResourceRecord> newAdditional) {
        return new Reply(
                code,
                flags,
                delivery,
                newAnswers,
                newAuthority,
                newAdditional,
                options,
                source,
                error,
                seal);
    }

    /**
 * Returns a copy with a function applied to every record.
 */
    public Reply withEach(UnaryOperator<ResourceRecord> change) {
        return withSections(
                changed(answers, change), changed(authority, change), changed(additional, change));
    }

    /**
 * Returns this reply with all TTLs capped.
 */
    public Reply withTtlAtMost(long seconds) {
        return isWithin(answers, seconds)
                        && isWithin(authority, seconds)
                        && isWithin(additional, seconds)
                ? this
                : withEach(record -> record.withTtl(Math.min(record.ttl(), seconds)));
    }

    private static boolean isWithin(List<ResourceRecord> records, long seconds) {
        for (ResourceRecord record : records) {
            if (record.ttl() > seconds) {
                return false;
            }
        }
        return true;
    }

    private static List<ResourceRecord> changed(
            List<ResourceRecord> records, UnaryOperator<ResourceRecord> change) {
        if (records.isEmpty()) {
            return records;
        }
        List<ResourceRecord> changed = new ArrayList<>(records.size());
        for (ResourceRecord record : records) {
            changed.add(change.apply(record));
        }
        return changed;
    }

    /**
 * Returns a copy with the EDNS options replaced.
 */
    public Reply withOptions(List<EdnsOption> others) {
        return new Reply(
                code, flags, delivery, answers, authority, additional, others, source, error, seal);
    }

    public Reply withCode(int newCode) {
        return new Reply(
                newCode,
                flags,
                delivery,
                answers,
                authority,
                additional,
                options,
                source,
                error,
                seal);
    }

    /**
 * Returns a copy with one flag set or cleared, regardless of the query.
 */
    public Reply with(int flag, boolean set) {
        return new Reply(
                code,
                Flags.inReply(flags, flag, set),
                delivery,
                answers,
                authority,
                additional,
                options,
                source,
                error,
                seal);
    }

    /**
 * Returns a copy with an EDNS option added.
 */
    public Reply with(EdnsOption option) {
        List<EdnsOption> more = new ArrayList<>(options);
        more.add(option);
        return new Reply(
                code, flags, delivery, answers, authority, additional, more, source, error, seal);
    }

    private Reply with(Delivery other) {
        return new Reply(
                code, flags, other, answers, authority, additional, options, source, error, seal);
    }

    /**
 * Returns a copy that is signed after encoding.
 */
    public Reply with(Seal signature) {
        return new Reply(
                code,
                flags,
                delivery,
                answers,
                authority,
                additional,
                options,
                source,
                error,
                Optional.of(signature));
    }

    /**
 * Returns a client-specific copy that may be reused for the clients in {@code scope}.
 */
    public Reply forClients(Repeat others) {
        return with(new Delivery(Optional.of(others)));
    }

    /**
 * Returns a copy that must not be reordered or reused for other clients.
 */
    public Reply forThisClientOnly() {
        return with(Delivery.THIS_CLIENT);
    }

    public boolean authoritative() {
        return (flags & Flags.AUTHORITATIVE) != 0;
    }

    /**
 * Returns true if TC is already set before encoding, for example by an upstream.
 */
    public boolean truncated() {
        return (flags & Flags.TRUNCATED) != 0;
    }

    /**
 * Returns true unless the reply is valid for all clients.
 */
    public boolean clientOnly() {
        return delivery != Delivery.EVERYBODY;
    }

    /**
 * Returns the records of the answer, authority and additional sections.
 */
    public List<ResourceRecord> all() {
        List<ResourceRecord> all =
                new ArrayList<>(answers.size() + authority.size() + additional.size());
        all.addAll(answers);
        all.addAll(authority);
        all.addAll(additional);
        return all;
    }
}
