package dev.portolan.dns.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.util.function.Function;

class CompiledExpressionTest {
    private static final ExpressionEnvironment<Request> ENVIRONMENT =
            QueryFunctions.environment(Function.identity());

    private final Request request =
            DnsTestRequests.from(
                    InetAddress.ofLiteral("10.1.2.3"),
                    Query.of(DomainName.parse("WWW.Example.org."), RecordType.AAAA),
                    Request.InternalResolver.REFUSE_ALL);

    CompiledExpressionTest() {
        request.metadata().put("geoip/country/code", () -> "GB");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    1 + 2 * 3                                       | 7
                    (1 + 2) * 3 % 5                                 | 4
                    7 / 2                                           | 3.5
                    2 ** 3 ** 2                                     | 512
                    -2 + 0x10 + 1_000                               | 1014
                    'a' + "b" + `c`                                 | abc
                    '\\x41\\u00e9'                                  | Aé
                    1 < 2 and not (2 >= 3) or false                 | true
                    1 == 1.0 && 'a' != 'b'                          | true
                    'a' in ['a', 'b'] and 'c' not in ['a']          | true
                    'k' in {k: 1}                                   | true
                    3 in 1..5                                       | true
                    'abc' contains 'b' and 'abc' startsWith 'a'     | true
                    'abc' not endsWith 'c'                          | false
                    'a.b' matches '^a[.]b$'                         | true
                    true ? 'yes' : 'no'                             | yes
                    nil ?? 'other'                                  | other
                    ['x', 'y'][1] + ['x', 'y'][-1]                  | yy
                    {a: {b: 5}}.a.b                                 | 5
                    len('häß') + len([1, 2])                        | 5
                    upper(trim(' a ')) + lower('B')                 | Ab
                    replace('1-2-3', '-', '.')                      | 1.2.3
                    join(split('a.b.c', '.'), '/')                  | a/b/c
                    ~'a b' | split(' ') | last()~                  | b
                    int('42') + int(1.9)                            | 43
                    string(1.5) + string(true)                      | 1.5true
                    any([1, 2, 3], # > 2)                           | true
                    all([1, 2, 3], {# > 2})                         | false
                    none([1, 2], # == 3) and one([1, 2], # == 2)    | true
                    count([1, 2, 3], # > 1)                         | 2
                    filter(1..4, # % 2 == 0)                        | [2 4]
                    map([5, 6], # + #index)                         | [5 7]
                    name() + ' ' + type() + ' ' + class()           | www.example.org. AAAA IN
                    client_ip() + ' ' + proto()                     | 10.1.2.3 udp
                    incidr(client_ip(), '10.0.0.0/8')               | true
                    any(['172.16.0.0/12', '10.0.0.0/8'], incidr(client_ip(), #)) | true
                    metadata('geoip/country/code')                  | GB
                    metadata('no/such')                             | ~~
                    bufsize()                                       | 512
                    server_port()                                   | 53
                    size()                                          | 33
                    """)
    void evaluatesToExpectedValue(String text, String expected) {
        assertThat(
                        GoValueFormat.format(
                                CompiledExpression.compile(text, ENVIRONMENT).evaluate(request)))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    ~~                          | unexpected end of input at character 1
                    invalid expression          | unknown name invalid at character 1
                    name() = 'a'                | unexpected character '=' at character 8
                    name() ==                   | unexpected end of input at character 10
                    name == 'a'                 | name is a function: name() at character 1
                    1 + 'a'                     | cannot apply + to int and string at character 3
                    name() == 1                 | cannot apply == to string and int at character 8
                    name() and true             | cannot apply and to string and bool at character 8
                    nonsense(1)                 | unknown function nonsense at character 1
                    incidr('1.2.3.4')           | incidr takes 2 arguments, not 1 at character 1
                    incidr(1, '1.2.3.4/8')      | expected string, got int at character 1
                    'a' matches '('             | invalid regular expression
                    # > 1                       | # is valid only inside a predicate
                    'a                          | unterminated string at character 1
                    (1 + 2                      | unexpected end of input at character 7
                    1 2                         | unexpected '2' at character 3
                    """)
    void reportsCompileErrorWithPosition(String text, String message) {
        assertThatExceptionOfType(ExpressionException.class)
                .isThrownBy(() -> CompiledExpression.compile(text, ENVIRONMENT))
                .withMessageStartingWith(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1",
                "incidr('nobody', '10.0.0.0/8')",
                "incidr(client_ip(), '10.0.0.0')",
                "[1, 2][5] == 1",
                "int(name()) > 0",
                "1 % 0 == 0",
                "name() matches name() + '('",
                "len((-9000000000000000000)..9000000000000000000) > 0"
            })
    void errorsAndNonBooleansCountAsFalse(String text) {
        assertThat(CompiledExpression.compile(text, ENVIRONMENT).isTrue(request)).isFalse();
    }

    @Test
    void rejectsExcessiveNesting() {
        assertThatExceptionOfType(ExpressionException.class)
                .isThrownBy(() -> CompiledExpression.compile("(".repeat(100_000), ENVIRONMENT))
                .withMessageStartingWith("expression is nested too deeply");
    }

    @Test
    void formatsFloatsLikeGo() {
        assertThat(GoValueFormat.format(52.2242)).isEqualTo("52.2242");
        assertThat(GoValueFormat.format(100.0)).isEqualTo("100");
        assertThat(GoValueFormat.format(1e21)).isEqualTo("1e+21");
        assertThat(GoValueFormat.format(-0.00001)).isEqualTo("-1e-05");
    }
}
