package dev.portolan.dns.plugin.acl;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.RequestCounter;
import dev.portolan.dns.plugin.acl.AclRule.Action;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.MeterRegistry;

import java.util.List;
import java.util.Optional;

/**
 * The {@code acl} plugin. Applies the first matching rule, and allows a query that matches none.
 */
final class AclPlugin implements Plugin {
    /** Extended DNS Error codes (RFC 8914 §4.16 and §4.18). */
    private static final int EDE_BLOCKED = 15;

    private static final int EDE_FILTERED = 17;

    private final List<AclRule> rules;
    private final RequestCounter allowed;
    private final RequestCounter blocked;
    private final RequestCounter filtered;
    private final RequestCounter dropped;

    /**
     * Creates the plugin.
     *
     * @param view the view name of the server block, used as a metric label
     */
    AclPlugin(List<AclRule> rules, MeterRegistry registry, String view) {
        this.rules = List.copyOf(rules);
        this.allowed = counter(registry, view, "allowed");
        this.blocked = counter(registry, view, "blocked");
        this.filtered = counter(registry, view, "filtered");
        this.dropped = counter(registry, view, "dropped");
    }

    private static RequestCounter counter(MeterRegistry registry, String view, String outcome) {
        return new RequestCounter(
                registry,
                view,
                "coredns_acl_" + outcome + "_requests",
                "Queries that were " + outcome + ".");
    }

    @Override
    public String name() {
        return "acl";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        byte[] client = request.client().getAddress().getAddress();
        for (AclRule rule : rules) {
            Optional<DomainName> zone = rule.zoneOf(name);
            if (zone.isPresent()) {
                Optional<Action> action = rule.decide(request.query().type(), client);
                if (action.isPresent()) {
                    return applyAction(action.get(), zone.get(), request, next);
                }
            }
        }
        return applyAction(Action.ALLOW, DomainName.ROOT, request, next);
    }

    private Reply applyAction(Action action, DomainName zone, Request request, QueryHandler next) {
        return switch (action) {
            case ALLOW -> {
                allowed.increment(request);
                yield next.handle(request);
            }
            case BLOCK -> {
                blocked.increment(request, zone);
                yield refusal(ResponseCode.REFUSED, EDE_BLOCKED);
            }
            case FILTER -> {
                filtered.increment(request, zone);
                yield refusal(ResponseCode.NOERROR, EDE_FILTERED);
            }
            case DROP -> {
                dropped.increment(request, zone);
                yield Reply.drop(name());
            }
        };
    }

    private Reply refusal(int code, int extendedErrorCode) {
        return Reply.empty(code, 0, name(), "")
                .with(EdnsOption.extendedError(extendedErrorCode, ""));
    }
}
