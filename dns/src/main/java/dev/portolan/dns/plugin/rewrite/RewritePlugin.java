package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite} plugin: applies its rules to the query in order, and their response rewrites in reverse order.
 */
final class RewritePlugin implements Plugin {
    private static final String NAME = "rewrite";

    private final List<Rule> rules;

    RewritePlugin(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        var draft = new Draft(request);
        List<ReplyChange> changes = new ArrayList<>();
        try {
            for (Rule rule : rules) {
                Optional<ReplyChange> change = rule.step().apply(draft);
                if (change.isPresent()) {
                    changes.add(change.get());
                    if (!rule.goesOn()) {
                        break;
                    }
                }
            }
        } catch (IllegalArgumentException e) {
            return invalid(e);
        }
        if (changes.isEmpty()) {
            return next.handle(request);
        }
        Reply reply = next.handle(request.withQuery(draft.query()));
        if (reply.delivery() == Reply.Delivery.NOBODY) {
            return reply;
        }
        try {
            return inCaseOf(request.query().name(), ReplyChange.lastFirst(changes).apply(reply));
        } catch (IllegalArgumentException e) {
            return invalid(e);
        }
    }

    /**
 * Resolving a rewritten CNAME target may reach a server block that forwards upstream.
 */
    @Override
    public boolean mayBlock() {
        return rules.stream().anyMatch(rule -> rule.step() instanceof AliasStep);
    }

    /**
 * Restores the letter case of the query name in owner names, for clients that randomize it (DNS 0x20).
 */
    private static Reply inCaseOf(DomainName asked, Reply reply) {
        return reply.withEach(
                record -> record.owner().equals(asked) ? record.withOwner(asked) : record);
    }

    private static Reply invalid(IllegalArgumentException problem) {
        return Reply.failure(
                ResponseCode.SERVFAIL, NAME, "invalid name after rewrite: " + problem.getMessage());
    }
}
