package dev.portolan.interpreters.cel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The expressions that Portolan and kube-apiserver must evaluate alike. */
public final class ExpressionCases {
    private static final String NEWER = "(1.35) ";

    /** An expression that is true, or else fails with {@code error}. */
    public record Case(String expression, Optional<String> error, boolean needsNewerKubernetes) {}

    private ExpressionCases() {}

    public static List<Case> all() throws IOException {
        try (var file = ExpressionCases.class.getResourceAsStream("expressions.txt")) {
            return new String(file.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(Splitter.on(" => ")::splitToList)
                    .map(parts ->
                            new Case(
                                    parts.getFirst().replace(NEWER, ""),
                                    parts.stream().skip(1).findFirst(),
                                    parts.getFirst().startsWith(NEWER)))
                    .toList();
        }
    }
}
