package dev.portolan.dns.plugin.rewrite;

import com.google.re2j.Pattern;

import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Words;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses a {@code rewrite name [TYPE] FROM TO} rule. If TYPE is given, any number of {@code answer auto}, {@code answer name FROM TO} and {@code answer value FROM TO} options may follow. Only the first needs the keyword {@code answer}.
 */
final class NameRuleReader {
    private final Token field;
    private final List<Token> args;
    private final List<ReplyChange> answers = new ArrayList<>();
    private boolean auto;
    private boolean named;

    NameRuleReader(Token field, List<Token> args) {
        this.field = field;
        this.args = args;
    }

    Rule.Step read() {
        if (args.size() < 2) {
            throw RuleReader.wrongCount(field, args.size());
        }
        if (args.size() == 2) {
            return exact(args.getFirst(), args.getLast());
        }
        readAnswers(args.subList(3, args.size()));
        if (RuleReader.lower(args.getFirst()).equals("exact")) {
            return exact(args.get(1), args.get(2));
        }
        NamePattern pattern = RuleReader.pattern(args.get(0), args.get(1));
        Replacement replacement = RuleReader.replacement(pattern, args.get(2));
        if (pattern instanceof NamePattern.Suffix suffix && auto) {
            // Restore the suffix of every name in the response, not only that of the query name.
            var renaming = new Renaming.Ending(replacement.text(), suffix.end());
            answers.addFirst(ReplyChange.targets(renaming));
            answers.addFirst(ReplyChange.owners(renaming));
            auto = false;
        }
        return new NameStep(pattern, replacement, auto, List.copyOf(answers));
    }

    /**
 * Parses an exact rule, which always restores the original name in the response. As in CoreDNS, TO must also be a valid regular expression.
 */
    private Rule.Step exact(Token from, Token to) {
        if (Replacement.places(from.text()) > Words.pattern(to).groupCount()) {
            throw Words.problem(from, "\"" + from.text() + "\" must not contain capture group placeholders");
        }
        var pattern = new NamePattern.Exact(RuleReader.domainName(from));
        return new NameStep(
                pattern, RuleReader.replacement(pattern, to), true, List.copyOf(answers));
    }

    private void readAnswers(List<Token> options) {
        int at = 0;
        while (at < options.size()) {
            Token option = options.get(at);
            if (option.text().equals("answer")) {
                at++;
            } else if (at == 0) {
                throw Words.problem(option, "expected \"answer\", got \"" + option.text() + "\"");
            }
            if (at == options.size()) {
                throw Words.problem(option, "type missing for answer rule");
            }
            at = answer(options, at);
        }
        if (auto && named) {
            throw Words.problem(field, "answer auto and answer name are mutually exclusive");
        }
    }

    /**
 * Parses one answer option and returns the index of the next.
 */
    private int answer(List<Token> options, int at) {
        Token type = options.get(at);
        switch (type.text()) {
            case "auto" -> {
                auto = true;
                return at + 1;
            }
            case "name" -> {
                answers.add(ReplyChange.owners(renaming(options, at)));
                named = true;
            }
            case "value" -> answers.add(ReplyChange.targets(renaming(options, at)));
            default ->
                    throw Words.problem(
                            type, "invalid type \"" + type.text() + "\" for answer rule");
        }
        return at + 3;
    }

    private static Renaming renaming(List<Token> options, int at) {
        if (options.size() < at + 3) {
            throw Words.problem(
                    options.get(at), options.get(at).text() + " answer rule: 2 arguments required");
        }
        Pattern pattern = Words.pattern(options.get(at + 1));
        var matching = new NamePattern.Regex(pattern);
        return new Renaming.Matching(
                pattern, RuleReader.replacement(matching, options.get(at + 2)));
    }
}
