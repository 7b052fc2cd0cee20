package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.Reply;

import java.util.List;

/**
 * A modification that a rewrite rule applies to the response.
 */
@FunctionalInterface
interface ReplyChange {
    ReplyChange NONE = reply -> reply;

    /**
 * Returns the modified response.
 * @throws IllegalArgumentException if a rewritten name is invalid
 */
    Reply apply(Reply reply);

    /**
 * Combines rewrites in reverse order, so that the last change to the query is undone first.
 */
    static ReplyChange lastFirst(List<ReplyChange> changes) {
        return switch (changes.size()) {
            case 0 -> NONE;
            case 1 -> changes.getFirst();
            default -> {
                List<ReplyChange> order = List.copyOf(changes.reversed());
                yield reply -> {
                    Reply changed = reply;
                    for (ReplyChange change : order) {
                        changed = change.apply(changed);
                    }
                    return changed;
                };
            }
        };
    }

    /**
 * Returns a rewrite of the records' owner names.
 */
    static ReplyChange owners(Renaming renaming) {
        return reply -> reply.withEach(record -> record.withOwner(renaming.apply(record.owner())));
    }

    /**
 * Returns a rewrite of the names in RDATA, such as CNAME and SRV targets.
 */
    static ReplyChange targets(Renaming renaming) {
        return reply ->
                reply.withEach(record ->
                        record.target()
                                .map(target -> record.withTarget(renaming.apply(target)))
                                .orElse(record));
    }

    static ReplyChange ttl(long min, long max) {
        return reply ->
                reply.withEach(record -> record.withTtl(Math.clamp(record.ttl(), min, max)));
    }

    static ReplyChange code(int from, int to) {
        return reply -> reply.code() == from ? reply.withCode(to) : reply;
    }
}
