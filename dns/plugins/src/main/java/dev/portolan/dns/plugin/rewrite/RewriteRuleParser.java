package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResponseCode;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses one rewrite rule from its Corefile tokens. */
final class RewriteRuleParser {
    private static final long MAX_TTL_SECONDS = Integer.MAX_VALUE;
    private static final int MAX_RCODE = 23;

    private final Directive directive;
    private final List<CorefileToken> tokens;

    RewriteRuleParser(Directive directive, List<CorefileToken> tokens) {
        this.directive = directive;
        this.tokens = tokens;
    }

    RewriteRule parse() {
        String mode = tokens.isEmpty() ? "" : lowerCase(tokens.getFirst());
        int start = mode.equals("continue") || mode.equals("stop") ? 1 : 0;
        if (tokens.size() <= start) {
            throw directive.wrongArguments();
        }
        return new RewriteRule(
                mode.equals("continue"),
                parseOperation(tokens.get(start), tokens.subList(start + 1, tokens.size())));
    }

    private RewriteRule.Operation parseOperation(CorefileToken field, List<CorefileToken> args) {
        return switch (lowerCase(field)) {
            case "name" -> new NameRuleParser(field, args).parse();
            case "type" -> parseTypeRule(field, args);
            case "class" -> parseClassRule(field, args);
            case "edns0" -> EdnsRuleParser.parse(field, args);
            case "ttl" -> parseTtlRule(field, args);
            case "rcode" -> parseRcodeRule(field, args);
            case "cname" -> parseCnameRule(field, args);
            case "answer" -> throw field.error("an answer rewrite must follow a name rule");
            default -> throw field.error("invalid rule type \"" + field.text() + "\"");
        };
    }

    private static RewriteRule.Operation parseTypeRule(
            CorefileToken field, List<CorefileToken> args) {
        requireArgumentCount(field, args, 2, 2);
        int from = parseType(args.get(0));
        int to = parseType(args.get(1));
        return state -> {
            if (state.query().type() != from) {
                return Optional.empty();
            }
            state.setQuery(state.query().withQuestion(state.query().name(), to));
            return Optional.of(ResponseRewrite.NONE);
        };
    }

    private static int parseType(CorefileToken token) {
        return requireKnown(token, RecordType.parse(token.text()), "record type");
    }

    private static RewriteRule.Operation parseClassRule(
            CorefileToken field, List<CorefileToken> args) {
        requireArgumentCount(field, args, 2, 2);
        int from = parseClass(args.get(0));
        int to = parseClass(args.get(1));
        return state -> {
            if (state.query().recordClass() != from) {
                return Optional.empty();
            }
            state.setQuery(state.query().withClass(to));
            return Optional.of(ResponseRewrite.NONE);
        };
    }

    private static int parseClass(CorefileToken token) {
        return requireKnown(
                token, RecordClass.parse(token.text().toUpperCase(Locale.ROOT)), "class");
    }

    /** Parses {@code ttl [TYPE] NAME SECONDS|MIN-MAX}. */
    private static RewriteRule.Operation parseTtlRule(
            CorefileToken field, List<CorefileToken> args) {
        requireArgumentCount(field, args, 2, 3);
        RewritePattern pattern = parsePattern(args, 1);
        CorefileToken range = args.getLast();
        int dash = range.text().indexOf('-');
        String lowerBound = dash < 0 ? range.text() : range.text().substring(0, dash);
        long min = dash == 0 ? 0 : parseSeconds(range, lowerBound);
        String upperBound = range.text().substring(dash + 1);
        long max =
                dash >= 0 && upperBound.isEmpty()
                        ? MAX_TTL_SECONDS
                        : parseSeconds(range, upperBound);
        if (min > max) {
            throw range.error(
                    "invalid TTL '" + range.text() + "': the minimum exceeds the maximum");
        }
        return responseOnly(pattern, ResponseRewrite.clampTtl(min, max));
    }

    private static long parseSeconds(CorefileToken token, String digits) {
        String problem = "invalid TTL '" + token.text() + "' for a ttl rule";
        long seconds = DirectiveArguments.parse(token, _ -> Long.parseLong(digits), problem);
        if (seconds < 0 || seconds > MAX_TTL_SECONDS) {
            throw token.error(problem);
        }
        return seconds;
    }

    /** Parses {@code rcode [TYPE] NAME FROM TO}. */
    private static RewriteRule.Operation parseRcodeRule(
            CorefileToken field, List<CorefileToken> args) {
        requireArgumentCount(field, args, 3, 4);
        RewritePattern pattern = parsePattern(args, 2);
        int from = parseRcode(args.get(args.size() - 2));
        return responseOnly(
                pattern, ResponseRewrite.replaceRcode(from, parseRcode(args.getLast())));
    }

    private static int parseRcode(CorefileToken token) {
        if (token.text().matches("[0-9]{1,9}")) {
            return DirectiveArguments.integer(token, 0, MAX_RCODE);
        }
        return requireKnown(
                token, ResponseCode.parse(token.text().toUpperCase(Locale.ROOT)), "response code");
    }

    private static int requireKnown(CorefileToken token, OptionalInt number, String description) {
        return number.orElseThrow(
                () -> token.error("\"" + token.text() + "\" is not a " + description));
    }

    /** Returns an operation that matches on the query name but rewrites only the response. */
    private static RewriteRule.Operation responseOnly(
            RewritePattern pattern, ResponseRewrite rewrite) {
        Optional<ResponseRewrite> applied = Optional.of(rewrite);
        return state -> pattern.matches(state.name()) ? applied : Optional.empty();
    }

    /** Parses {@code cname [TYPE] FROM TO}. */
    private static RewriteRule.Operation parseCnameRule(
            CorefileToken field, List<CorefileToken> args) {
        requireArgumentCount(field, args, 2, 3);
        RewritePattern pattern = parsePattern(args, 1);
        return new CnameRewrite(pattern, parseReplacement(pattern, args.getLast()));
    }

    /**
     * Parses the leading {@code [TYPE] NAME} of a rule. The default type is exact.
     *
     * @param trailingArguments the number of arguments that follow NAME
     */
    private static RewritePattern parsePattern(List<CorefileToken> args, int trailingArguments) {
        CorefileToken name = args.get(args.size() - trailingArguments - 1);
        return args.size() == trailingArguments + 1
                ? new RewritePattern.Exact(DirectiveArguments.parse(name, DomainName::parse))
                : parsePattern(args.getFirst(), name);
    }

    static RewritePattern parsePattern(CorefileToken type, CorefileToken name) {
        return switch (lowerCase(type)) {
            case "exact" ->
                    new RewritePattern.Exact(DirectiveArguments.parse(name, DomainName::parse));
            case "prefix" -> new RewritePattern.Prefix(normalize(name));
            case "suffix" -> new RewritePattern.Suffix(normalize(name));
            case "substring" -> new RewritePattern.Substring(normalize(name));
            case "regex" -> new RewritePattern.Regex(DirectiveArguments.pattern(name));
            default ->
                    throw type.error(
                            "unknown match type \""
                                    + type.text()
                                    + "\": use exact, prefix, suffix, substring or regex");
        };
    }

    static NameReplacement parseReplacement(RewritePattern pattern, CorefileToken name) {
        int groups =
                pattern instanceof RewritePattern.Regex regex ? regex.pattern().groupCount() : -1;
        if (groups >= 0 && NameReplacement.countReferencedGroups(name.text()) > groups) {
            throw name.error(
                    "\"%s\" has more placeholders than its regular expression has groups (%d)"
                            .formatted(name.text(), groups));
        }
        return new NameReplacement(normalize(name), groups);
    }

    /**
     * Converts to lower case and adds the trailing dot. CoreDNS does this even for prefixes and
     * substrings.
     */
    static String normalize(CorefileToken name) {
        String text = lowerCase(name);
        return text.endsWith(".") ? text : text + ".";
    }

    static String lowerCase(CorefileToken token) {
        return token.text().toLowerCase(Locale.ROOT);
    }

    static void requireArgumentCount(
            CorefileToken field, List<CorefileToken> args, int min, int max) {
        if (args.size() < min || args.size() > max) {
            throw wrongArgumentCount(field, args.size());
        }
    }

    static CorefileException wrongArgumentCount(CorefileToken field, int count) {
        return field.error("%s rules do not take %d arguments".formatted(field.text(), count));
    }
}
