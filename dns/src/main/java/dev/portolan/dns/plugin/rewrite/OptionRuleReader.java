package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.EdnsOption;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Parses a {@code rewrite edns0} rule: {@code local ACTION CODE DATA}, {@code nsid ACTION} or {@code subnet ACTION BITS BITS}, each optionally followed by {@code revert}. The action {@code unset} takes neither data nor {@code revert}.
 */
final class OptionRuleReader {
    private static final String REVERT = "revert";

    private OptionRuleReader() {}

    static Rule.Step read(Token field, List<Token> words) {
        if (words.size() < 2) {
            throw RuleReader.wrongCount(field, words.size());
        }
        Token kind = words.get(0);
        OptionStep.Action action = action(words.get(1));
        boolean unsets = action == OptionStep.Action.UNSET;
        boolean reverts = !unsets && RuleReader.lower(words.getLast()).equals(REVERT);
        List<Token> args = words.subList(2, words.size() - (reverts ? 1 : 0));
        return switch (RuleReader.lower(kind)) {
            case "local" -> {
                int count = unsets ? 1 : 2;
                RuleReader.count(kind, args, count, count);
                OptionData data = unsets ? new OptionData.Fixed(new byte[0]) : data(args.get(1));
                yield new OptionStep(action, code(args.getFirst()), data, reverts);
            }
            case "nsid" -> {
                RuleReader.count(kind, args, 0, 0);
                yield new OptionStep(
                        action, EdnsOption.NSID, new OptionData.Fixed(new byte[0]), reverts);
            }
            case "subnet" -> {
                int count = unsets ? 0 : 2;
                RuleReader.count(kind, args, count, count);
                OptionData data =
                        unsets
                                ? new OptionData.Fixed(new byte[0])
                                : new OptionData.Subnet(
                                        Words.number(args.get(0), 0, 32),
                                        Words.number(args.get(1), 0, 128));
                yield new OptionStep(action, EdnsOption.CLIENT_SUBNET, data, reverts);
            }
            default -> throw Words.problem(kind, "invalid rule type \"" + kind.text() + "\"");
        };
    }

    private static OptionStep.Action action(Token word) {
        return Arrays.stream(OptionStep.Action.values())
                .filter(action -> action.name().equalsIgnoreCase(word.text()))
                .findAny()
                .orElseThrow(() -> Words.problem(word, "invalid action: \"" + word.text() + "\""));
    }

    /**
 * Parses a decimal code, or a hexadecimal one prefixed with {@code 0x}.
 */
    private static int code(Token word) {
        try {
            int code = Integer.decode(word.text());
            if (code >= 0 && code <= 0xffff) {
                return code;
            }
        } catch (NumberFormatException e) {
            throw Words.problem(word, "\"" + word.text() + "\" is not an EDNS option code (0 to 65535)");
        }
        throw Words.problem(word, "\"" + word.text() + "\" is not an EDNS option code (0 to 65535)");
    }

    /**
 * Parses literal text, hexadecimal bytes prefixed with {@code 0x}, or a variable in braces.
 */
    private static OptionData data(Token word) {
        String text = word.text();
        if (text.startsWith("{") && text.endsWith("}")) {
            String name = text.substring(1, text.length() - 1);
            if (!OptionData.Variable.exists(name)) {
                throw Words.problem(word, "unsupported variable name \"" + text + "\"");
            }
            return new OptionData.Variable(name);
        }
        if (!text.startsWith("0x")) {
            return new OptionData.Fixed(text.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return new OptionData.Fixed(HexFormat.of().parseHex(text, 2, text.length()));
        } catch (IllegalArgumentException e) {
            throw Words.problem(word, "\"" + text + "\" is not valid hexadecimal data");
        }
    }
}
