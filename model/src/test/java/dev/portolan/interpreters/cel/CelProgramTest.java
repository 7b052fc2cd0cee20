package dev.portolan.interpreters.cel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests the results of expressions, the conversion of JSON, and the limits. */
final class CelProgramTest {
    private static final CelEnvironment ENVIRONMENT =
            CelEnvironment.kubernetes().withVariable("object");
    private final CelBudget budget = new CelBudget(CelBudget.REQUEST_UNITS);

    private static JsonNode json(String text) throws IOException {
        return Json.mapper().readTree(text.replace('\'', '"'));
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.interpreters.cel.ExpressionCases#all")
    void evaluatesAsKubernetesDoes(ExpressionCases.Case example) throws IOException {
        CelProgram program = ENVIRONMENT.compile(example.expression());
        var variables = Map.of("object", json("{'data': {'a': '1', 'b-c': 'two'}}"));

        if (example.error().isPresent()) {
            assertThatThrownBy(() -> program.evaluate(variables, budget))
                    .hasMessage(example.error().get());
        } else {
            assertThat(program.evaluateBoolean(variables, budget))
                    .as(example.expression())
                    .isTrue();
        }
    }

    @Test
    void aDeclaredTypeConvertsJsonAndChecksFields() throws IOException {
        var type =
                new ValueType.ObjectOf(
                        Map.of(
                                "time-out",
                                ValueType.Scalar.DURATION,
                                "namespace",
                                ValueType.Scalar.STRING,
                                "ratio",
                                ValueType.Scalar.DOUBLE,
                                "inner",
                                new ValueType.ObjectOf(
                                        Map.of(
                                                "set",
                                                new ValueType.ListOf(
                                                        ValueType.Scalar.INT, false)))));
        CelEnvironment typed =
                CelEnvironment.kubernetes()
                        .withVariable("self", type)
                        .withVariable("oldSelf", new ValueType.OptionalOf(type));
        JsonNode self =
                json("{'time-out': '1m', 'namespace': 'a', 'ratio': 1, 'inner': {'set': [1, 2]}}");

        CelProgram rule =
                typed.compile(
                        "self.time__dash__out == duration('60s') && self.__namespace__ == 'a' &&"
                                + " self.ratio / 2.0 == 0.5 && self.inner.set == [2, 1] && self =="
                                + " oldSelf.value()");

        assertThat(rule.evaluateBoolean(Map.of("self", self, "oldSelf", Optional.of(self)), budget))
                .isTrue();
        assertThat(rule.references("oldSelf")).isTrue();
        assertThat(typed.compile("self.ratio").references("oldSelf")).isFalse();
        assertThatThrownBy(() -> typed.compile("self.inner.typo == 1"))
                .hasMessageContaining("undefined field 'typo'");
    }

    @Test
    void returnsAResultAsJson() throws IOException {
        JsonNode result =
                ENVIRONMENT
                        .compile("{'n': object.n + 1, 'all': [object], 'cpu': quantity('250m')}")
                        .evaluateJson(Map.of("object", json("{'n': 1}")), budget);

        assertThat(result).isEqualTo(json("{'n': 2, 'all': [{'n': 1}], 'cpu': '0.25'}"));
    }

    static List<String> costlyExpressions() {
        String shared = "[dyn(1)]" + ".map(a, dyn([a,a,a,a,a,a,a,a,a,a]))".repeat(12);
        String text = "['" + "x".repeat(1000) + "']";
        return List.of(
                "[0,1,2,3,4,5,6,7,8,9].all(a, ".repeat(9) + "true" + ")".repeat(9) + " || true",
                text + ".map(a, a+a+a+a+a+a+a+a+a+a)".repeat(6),
                text + ".map(a, a.replace('x', a))".repeat(3),
                text + ".map(a, lists.range(50000).map(i, a).join(a))",
                text + ".map(a, a+a+a+a+a+a+a+a+a+a).map(a, a.findAll('x*y|x'))",
                shared,
                shared + " == " + shared,
                "'%s'.format([" + shared + "])",
                shared + ".flatten(20)",
                "lists.range(9223372036854775807)",
                "lists.range(5000).distinct()",
                "lists.range(100000).all(i, 1 / 0 == 1)");
    }

    @ParameterizedTest
    @MethodSource("costlyExpressions")
    void stopsACostlyExpression(String text) {
        CelProgram program = ENVIRONMENT.compile(text);

        assertThatThrownBy(() -> program.evaluateJson(Map.of(), budget))
                .isInstanceOf(CelException.BudgetExceeded.class);
        assertThat(budget.spentUnits()).isLessThanOrEqualTo(CelBudget.EXPRESSION_UNITS + 1);
    }

    @Test
    void expressionsShareABudget() {
        CelProgram program = ENVIRONMENT.compile("lists.range(600).size() > 0");
        var small = new CelBudget(1000);

        assertThat(program.evaluateBoolean(Map.of(), small)).isTrue();
        assertThatThrownBy(() -> program.evaluate(Map.of(), small))
                .isInstanceOf(CelException.BudgetExceeded.class);
        assertThat(small.isExhausted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "(a{1000})(?i){1000}",
                "([)]a{1000}){1000}",
                "(?i)\\x{1c80}",
                "("
            })
    void refusesAHostileRegularExpression(String regex) {
        assertThatThrownBy(() -> BoundedRegex.compile(regex, budget))
                .hasMessageStartingWith("error parsing regexp");
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void foldsTheCaseOfEveryAllowedCharacter() {
        assertThat(
                        BoundedRegex.compile("(?i)^é[\\x{80}-\\x{fff}]\\p{Lu}в$", budget)
                                .isFoundIn("ÉЖжВ", budget))
                .isTrue();
        assertThat(BoundedRegex.compile("(?i)^в$", budget).isFoundIn("\u1c81", budget)).isFalse();
    }

    @Test
    void countsTheTablesOfUnicodeClasses() {
        assertThat(BoundedRegex.compile("^[\\pL\\p{N}]{1,256}$", budget).isFoundIn("a1", budget))
                .isTrue();
        assertThatThrownBy(() -> BoundedRegex.compile("\\pL".repeat(3_000), budget))
                .hasMessageContaining("too large");
    }

    @ParameterizedTest
    @ValueSource(strings = {".map(a, {a: a})", ".map(x, [{}].filter(a, a[x] == x))"})
    void refusesAnExpressionWhoseTypeGrowsExponentially(String step) {
        assertThatThrownBy(() -> ENVIRONMENT.compile("[1]" + step.repeat(30)))
                .hasMessageContaining("maps with computed keys");
    }
}
