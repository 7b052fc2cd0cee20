package dev.portolan.dns.wire;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A DNS response before it is encoded. Immutable.
 *
 * @param code a {@link ResponseCode}
 * @param flags the bits defined in {@link HeaderFlags}; RD and CD are copied from the query unless
 *     {@link #withFlag(int, boolean)} overrides them
 * @param audience the clients that may receive this reply
 * @param options the EDNS options, sent only if the query used EDNS
 * @param source the name of the plugin that created the reply, for metrics and logs
 * @param error an error message for logs, or an empty string
 * @param signer signs the encoded message
 */
@RecordBuilder
public record Reply(
        int code,
        int flags,
        Audience audience,
        List<ResourceRecord> answers,
        List<ResourceRecord> authority,
        List<ResourceRecord> additional,
        List<EdnsOption> options,
        String source,
        String error,
        Optional<MessageSigner> signer)
        implements ReplyBuilder.With {
    /** The clients that may receive a reply, which determines whether it can be cached. */
    public static final class Audience {
        /** Valid for every client that sends the same query. */
        public static final Audience ALL_CLIENTS = new Audience(Optional.empty());

        /** No response is sent. */
        public static final Audience NONE = new Audience(Optional.empty());

        /** Valid only for the requesting client. The record order is significant. */
        private static final Audience THIS_CLIENT = new Audience(Optional.empty());

        private final Optional<ClientScope> scope;

        private Audience(Optional<ClientScope> scope) {
            this.scope = scope;
        }

        /**
         * Returns the clients that may share a client-specific reply, or empty if they are unknown.
         */
        public Optional<ClientScope> scope() {
            return scope;
        }
    }

    /** The set of clients that may share a client-specific reply. */
    @FunctionalInterface
    public interface ClientScope {
        /**
         * Returns true if this client would now get the same reply to the same query. Must be fast
         * and thread-safe.
         */
        boolean includes(InetAddress client);
    }

    /** Returns a marker that makes the server drop the query without responding. */
    public static Reply drop(String source) {
        return empty(ResponseCode.NOERROR, 0, source, "").withAudience(Audience.NONE);
    }

    public Reply {
        answers = List.copyOf(answers);
        authority = List.copyOf(authority);
        additional = List.copyOf(additional);
        options = List.copyOf(options);
    }

    /** Returns an authoritative answer. */
    public static Reply answer(
            String source, List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return empty(ResponseCode.NOERROR, HeaderFlags.AUTHORITATIVE, source, "")
                .withSections(answers, List.of(), additional);
    }

    /**
     * Returns an authoritative NXDOMAIN or NODATA reply. The SOA record sets the negative caching
     * TTL (RFC 2308).
     */
    public static Reply negative(String source, int code, ResourceRecord soa) {
        return empty(code, HeaderFlags.AUTHORITATIVE, source, "")
                .withSections(List.of(), List.of(soa), List.of());
    }

    /** Returns an error reply without records. */
    public static Reply failure(int code, String source, String error) {
        return empty(code, 0, source, error);
    }

    /** Returns an error reply with an Extended DNS Error. */
    public static Reply failure(int code, ExtendedError reason, String source, String error) {
        return failure(code, source, error).with(reason.option());
    }

    /** Returns a reply with the given flags and no records. */
    public static Reply empty(int code, int flags, String source, String error) {
        return new Reply(
                code,
                flags,
                Audience.ALL_CLIENTS,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                source,
                error,
                Optional.empty());
    }

    public Reply withSections(
            List<ResourceRecord> newAnswers,
            List<ResourceRecord> newAuthority,
            List<ResourceRecord> newAdditional) {
        return with().answers(newAnswers).authority(newAuthority).additional(newAdditional).build();
    }

    /** Returns a copy with a function applied to every record. */
    public Reply mapRecords(UnaryOperator<ResourceRecord> mapper) {
        return withSections(map(answers, mapper), map(authority, mapper), map(additional, mapper));
    }

    /** Returns this reply with all TTLs capped. */
    public Reply withTtlAtMost(long seconds) {
        return hasTtlsAtMost(answers, seconds)
                        && hasTtlsAtMost(authority, seconds)
                        && hasTtlsAtMost(additional, seconds)
                ? this
                : mapRecords(record -> record.withTtl(Math.min(record.ttl(), seconds)));
    }

    private static boolean hasTtlsAtMost(List<ResourceRecord> records, long seconds) {
        for (ResourceRecord record : records) {
            if (record.ttl() > seconds) {
                return false;
            }
        }
        return true;
    }

    private static List<ResourceRecord> map(
            List<ResourceRecord> records, UnaryOperator<ResourceRecord> mapper) {
        if (records.isEmpty()) {
            return records;
        }
        List<ResourceRecord> mapped = new ArrayList<>(records.size());
        for (ResourceRecord record : records) {
            mapped.add(mapper.apply(record));
        }
        return mapped;
    }

    /** Returns a copy with one flag set or cleared, regardless of the query. */
    public Reply withFlag(int flag, boolean set) {
        return withFlags(HeaderFlags.withOverride(flags, flag, set));
    }

    /** Returns a copy with an EDNS option added. */
    public Reply with(EdnsOption option) {
        List<EdnsOption> extended = new ArrayList<>(options);
        extended.add(option);
        return with().options(extended).build();
    }

    /** Returns a copy that is signed after encoding. */
    public Reply with(MessageSigner newSigner) {
        return withSigner(Optional.of(newSigner));
    }

    /** Returns a client-specific copy that may be reused for the clients in {@code scope}. */
    public Reply forClients(ClientScope scope) {
        return withAudience(new Audience(Optional.of(scope)));
    }

    /** Returns a copy that must not be reordered or reused for other clients. */
    public Reply forThisClientOnly() {
        return withAudience(Audience.THIS_CLIENT);
    }

    public boolean authoritative() {
        return (flags & HeaderFlags.AUTHORITATIVE) != 0;
    }

    /** Returns true if TC is already set before encoding, for example by an upstream. */
    public boolean truncated() {
        return (flags & HeaderFlags.TRUNCATED) != 0;
    }

    /** Returns true unless the reply is valid for all clients. */
    public boolean isClientSpecific() {
        return audience != Audience.ALL_CLIENTS;
    }

    /** Returns the records of the answer, authority and additional sections. */
    public List<ResourceRecord> allRecords() {
        List<ResourceRecord> records =
                new ArrayList<>(answers.size() + authority.size() + additional.size());
        records.addAll(answers);
        records.addAll(authority);
        records.addAll(additional);
        return records;
    }
}
