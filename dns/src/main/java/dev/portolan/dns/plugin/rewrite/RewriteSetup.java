package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code rewrite [continue|stop] FIELD [TYPE] FROM TO [OPTIONS]}. Each occurrence defines one rule.
 */
public final class RewriteSetup implements PluginSetup {
    @Override
    public String name() {
        return "rewrite";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<Rule> rules = new ArrayList<>();
        for (Directive directive : input.directives()) {
            rules.add(new RuleReader(directive, words(directive)).read());
        }
        return Optional.of(new RewritePlugin(rules));
    }

    /**
 * Flattens a rule into tokens. A rule in braces may span several lines, and the line breaks have no meaning.
 */
    private static List<Token> words(Directive directive) {
        List<Token> words = new ArrayList<>(directive.args());
        for (Directive line : directive.block()) {
            if (directive.args().size() > 1 || !line.block().isEmpty()) {
                throw line.problem(
                        "write the rule either on the rewrite line or in braces, not both");
            }
            words.add(line.name());
            words.addAll(line.args());
        }
        return words;
    }
}
