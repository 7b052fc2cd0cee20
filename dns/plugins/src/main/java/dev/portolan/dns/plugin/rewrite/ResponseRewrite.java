package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.Reply;

import java.util.List;

/** A modification that a rewrite rule applies to the response. */
@FunctionalInterface
interface ResponseRewrite {
    ResponseRewrite NONE = reply -> reply;

    /**
     * Returns the modified response.
     *
     * @throws IllegalArgumentException if a rewritten name is invalid
     */
    Reply apply(Reply reply);

    /** Combines rewrites in reverse order, so that the last change to the query is undone first. */
    static ResponseRewrite inReverseOrder(List<ResponseRewrite> rewrites) {
        return switch (rewrites.size()) {
            case 0 -> NONE;
            case 1 -> rewrites.getFirst();
            default -> {
                List<ResponseRewrite> reversed = List.copyOf(rewrites.reversed());
                yield reply -> {
                    Reply result = reply;
                    for (ResponseRewrite rewrite : reversed) {
                        result = rewrite.apply(result);
                    }
                    return result;
                };
            }
        };
    }

    /** Returns a rewrite of the records' owner names. */
    static ResponseRewrite mapOwners(AnswerNameMapping mapping) {
        return reply -> reply.mapRecords(record -> record.withOwner(mapping.apply(record.owner())));
    }

    /** Returns a rewrite of the names in RDATA, such as CNAME and SRV targets. */
    static ResponseRewrite mapTargets(AnswerNameMapping mapping) {
        return reply ->
                reply.mapRecords(record ->
                        record.target()
                                .map(target -> record.withTarget(mapping.apply(target)))
                                .orElse(record));
    }

    static ResponseRewrite clampTtl(long minSeconds, long maxSeconds) {
        return reply ->
                reply.mapRecords(
                        record -> record.withTtl(Math.clamp(record.ttl(), minSeconds, maxSeconds)));
    }

    static ResponseRewrite replaceRcode(int from, int to) {
        return reply -> reply.code() == from ? reply.withCode(to) : reply;
    }
}
