package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code rewrite [continue|stop] FIELD [TYPE] FROM TO [OPTIONS]}.
 * Each occurrence defines one rule.
 */
public final class RewriteSetup implements PluginSetup {
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<RewriteRule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            rules.add(new RewriteRuleParser(directive, ruleTokens(directive)).parse());
        }
        return Optional.of(new RewritePlugin(rules));
    }

    /**
     * Flattens a rule into tokens. A rule in braces may span several lines, and the line breaks
     * have no meaning.
     */
    private static List<CorefileToken> ruleTokens(Directive directive) {
        List<CorefileToken> tokens = new ArrayList<>(directive.args());
        for (Directive line : directive.block()) {
            if (directive.args().size() > 1 || !line.block().isEmpty()) {
                throw line.error(
                        "write the rule either on the rewrite line or in braces, not both");
            }
            tokens.add(line.name());
            tokens.addAll(line.args());
        }
        return tokens;
    }
}
