package dev.portolan.dns.plugin.header;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import java.util.List;

/**
 * The {@code header} plugin. Rewrites the header flags of a query before the next plugin sees it,
 * and of the response afterwards.
 */
final class HeaderPlugin implements Plugin {
    /**
     * A change to one flag.
     *
     * @param flag a constant from {@link HeaderFlags}
     * @param set true to set the flag, false to clear it
     */
    record Rule(int flag, boolean set) {}

    private final List<Rule> queryRules;
    private final List<Rule> responseRules;

    HeaderPlugin(List<Rule> queryRules, List<Rule> responseRules) {
        this.queryRules = List.copyOf(queryRules);
        this.responseRules = List.copyOf(responseRules);
    }

    @Override
    public String name() {
        return "header";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        if (queryRules.isEmpty()) {
            return applyResponseRules(next.handle(request));
        }
        Query query = request.query();
        for (Rule rule : queryRules) {
            query = query.withFlag(rule.flag(), rule.set());
        }
        Reply reply = next.handle(request.withQuery(query));
        // The response echoes the RD flag of the rewritten query.
        boolean recursionDesired = query.recursionDesired();
        return applyResponseRules(
                recursionDesired == request.query().recursionDesired()
                        ? reply
                        : reply.withFlag(HeaderFlags.RECURSION_DESIRED, recursionDesired));
    }

    private Reply applyResponseRules(Reply reply) {
        Reply changed = reply;
        for (Rule rule : responseRules) {
            changed = changed.withFlag(rule.flag(), rule.set());
        }
        return changed;
    }
}
