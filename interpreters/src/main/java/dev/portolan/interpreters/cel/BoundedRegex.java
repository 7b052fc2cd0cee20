package dev.portolan.interpreters.cel;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * An RE2 regular expression whose compilation and matching are charged to a budget. RE2/J matches
 * in linear time, but unrolls counted repetitions without a limit. Immutable and thread-safe.
 */
public final class BoundedRegex {
    private static final int MAX_INSTRUCTIONS = 10_000;
    private static final int MAX_NESTING = 100;
    private static final int INSTRUCTIONS_PER_UNIT = 4;
    private static final int MAX_CACHED_INSTRUCTIONS = 200_000;

    /** The table of a class such as {@code \pL} takes up to 7 KB, as much as 100 instructions. */
    private static final int INSTRUCTIONS_PER_UNICODE_CLASS = 100;

    private static final java.util.regex.Pattern UNICODE_CLASS =
            java.util.regex.Pattern.compile("\\\\[pP]");

    private static final java.util.regex.Pattern TOKEN =
            java.util.regex.Pattern.compile(
                    "\\\\Q.*?(?:\\\\E|\\z)|\\\\[pPx]\\{\\w*}|\\\\.|\\[\\^?]?(?:\\[:\\^?[a-z]+:]|\\\\.|[^]\\\\])*+]|\\(\\?[a-zA-Z-]*\\)|\\{(\\d{1,9})(?:,(\\d{0,9}))?}|.",
                    java.util.regex.Pattern.DOTALL);

    private static final java.util.regex.Pattern FOLDS_CASE =
            java.util.regex.Pattern.compile("\\(\\?[a-zA-Z]*i");

    /** RE2/J never finishes folding the case of some characters from U+1000 on. */
    private static final java.util.regex.Pattern UNFOLDABLE =
            java.util.regex.Pattern.compile("[^\\x00-\\x{fff}]|\\\\x\\{0*+\\w{4}");

    /** A range that ends beyond ASCII is folded one character at a time. */
    private static final java.util.regex.Pattern CLASS_OR_WIDE_RANGE =
            java.util.regex.Pattern.compile("\\\\[pP]|-(?:\\\\?[^\\x00-\\x7f]|\\\\x\\{)");

    private static final Cache<String, BoundedRegex> COMPILED =
            CacheBuilder.newBuilder()
                    .maximumWeight(MAX_CACHED_INSTRUCTIONS)
                    .weigher((String text, BoundedRegex regex) -> text.length() + regex.size)
                    .build();

    private final Pattern pattern;
    private final int instructions;

    /** The memory and the time to compile, in instructions. */
    private final int size;

    private BoundedRegex(String text) {
        instructions = estimateInstructions(text);
        boolean foldsCase = FOLDS_CASE.matcher(text).find();
        long tables =
                (foldsCase ? CLASS_OR_WIDE_RANGE : UNICODE_CLASS).matcher(text).results().count();
        size = instructions + INSTRUCTIONS_PER_UNICODE_CLASS * (int) tables;
        checkSize(size, 0);
        if (foldsCase && UNFOLDABLE.matcher(text).find()) {
            throw new CelException("error parsing regexp: (?i) is supported only below U+1000");
        }
        try {
            pattern = Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new CelException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Compiles a pattern, or finds it in a cache. The charge is the same in both cases.
     *
     * @throws CelException if the pattern is malformed or too large
     */
    public static BoundedRegex compile(String text, CelBudget budget) {
        BoundedRegex regex = COMPILED.getIfPresent(text);
        if (regex == null) {
            try {
                regex = new BoundedRegex(text);
            } catch (CelException e) {
                budget.charge(MAX_INSTRUCTIONS);
                throw e;
            }
            COMPILED.put(text, regex);
        }
        budget.charge((text.length() + regex.size) / INSTRUCTIONS_PER_UNIT);
        return regex;
    }

    /** Returns true if any part of the text matches. */
    public boolean isFoundIn(String text, CelBudget budget) {
        chargeScan(text.length(), budget);
        return pattern.matcher(text).find();
    }

    /** Returns the first {@code limit} matches, or all of them if the limit is negative. */
    List<String> findAll(String text, long limit, CelBudget budget) {
        List<String> found = new ArrayList<>();
        Matcher matcher = pattern.matcher(text);
        int end = 0;
        while (limit < 0 || found.size() < limit) {
            // Every search may read to the end of the text.
            chargeScan(text.length() - end, budget);
            if (!matcher.find()) {
                break;
            }
            if (matcher.end() > end || found.isEmpty()) {
                budget.allocateElements(1);
                budget.allocateText(matcher.end() - matcher.start());
                found.add(text.substring(matcher.start(), matcher.end()));
            }
            end = matcher.end();
        }
        return found;
    }

    private void chargeScan(int characters, CelBudget budget) {
        budget.chargeText((characters + 1L) * (1 + instructions / INSTRUCTIONS_PER_UNIT));
    }

    private static int estimateInstructions(String text) {
        Deque<Long> enclosing = new ArrayDeque<>();
        long total = 0;
        long lastAtom = 0;
        checkSize(text.length(), 0);
        java.util.regex.Matcher tokens = TOKEN.matcher(text);
        while (tokens.find()) {
            String token = tokens.group();
            if (tokens.group(1) != null) {
                String most =
                        tokens.group(2) == null || tokens.group(2).isEmpty()
                                ? tokens.group(1)
                                : tokens.group(2);
                long repeated = (lastAtom + 1) * Math.max(1, Long.parseLong(most));
                total += repeated - lastAtom;
                lastAtom = repeated;
            } else if (token.equals("(")) {
                enclosing.push(total++);
            } else if (token.equals(")") && !enclosing.isEmpty()) {
                lastAtom = ++total - enclosing.pop();
            } else if (token.startsWith("\\Q") || token.startsWith("(?") || "*+?".contains(token)) {
                // A repetition after these may still apply to the atom before them.
                total += token.length();
                lastAtom += token.length();
            } else {
                total++;
                lastAtom = 1;
            }
            checkSize(total, enclosing.size());
        }
        return (int) total;
    }

    private static void checkSize(long size, int nesting) {
        if (size > MAX_INSTRUCTIONS || nesting > MAX_NESTING) {
            throw new CelException("error parsing regexp: expression too large");
        }
    }
}
