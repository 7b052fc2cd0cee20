package dev.portolan.api.query;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.LabelSelector.Operator;
import dev.portolan.model.resource.LabelSelector.Requirement;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parser for the label selector syntax of {@code kubectl -l}, such as {@code app=web,tier in (a,
 * b),!canary}.
 */
public final class LabelSelectorParser {
    private static final String KEY = "([A-Za-z0-9][A-Za-z0-9_./-]*)";
    private static final Pattern SET = Pattern.compile(KEY + "\\s+(in|notin)\\s*\\(([^()]*)\\)");
    private static final Pattern EQUALITY =
            Pattern.compile(KEY + "\\s*(==|=|!=)\\s*([A-Za-z0-9_.-]*)");
    private static final Pattern EXISTENCE = Pattern.compile("(!?)\\s*" + KEY);

    private LabelSelectorParser() {}

    /**
     * Parses a selector.
     *
     * @throws ApiException 400, naming the malformed term
     */
    public static LabelSelector parse(String text) {
        List<Requirement> requirements = new ArrayList<>();
        for (String term : ListSelector.requireWithinTermLimit(splitOutsideSets(text))) {
            if (!term.isBlank()) {
                requirements.add(parseRequirement(term.trim()));
            }
        }
        return requirements.isEmpty()
                ? LabelSelector.EVERYTHING
                : new LabelSelector(Map.of(), requirements);
    }

    private static List<String> splitOutsideSets(String text) {
        List<String> terms = new ArrayList<>();
        boolean inSet = false;
        int start = 0;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character == '(' || character == ')') {
                inSet = character == '(';
            } else if (character == ',' && !inSet) {
                terms.add(text.substring(start, i));
                start = i + 1;
            }
        }
        terms.add(text.substring(start));
        return terms;
    }

    private static Requirement parseRequirement(String term) {
        Matcher set = SET.matcher(term);
        if (set.matches()) {
            List<String> values =
                    Arrays.stream(set.group(3).split(",", -1)).map(String::trim).toList();
            return new Requirement(
                    set.group(1), set.group(2).equals("in") ? Operator.In : Operator.NotIn, values);
        }
        Matcher equality = EQUALITY.matcher(term);
        if (equality.matches()) {
            return new Requirement(
                    equality.group(1),
                    equality.group(2).equals("!=") ? Operator.NotIn : Operator.In,
                    List.of(equality.group(3)));
        }
        Matcher existence = EXISTENCE.matcher(term);
        if (existence.matches()) {
            return new Requirement(
                    existence.group(2),
                    existence.group(1).isEmpty() ? Operator.Exists : Operator.DoesNotExist,
                    List.of());
        }
        throw ApiErrors.badRequest(
                "unable to parse requirement \""
                        + term
                        + "\" of the label selector: write key=value, key!=value, key in (a,b), key"
                        + " notin (a,b), key or !key");
    }
}
