package dev.portolan.dns.plugin.log;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.log.LogPlugin.ReplyClass;
import dev.portolan.dns.plugin.log.LogPlugin.Rule;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Parses the Corefile directive {@code log [ZONES...] [FORMAT] { class CLASSES... }}. */
public final class LogSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Rule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            List<CorefileToken> args = directive.args();
            boolean hasFormat = !args.isEmpty() && args.getLast().text().contains("{");
            QueryLogFormat format =
                    QueryLogFormat.parse(hasFormat ? args.getLast().text() : QueryLogFormat.COMMON);
            List<CorefileToken> names = hasFormat ? args.subList(0, args.size() - 1) : args;
            List<DomainName> zones = input.zonesOrAll(names);
            Set<ReplyClass> classes = parseClasses(directive);
            zones.forEach(zone -> rules.add(new Rule(zone, format, classes)));
        }
        return Optional.of(new LogPlugin(rules));
    }

    private static Set<ReplyClass> parseClasses(Directive directive) {
        Set<ReplyClass> classes = EnumSet.noneOf(ReplyClass.class);
        for (Directive line : directive.block()) {
            if (!line.keyword().equals("class")) {
                throw line.unknownProperty();
            }
            line.requireMinArgs(1);
            for (CorefileToken token : line.args()) {
                classes.add(parseClass(token));
            }
        }
        return classes.isEmpty() ? EnumSet.of(ReplyClass.ALL) : classes;
    }

    private static ReplyClass parseClass(CorefileToken token) {
        return switch (token.text()) {
            case "success" -> ReplyClass.SUCCESS;
            case "denial" -> ReplyClass.DENIAL;
            case "error" -> ReplyClass.ERROR;
            case "all" -> ReplyClass.ALL;
            default ->
                    throw token.error(
                            "invalid Class: "
                                    + token.text().toLowerCase(Locale.ROOT)
                                    + "; use success, denial, error or all");
        };
    }
}
