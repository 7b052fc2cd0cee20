package dev.portolan.dns.plugin.rewrite;

import com.google.re2j.Pattern;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses a {@code rewrite name [TYPE] FROM TO} rule. TYPE is exact, prefix, suffix, substring or
 * regex.
 *
 * <p>If TYPE is given, options that rewrite the response may follow: {@code answer auto} restores
 * the original name, {@code answer name FROM TO} rewrites owner names, and {@code answer value FROM
 * TO} rewrites names in RDATA. Only the first option needs the keyword {@code answer}.
 */
final class NameRuleParser {
    private final CorefileToken field;
    private final List<CorefileToken> args;
    private final List<ResponseRewrite> answerRewrites = new ArrayList<>();
    private boolean answerAuto;
    private boolean hasAnswerName;

    NameRuleParser(CorefileToken field, List<CorefileToken> args) {
        this.field = field;
        this.args = args;
    }

    RewriteRule.Operation parse() {
        if (args.size() < 2) {
            throw RewriteRuleParser.wrongArgumentCount(field, args.size());
        }
        if (args.size() == 2) {
            return parseExact(args.getFirst(), args.getLast());
        }
        parseAnswerOptions(args.subList(3, args.size()));
        if (RewriteRuleParser.lowerCase(args.getFirst()).equals("exact")) {
            return parseExact(args.get(1), args.get(2));
        }
        RewritePattern pattern = RewriteRuleParser.parsePattern(args.get(0), args.get(1));
        NameReplacement replacement = RewriteRuleParser.parseReplacement(pattern, args.get(2));
        if (pattern instanceof RewritePattern.Suffix suffix && answerAuto) {
            // Restore the suffix of every name in the response, not only that of the query name.
            var mapping = new AnswerNameMapping.Suffix(replacement.text(), suffix.suffix());
            answerRewrites.addFirst(ResponseRewrite.mapTargets(mapping));
            answerRewrites.addFirst(ResponseRewrite.mapOwners(mapping));
            answerAuto = false;
        }
        return new NameRewrite(pattern, replacement, answerAuto, List.copyOf(answerRewrites));
    }

    /**
     * Parses an exact rule, which always restores the original name in the response. As in CoreDNS,
     * TO must also be a valid regular expression.
     */
    private RewriteRule.Operation parseExact(CorefileToken from, CorefileToken to) {
        if (NameReplacement.countReferencedGroups(from.text())
                > DirectiveArguments.pattern(to).groupCount()) {
            throw from.error("\"" + from.text() + "\" must not contain capture group placeholders");
        }
        var pattern = new RewritePattern.Exact(DirectiveArguments.parse(from, DomainName::parse));
        return new NameRewrite(
                pattern,
                RewriteRuleParser.parseReplacement(pattern, to),
                true,
                List.copyOf(answerRewrites));
    }

    private void parseAnswerOptions(List<CorefileToken> options) {
        int position = 0;
        while (position < options.size()) {
            CorefileToken option = options.get(position);
            if (option.text().equals("answer")) {
                position++;
            } else if (position == 0) {
                throw option.error("expected \"answer\", got \"" + option.text() + "\"");
            }
            if (position == options.size()) {
                throw option.error("type missing for answer rule");
            }
            position = parseAnswerOption(options, position);
        }
        if (answerAuto && hasAnswerName) {
            throw field.error("answer auto and answer name are mutually exclusive");
        }
    }

    /** Parses one answer option and returns the index of the next. */
    private int parseAnswerOption(List<CorefileToken> options, int position) {
        CorefileToken type = options.get(position);
        switch (type.text()) {
            case "auto" -> {
                answerAuto = true;
                return position + 1;
            }
            case "name" -> {
                answerRewrites.add(ResponseRewrite.mapOwners(parseMapping(options, position)));
                hasAnswerName = true;
            }
            case "value" ->
                    answerRewrites.add(ResponseRewrite.mapTargets(parseMapping(options, position)));
            default -> throw type.error("invalid type \"" + type.text() + "\" for answer rule");
        }
        return position + 3;
    }

    private static AnswerNameMapping parseMapping(List<CorefileToken> options, int position) {
        if (options.size() < position + 3) {
            throw options.get(position)
                    .error(options.get(position).text() + " answer rule: 2 arguments required");
        }
        Pattern pattern = DirectiveArguments.pattern(options.get(position + 1));
        var regex = new RewritePattern.Regex(pattern);
        return new AnswerNameMapping.Regex(
                pattern, RewriteRuleParser.parseReplacement(regex, options.get(position + 2)));
    }
}
