package dev.portolan.dns.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Lists;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

class GoTemplateTest {
    private static final Map<String, Object> DATA =
            Map.of(
                    "Name",
                    "www.example.",
                    "Match",
                    List.of("ip-1-2", "1", "2"),
                    "Group",
                    Map.of("a", "1", "b", "2"),
                    "Count",
                    255L,
                    "Truth",
                    true,
                    "Question",
                    (TemplateFields) name -> Optional.of("part " + name),
                    "Meta",
                    (TemplateFields.Method) arguments -> "value of " + arguments.getFirst());

    private static String execute(String text) {
        return GoTemplate.compile(text, GoTemplateFunctions.BUILT_IN)
                .execute(name -> Optional.ofNullable(DATA.get(name)));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '~',
            textBlock =
                    """
                    plain text                                          ; plain text
                    {{ .Name }} 60 IN A {{.Group.a}}.{{ .Group.b }}     ; www.example. 60 IN A 1.2
                    a {{- " b " -}} c                                   ; a b c
                    a{{/* a remark */}}b                                ; ab
                    {{ index .Match 1 }}{{ index .Group "b" }}          ; 12
                    {{ .Group.none }}{{ index .Group "none" }}          ; <no value>
                    {{ .Question.Name }}                                ; part Name
                    {{ .Meta "a/b" }}                                   ; value of a/b
                    {{ if .Truth }}yes{{ else }}no{{ end }}             ; yes
                    {{ if eq .Name "x" }}x{{ else if .Truth }}t{{ else }}n{{ end }}; t
                    {{ if and .Truth (not .Truth) }}yes{{ end }}no      ; no
                    {{ range .Match }}[{{ . }}]{{ end }}                ; [ip-1-2][1][2]
                    {{ range $i, $e := .Match }}{{ $i }}={{ $e }},{{ end }}; 0=ip-1-2,1=1,2=2,
                    {{ range $k, $v := .Group }}{{ $k }}{{ $v }}{{ else }}none{{ end }}; a1b2
                    {{ with .Group }}{{ .a }}{{ $.Name }}{{ end }}      ; 1www.example.
                    {{ $x := 1 }}{{ if .Truth }}{{ $x = 2 }}{{ end }}{{ $x }}; 2
                    {{ .Count | printf "%02x %d %5d|" 7 8 }}            ; 07 8   255|
                    {{ printf "%s %q %v %t %%" .Name "a" 1.5 true }}    ; www.example. "a" 1.5 true %
                    {{ printf "%d" "a" }}{{ printf "%d" }}              ; %!d(string=a)%!d(MISSING)
                    {{ print 1 2 "a" "b" 3 }}                           ; 1 2ab3
                    {{ len .Match }}{{ len .Name }}                     ; 312
                    {{ slice .Name 0 3 }}                               ; www
                    {{ (index .Match 0) }}                              ; ip-1-2
                    {{ lt 1 2 }}{{ ge "a" "b" }}{{ eq 3 1 2 3 }}        ; truefalsetrue
                    {{ or .Group.none "other" }}                        ; other
                    """)
    void producesExpectedOutput(String template, String expected) {
        assertThat(execute(template)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '~',
            textBlock =
                    """
                    a {{ .Name            ; unclosed action at character 3
                    {{ if .Truth }}a      ; no {{end}} for {{if}} at character 1
                    a{{ end }}            ; unexpected {{end}} at character 2
                    {{ nonsense 1 }}      ; unknown function nonsense at character 4
                    {{ $x }}              ; unknown variable $x at character 4
                    {{ }}                 ; missing value at character 1
                    {{ template "a" }}    ; template is not available in Portolan at character 1
                    {{ "a" "b" }}         ; cannot pass arguments to a non-function at character 1
                    {{ (1 }}              ; unclosed parenthesis at character 4
                    """)
    void reportsParseErrorWithPosition(String template, String message) {
        assertThatExceptionOfType(TemplateException.class)
                .isThrownBy(() -> GoTemplate.compile(template, GoTemplateFunctions.BUILT_IN))
                .withMessageStartingWith(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "{{ .Nothing }}",
                "{{ .Name.Part }}",
                "{{ index .Match 3 }}",
                "{{ lt 1 .Name }}",
                "{{ ne 1 }}",
                "{{ ne 1 2 3 }}",
                "{{ .Name 1 }}"
            })
    void failsAtExecutionOnInvalidOperation(String template) {
        assertThatExceptionOfType(TemplateException.class).isThrownBy(() -> execute(template));
    }

    @Test
    void detectsConstantTemplate() {
        assertThat(GoTemplate.compile("a", GoTemplateFunctions.BUILT_IN).constantOutput())
                .contains("a");
        assertThat(GoTemplate.compile("{{ .Name }}", GoTemplateFunctions.BUILT_IN).constantOutput())
                .isEmpty();
    }

    @Test
    void formatsNumbersAlikeInEveryLocale() {
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.GERMANY);
        try {
            assertThat(execute("{{ printf \"%.2f\" 1.5 }}")).isEqualTo("1.50");
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }

    @Test
    void failsOnlyWithItsOwnException() {
        List<String> values =
                List.of(
                        "-1",
                        "9999999999",
                        "1.5",
                        "true",
                        ".Group",
                        ".Group.none",
                        ".Match",
                        ".Question",
                        "\"%c\"",
                        "\"%.0g\"",
                        "");
        List<String> calls =
                List.of("and", "not", "len", "index", "slice", "print", "printf", "eq", "ne", "lt");
        for (List<String> words : Lists.cartesianProduct(calls, values, values)) {
            Throwable failure =
                    catchThrowable(() -> execute("{{ " + String.join(" ", words) + " }}"));
            assertThat(Stream.ofNullable(failure))
                    .as("%s", words)
                    .allMatch(TemplateException.class::isInstance);
        }
        assertThatExceptionOfType(TemplateException.class)
                .isThrownBy(() -> execute("{{ range $a, $b, $c := .Match }}{{ end }}"));
    }
}
