package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.wire.EdnsOption;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Parses a {@code rewrite edns0} rule: {@code local ACTION CODE DATA}, {@code nsid ACTION} or
 * {@code subnet ACTION BITS BITS}, each optionally followed by {@code revert}. The action {@code
 * unset} takes neither data nor {@code revert}.
 */
final class EdnsRuleParser {
    private static final String REVERT = "revert";

    private EdnsRuleParser() {}

    static RewriteRule.Operation parse(CorefileToken field, List<CorefileToken> tokens) {
        if (tokens.size() < 2) {
            throw RewriteRuleParser.wrongArgumentCount(field, tokens.size());
        }
        CorefileToken kind = tokens.get(0);
        EdnsOptionRewrite.Action action = parseAction(tokens.get(1));
        boolean unsets = action == EdnsOptionRewrite.Action.UNSET;
        boolean reverts = !unsets && RewriteRuleParser.lowerCase(tokens.getLast()).equals(REVERT);
        List<CorefileToken> args = tokens.subList(2, tokens.size() - (reverts ? 1 : 0));
        return switch (RewriteRuleParser.lowerCase(kind)) {
            case "local" -> {
                int count = unsets ? 1 : 2;
                RewriteRuleParser.requireArgumentCount(kind, args, count, count);
                EdnsOptionValue data =
                        unsets ? new EdnsOptionValue.Fixed(new byte[0]) : parseValue(args.get(1));
                yield new EdnsOptionRewrite(
                        action, parseOptionCode(args.getFirst()), data, reverts);
            }
            case "nsid" -> {
                RewriteRuleParser.requireArgumentCount(kind, args, 0, 0);
                yield new EdnsOptionRewrite(
                        action, EdnsOption.NSID, new EdnsOptionValue.Fixed(new byte[0]), reverts);
            }
            case "subnet" -> {
                int count = unsets ? 0 : 2;
                RewriteRuleParser.requireArgumentCount(kind, args, count, count);
                EdnsOptionValue data =
                        unsets
                                ? new EdnsOptionValue.Fixed(new byte[0])
                                : new EdnsOptionValue.Subnet(
                                        DirectiveArguments.integer(args.get(0), 0, 32),
                                        DirectiveArguments.integer(args.get(1), 0, 128));
                yield new EdnsOptionRewrite(action, EdnsOption.CLIENT_SUBNET, data, reverts);
            }
            default -> throw kind.error("invalid rule type \"" + kind.text() + "\"");
        };
    }

    private static EdnsOptionRewrite.Action parseAction(CorefileToken token) {
        return Arrays.stream(EdnsOptionRewrite.Action.values())
                .filter(action -> action.name().equalsIgnoreCase(token.text()))
                .findAny()
                .orElseThrow(() -> token.error("invalid action: \"" + token.text() + "\""));
    }

    /** Parses a decimal code, or a hexadecimal one prefixed with {@code 0x}. */
    private static int parseOptionCode(CorefileToken token) {
        String problem = "\"" + token.text() + "\" is not an EDNS option code (0 to 65535)";
        int code = DirectiveArguments.parse(token, Integer::decode, problem);
        if (code < 0 || code > 0xffff) {
            throw token.error(problem);
        }
        return code;
    }

    /** Parses literal text, hexadecimal bytes prefixed with {@code 0x}, or a variable in braces. */
    private static EdnsOptionValue parseValue(CorefileToken token) {
        String text = token.text();
        if (text.startsWith("{") && text.endsWith("}")) {
            String name = text.substring(1, text.length() - 1);
            if (!EdnsOptionValue.Variable.exists(name)) {
                throw token.error("unsupported variable name \"" + text + "\"");
            }
            return new EdnsOptionValue.Variable(name);
        }
        if (!text.startsWith("0x")) {
            return new EdnsOptionValue.Fixed(text.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return new EdnsOptionValue.Fixed(HexFormat.of().parseHex(text, 2, text.length()));
        } catch (IllegalArgumentException e) {
            throw token.error("\"" + text + "\" is not valid hexadecimal data");
        }
    }
}
