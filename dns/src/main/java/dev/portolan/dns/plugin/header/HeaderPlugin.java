package dev.portolan.dns.plugin.header;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import java.util.List;

/**
 * The {@code header} plugin. Rewrites the header flags of a query before the next plugin sees it, and of the response afterwards.
 */
final class HeaderPlugin implements Plugin {
    /**
 * A change to one flag.
 * @param flag a constant from {@link Flags}
 * @param set true to set the flag, false to clear it
 */
    record Rule(int flag, boolean set) {}

    private final List<Rule> queryRules;
    private final List<Rule> replyRules;

    HeaderPlugin(List<Rule> queryRules, List<Rule> replyRules) {
        this.queryRules = List.copyOf(queryRules);
        this.replyRules = List.copyOf(replyRules);
    }

    @Override
    public String name() {
        return "header";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        if (queryRules.isEmpty()) {
            return changed(next.handle(request));
        }
        Query query = request.query();
        for (Rule rule : queryRules) {
            query = query.with(rule.flag(), rule.set());
        }
        Reply reply = next.handle(request.withQuery(query));
        // The response echoes the RD flag of the rewritten query.
        boolean desired = query.recursionDesired();
        return changed(
                desired == request.query().recursionDesired()
                        ? reply
                        : reply.with(Flags.RECURSION_DESIRED, desired));
    }

    private Reply changed(Reply reply) {
        Reply changed = reply;
        for (Rule rule : replyRules) {
            changed = changed.with(rule.flag(), rule.set());
        }
        return changed;
    }
}
