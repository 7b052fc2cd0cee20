package dev.portolan.interpreters.cel;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;

import java.util.ArrayList;
import java.util.List;

/**
 * CEL's string extension in version 2, and Kubernetes' regex library. Indexes count code points.
 */
final class StringFunctions {
    private StringFunctions() {}

    static void addTo(CelLibrary library) {
        library.add("string.charAt(int): string", a -> charAt(a.text(0), a.integer(1)));
        library.add("string.indexOf(string): int", a -> indexOf(a, 0));
        library.add(
                "string.indexOf(string, int): int",
                a -> indexOf(a, offset(a.text(0), a.integer(2))));
        library.add("string.lastIndexOf(string): int", a -> lastIndexOf(a, a.text(0).length()));
        library.add(
                "string.lastIndexOf(string, int): int",
                a -> lastIndexOf(a, offset(a.text(0), a.integer(2))));
        library.addCopying("string.lowerAscii(): string", a -> Ascii.toLowerCase(a.text(0)));
        library.addCopying("string.upperAscii(): string", a -> Ascii.toUpperCase(a.text(0)));
        library.addCopying(
                "string.trim(): string", a -> CharMatcher.whitespace().trimFrom(a.text(0)));
        library.addCopying(
                "string.substring(int): string",
                a -> a.text(0).substring(offset(a.text(0), a.integer(1))));
        library.addCopying("string.substring(int, int): string", StringFunctions::substring);
        library.addCopying("strings::quote(string): string", a -> StringFormat.quote(a.text(0)));
        library.add("string.replace(string, string): string", a -> replace(a, -1));
        library.add("string.replace(string, string, int): string", a -> replace(a, a.integer(3)));
        library.add(
                "string.split(string): list<string>",
                a -> split(a.text(0), a.text(1), -1, a.budget()));
        library.add(
                "string.split(string, int): list<string>",
                a -> split(a.text(0), a.text(1), a.integer(2), a.budget()));
        library.add("list<string>.join(): string", a -> join(a.list(0), "", a.budget()));
        library.add(
                "list<string>.join(string): string", a -> join(a.list(0), a.text(1), a.budget()));
        library.add(
                "string.format(list<dyn>): string",
                a -> new StringFormat(a.budget()).format(a.text(0), a.list(1)));
        library.add(
                "string.find(string): string", a -> findAll(a, 1).stream().findFirst().orElse(""));
        library.add("string.findAll(string): list<string>", a -> findAll(a, -1));
        library.add("string.findAll(string, int): list<string>", a -> findAll(a, a.integer(2)));
    }

    private static String charAt(String text, long index) {
        int at = offset(text, index);
        return at == text.length() ? "" : Character.toString(text.codePointAt(at));
    }

    private static int offset(String text, long index) {
        if (index < 0 || index > text.codePointCount(0, text.length())) {
            throw new CelException("index out of range: " + index);
        }
        return text.offsetByCodePoints(0, (int) index);
    }

    /** Finds a substring, and charges for the worst case of the naive search. */
    static int find(String text, String part, int from, CelBudget budget) {
        chargeSearch(text, part, budget);
        return text.indexOf(part, from);
    }

    private static void chargeSearch(String text, String part, CelBudget budget) {
        budget.chargeText(text.length() * (1L + part.length() / 10));
    }

    private static long indexOf(CelOverload.Arguments a, int from) {
        return index(a.text(0), find(a.text(0), a.text(1), from, a.budget()));
    }

    private static long lastIndexOf(CelOverload.Arguments a, int from) {
        chargeSearch(a.text(0), a.text(1), a.budget());
        return index(a.text(0), a.text(0).lastIndexOf(a.text(1), from));
    }

    private static long index(String text, int offset) {
        return offset < 0 ? -1 : text.codePointCount(0, offset);
    }

    private static String substring(CelOverload.Arguments a) {
        if (a.integer(1) > a.integer(2)) {
            throw new CelException(
                    "invalid substring range. start: " + a.integer(1) + ", end: " + a.integer(2));
        }
        return a.text(0)
                .substring(offset(a.text(0), a.integer(1)), offset(a.text(0), a.integer(2)));
    }

    private static String replace(CelOverload.Arguments a, long limit) {
        long parts = limit < 0 ? -1 : limit + 1;
        if (!a.text(1).isEmpty()) {
            return join(split(a.text(0), a.text(1), parts, a.budget()), a.text(2), a.budget());
        }
        // The empty string matches before every character, and at the end.
        List<String> pieces = new ArrayList<>(List.of(""));
        pieces.addAll(split(a.text(0), "", limit, a.budget()));
        if (limit < 0 || limit >= pieces.size()) {
            pieces.add("");
        }
        return limit == 0 ? a.text(0) : join(pieces, a.text(2), a.budget());
    }

    private static List<String> split(String text, String separator, long limit, CelBudget budget) {
        List<String> parts = new ArrayList<>();
        if (limit == 0 || (text.isEmpty() && separator.isEmpty())) {
            return parts;
        }
        chargeSearch(text, separator, budget);
        budget.allocateText(text.length());
        int start = 0;
        while (limit < 0 || parts.size() + 1 < limit) {
            int end =
                    separator.isEmpty()
                            ? text.offsetByCodePoints(start, 1)
                            : text.indexOf(separator, start);
            if (end < 0 || end == text.length()) {
                break;
            }
            budget.allocateElements(1);
            parts.add(text.substring(start, end));
            start = end + separator.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static String join(List<?> parts, String separator, CelBudget budget) {
        budget.charge(parts.size());
        List<String> texts = parts.stream().map(StandardFunctions::text).toList();
        budget.allocateText(
                texts.stream().mapToLong(text -> (long) text.length() + separator.length()).sum());
        return String.join(separator, texts);
    }

    private static List<String> findAll(CelOverload.Arguments a, long limit) {
        return BoundedRegex.compile(a.text(1), a.budget()).findAll(a.text(0), limit, a.budget());
    }
}
