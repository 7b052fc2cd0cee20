package dev.portolan.dns.plugin.transfer;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The {@code transfer} plugin: authorizes AXFR and IXFR requests by client address. The downstream
 * plugin that owns the zone sends the data, and only if this plugin has marked the request as
 * allowed.
 */
final class TransferPlugin implements Plugin {
    private final List<TransferRule> rules;

    TransferPlugin(List<TransferRule> rules) {
        this.rules = List.copyOf(rules);
    }

    @Override
    public String name() {
        return "transfer";
    }

    @Override
    public long cacheVersion() {
        return 0; // transfers are never cached
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        if (!request.query().isTransfer()) {
            return next.handle(request);
        }
        Optional<TransferRule> rule = findRule(rules, request.query().name());
        if (rule.isPresent()) {
            InetAddress client = request.client().getAddress();
            if (!rule.get().allows(client)) {
                return Reply.failure(ResponseCode.REFUSED, ExtendedError.PROHIBITED, name(), "");
            }
            request.metadata().put(QueryMetadata.TRANSFER_ALLOWED, client::getHostAddress);
        }
        return next.handle(request);
    }

    /** Returns the rule with the longest zone that contains the name. The first rule wins a tie. */
    static Optional<TransferRule> findRule(List<TransferRule> rules, DomainName name) {
        Optional<TransferRule> best = Optional.empty();
        int longest = -1;
        for (TransferRule rule : rules) {
            int matchedLabels = rule.longestMatch(name);
            if (matchedLabels > longest) {
                longest = matchedLabels;
                best = Optional.of(rule);
            }
        }
        return best;
    }
}
