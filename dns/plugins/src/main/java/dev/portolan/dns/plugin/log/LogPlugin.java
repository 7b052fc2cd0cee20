package dev.portolan.dns.plugin.log;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.ReplyKind;
import dev.portolan.dns.wire.DomainName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;

/**
 * The {@code log} plugin: logs one line per query, using the first rule whose zone contains the
 * query name.
 */
final class LogPlugin implements Plugin {
    private static final Logger log = LoggerFactory.getLogger(LogPlugin.class);

    /** The response classes that the {@code class} option can select. */
    enum ReplyClass {
        SUCCESS,
        DENIAL,
        ERROR,
        ALL
    }

    /**
     * The logging configuration of one zone.
     *
     * @param classes the response classes to log
     */
    record Rule(DomainName zone, QueryLogFormat format, Set<ReplyClass> classes) {
        Rule {
            classes = Set.copyOf(classes);
        }
    }

    private final List<Rule> rules;

    LogPlugin(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    @Override
    public String name() {
        return "log";
    }

    @Override
    public boolean observes() {
        return true;
    }

    @Override
    public void observe(DnsExchange exchange) {
        for (Rule rule : rules) {
            if (exchange.request().query().name().isWithin(rule.zone())) {
                if (rule.classes().contains(ReplyClass.ALL)
                        || rule.classes().contains(classOf(exchange))) {
                    log.info("{}", rule.format().format(exchange));
                }
                return;
            }
        }
    }

    private static ReplyClass classOf(DnsExchange exchange) {
        return switch (ReplyKind.of(exchange.request().query(), exchange.reply())) {
            case POSITIVE, DELEGATION -> ReplyClass.SUCCESS;
            case NO_DATA, NAME_ERROR -> ReplyClass.DENIAL;
            case SERVER_ERROR, OTHER_ERROR, META -> ReplyClass.ERROR;
        };
    }
}
