package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite} plugin: applies its rules to the query in order, and their response rewrites
 * in reverse order.
 */
final class RewritePlugin implements Plugin {
    private static final String NAME = "rewrite";

    private final List<RewriteRule> rules;

    RewritePlugin(List<RewriteRule> rules) {
        this.rules = List.copyOf(rules);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        var state = new RewriteState(request);
        List<ResponseRewrite> responseRewrites = new ArrayList<>();
        try {
            for (RewriteRule rule : rules) {
                Optional<ResponseRewrite> responseRewrite = rule.operation().apply(state);
                if (responseRewrite.isPresent()) {
                    responseRewrites.add(responseRewrite.get());
                    if (!rule.continues()) {
                        break;
                    }
                }
            }
        } catch (IllegalArgumentException e) {
            return invalidNameFailure(e);
        }
        if (responseRewrites.isEmpty()) {
            return next.handle(request);
        }
        Reply reply = next.handle(request.withQuery(state.query()));
        if (reply.audience() == Reply.Audience.NONE) {
            return reply;
        }
        try {
            return restoreQueryCase(
                    request.query().name(),
                    ResponseRewrite.inReverseOrder(responseRewrites).apply(reply));
        } catch (IllegalArgumentException e) {
            return invalidNameFailure(e);
        }
    }

    /** Resolving a rewritten CNAME target may reach a server block that forwards upstream. */
    @Override
    public boolean mayBlock() {
        return rules.stream().anyMatch(rule -> rule.operation() instanceof CnameRewrite);
    }

    /**
     * Restores the letter case of the query name in owner names, for clients that randomize it (DNS
     * 0x20).
     */
    private static Reply restoreQueryCase(DomainName queryName, Reply reply) {
        return reply.mapRecords(
                record -> record.owner().equals(queryName) ? record.withOwner(queryName) : record);
    }

    private static Reply invalidNameFailure(IllegalArgumentException cause) {
        return Reply.failure(
                ResponseCode.SERVFAIL, NAME, "invalid name after rewrite: " + cause.getMessage());
    }
}
