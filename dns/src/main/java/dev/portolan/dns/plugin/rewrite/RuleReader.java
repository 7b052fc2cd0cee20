package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Parses one rewrite rule from its Corefile tokens.
 */
final class RuleReader {
    private static final long MOST_SECONDS = Integer.MAX_VALUE;
    private static final int HIGHEST_CODE = 23;

    private final Directive directive;
    private final List<Token> words;

    RuleReader(Directive directive, List<Token> words) {
        this.directive = directive;
        this.words = words;
    }

    Rule read() {
        String mode = words.isEmpty() ? "" : lower(words.getFirst());
        int start = mode.equals("continue") || mode.equals("stop") ? 1 : 0;
        if (words.size() <= start) {
            throw directive.wrongArguments();
        }
        return new Rule(
                mode.equals("continue"),
                step(words.get(start), words.subList(start + 1, words.size())));
    }

    private Rule.Step step(Token field, List<Token> args) {
        return switch (lower(field)) {
            case "name" -> new NameRuleReader(field, args).read();
            case "type" -> type(field, args);
            case "class" -> recordClass(field, args);
            case "edns0" -> OptionRuleReader.read(field, args);
            case "ttl" -> ttl(field, args);
            case "rcode" -> code(field, args);
            case "cname" -> alias(field, args);
            case "answer" -> throw Words.problem(field, "an answer rewrite must follow a name rule");
            default -> throw Words.problem(field, "invalid rule type \"" + field.text() + "\"");
        };
    }

    private static Rule.Step type(Token field, List<Token> args) {
        count(field, args, 2, 2);
        int from = type(args.get(0));
        int to = type(args.get(1));
        return draft -> {
            if (draft.query().type() != from) {
                return Optional.empty();
            }
            draft.change(draft.query().about(draft.query().name(), to));
            return Optional.of(ReplyChange.NONE);
        };
    }

    private static int type(Token word) {
        return known(word, RecordType.named(word.text()), "record type");
    }

    private static Rule.Step recordClass(Token field, List<Token> args) {
        count(field, args, 2, 2);
        int from = recordClass(args.get(0));
        int to = recordClass(args.get(1));
        return draft -> {
            if (draft.query().recordClass() != from) {
                return Optional.empty();
            }
            draft.change(draft.query().inClass(to));
            return Optional.of(ReplyChange.NONE);
        };
    }

    private static int recordClass(Token word) {
        return known(word, RecordClass.named(word.text().toUpperCase(Locale.ROOT)), "class");
    }

    /**
 * Parses {@code ttl [TYPE] NAME SECONDS|MIN-MAX}.
 */
    private static Rule.Step ttl(Token field, List<Token> args) {
        count(field, args, 2, 3);
        NamePattern pattern = pattern(args, 1);
        Token limits = args.getLast();
        int dash = limits.text().indexOf('-');
        long min = dash == 0 ? 0 : seconds(limits, dash < 0 ? limits.text() : before(limits, dash));
        String last = limits.text().substring(dash + 1);
        long max = dash >= 0 && last.isEmpty() ? MOST_SECONDS : seconds(limits, last);
        if (min > max) {
            throw Words.problem(limits, "invalid TTL '" + limits.text() + "': the minimum exceeds the maximum");
        }
        return onReply(pattern, ReplyChange.ttl(min, max));
    }

    private static String before(Token limits, int dash) {
        return limits.text().substring(0, dash);
    }

    private static long seconds(Token word, String digits) {
        try {
            long seconds = Long.parseLong(digits);
            if (seconds >= 0 && seconds <= MOST_SECONDS) {
                return seconds;
            }
        } catch (NumberFormatException e) {
            throw Words.problem(word, "invalid TTL '" + word.text() + "' for a ttl rule");
        }
        throw Words.problem(word, "invalid TTL '" + word.text() + "' for a ttl rule");
    }

    /**
 * Parses {@code rcode [TYPE] NAME FROM TO}.
 */
    private static Rule.Step code(Token field, List<Token> args) {
        count(field, args, 3, 4);
        NamePattern pattern = pattern(args, 2);
        int from = code(args.get(args.size() - 2));
        return onReply(pattern, ReplyChange.code(from, code(args.getLast())));
    }

    private static int code(Token word) {
        if (word.text().matches("[0-9]{1,9}")) {
            return Words.number(word, 0, HIGHEST_CODE);
        }
        return known(
                word, ResponseCode.named(word.text().toUpperCase(Locale.ROOT)), "response code");
    }

    private static int known(Token word, OptionalInt number, String what) {
        return number.orElseThrow(
                () -> Words.problem(word, "\"" + word.text() + "\" is not a " + what));
    }

    /**
 * Returns an operation that matches on the query name but rewrites only the response.
 */
    private static Rule.Step onReply(NamePattern pattern, ReplyChange change) {
        Optional<ReplyChange> applied = Optional.of(change);
        return draft -> pattern.matches(draft.name()) ? applied : Optional.empty();
    }

    /**
 * Parses {@code cname [TYPE] FROM TO}.
 */
    private static Rule.Step alias(Token field, List<Token> args) {
        count(field, args, 2, 3);
        NamePattern pattern = pattern(args, 1);
        return new AliasStep(pattern, replacement(pattern, args.getLast()));
    }

    /**
 * Parses the leading {@code [TYPE] NAME} of a rule. The default type is exact.
 * @param after the number of arguments that follow NAME
 */
    private static NamePattern pattern(List<Token> args, int after) {
        Token name = args.get(args.size() - after - 1);
        return args.size() == after + 1
                ? new NamePattern.Exact(domainName(name))
                : pattern(args.getFirst(), name);
    }

    static NamePattern pattern(Token type, Token name) {
        return switch (lower(type)) {
            case "exact" -> new NamePattern.Exact(domainName(name));
            case "prefix" -> new NamePattern.Prefix(normal(name));
            case "suffix" -> new NamePattern.Suffix(normal(name));
            case "substring" -> new NamePattern.Substring(normal(name));
            case "regex" -> new NamePattern.Regex(Words.pattern(name));
            default ->
                    throw Words.problem(
                            type,
                            "unknown match type \"" + type.text() + "\": use exact, prefix, suffix, substring or regex");
        };
    }

    static Replacement replacement(NamePattern pattern, Token name) {
        int groups = pattern instanceof NamePattern.Regex regex ? regex.pattern().groupCount() : -1;
        if (groups >= 0 && Replacement.places(name.text()) > groups) {
            throw Words.problem(
                    name,
                    "\"%s\" has more placeholders than its regular expression has groups (%d)"
                            .formatted(name.text(), groups));
        }
        return new Replacement(normal(name), groups);
    }

    static DomainName domainName(Token name) {
        try {
            return DomainName.parse(name.text());
        } catch (IllegalArgumentException e) {
            throw Words.problem(name, String.valueOf(e.getMessage()));
        }
    }

    /**
 * Converts to lower case and adds the trailing dot. CoreDNS does this even for prefixes and substrings.
 */
    static String normal(Token name) {
        String text = lower(name);
        return text.endsWith(".") ? text : text + ".";
    }

    static String lower(Token word) {
        return word.text().toLowerCase(Locale.ROOT);
    }

    static void count(Token field, List<Token> args, int least, int most) {
        if (args.size() < least || args.size() > most) {
            throw wrongCount(field, args.size());
        }
    }

    static CorefileException wrongCount(Token field, int count) {
        return Words.problem(
                field, "%s rules do not take %d arguments".formatted(field.text(), count));
    }
}
