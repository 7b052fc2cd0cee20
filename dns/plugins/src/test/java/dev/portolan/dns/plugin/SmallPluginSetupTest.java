package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.portolan.dns.corefile.CorefileException;
import dev.portolan.dns.corefile.CorefileProblem;
import dev.portolan.dns.fixture.PluginUnderTest;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the error messages and line numbers for invalid directives. */
class SmallPluginSetupTest {
    /** In the table, a slash is a line break. The directive starts on line 2. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    acl { / allow / blck type A / }           | 4 | unexpected token 'blck'
                    acl { / block type ABC / }                | 3 | expect legal QTYPE
                    acl { / block net 10.0.0 / }              | 3 | illegal CIDR notation "10.0.0"
                    acl { / block type net 10.0.0.1 / }       | 3 | no token specified in 'type'
                    bind noone                                | 2 | not a valid IP address or interface name: noone
                    bufsize 100                               | 2 | must be between 512 and 4096
                    cancel 0                                  | 2 | longer than 0
                    dns64 { / prefix 64:ff9b::/104 / }        | 3 | is not an IPv6 prefix
                    dns64 { / prefix 64:ff9b::/97 / }         | 3 | invalid prefix length
                    erratic { / drop -1 / }                   | 3 | -1 must be between 0
                    errors { / consolidate 1m (?!a)b / }      | 3 | not a regular expression
                    errors { / consolidate 1m a loud / }      | 3 | unknown log level argument in consolidate: loud
                    header { / response set / }               | 3 | at least one should be provided
                    header { / query set tc / }               | 3 | unknown/unsupported flag=tc
                    hosts { / fallthrough / 10.0.0.1 a / }    | 4 | unknown property '10.0.0.1'
                    loadbalance weighted                      | 2 | missing weight file argument
                    loadbalance { / reload 10s / }            | 3 | reload requires the weighted policy
                    local { / localhost_prefix maybe / }      | 3 | must be on or off
                    log { / class some / }                    | 3 | invalid Class: some
                    multisocket 1025                          | 2 | exceeds maximum (1024): 1025
                    portolan { / schema dns / }               | 3 | use mcs or lighthouse
                    reload 1s                                 | 2 | the interval must be at least 2s
                    reload 10s 500ms                          | 2 | the jitter must be 0, or at least 1s
                    timeouts { / idle 25h / }                 | 3 | needs to be between 1 second and 24 hours
                    timeouts { / maxtcpqueries 0 / }          | 3 | maxtcpqueries needs to be -1
                    """)
    void reportsErrorWithLineNumber(String directive, int line, String message) {
        CorefileProblem problem =
                catchThrowableOfType(
                                CorefileException.class,
                                () -> PluginUnderTest.of(directive.replace(" / ", "\n")))
                        .problems()
                        .getFirst();

        assertThat(problem.line()).isEqualTo(line);
        assertThat(problem.message()).contains(message);
    }
}
