package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.daemon.Portolan;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;

/** Tests that a mistake on the command line gives a message, and no stack trace. */
class UsageErrorsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    demo --nodes 2               | 1 | error: --nodes must be 1 or 3, not 2
                    daemon --config missing.yaml | 1 | error: missing.yaml: no such file or directory
                    config check missing.yaml    | 1 | error: missing.yaml: no such file or directory
                    place -f missing.yaml        | 1 | error: missing.yaml: no such file or directory
                    what-if apply missing.yaml   | 1 | error: missing.yaml: no such file or directory
                    dns --near Bad_Name          | 2 | Invalid value for option '--near'
                    """)
    void printsAMessage(String arguments, int exitCode, String message) {
        var errors = new StringWriter();

        int actual =
                Portolan.commandLine()
                        .setErr(new PrintWriter(errors))
                        .execute(arguments.split(" "));

        assertThat(errors.toString()).startsWith(message).doesNotContain("\tat ");
        assertThat(actual).isEqualTo(exitCode);
    }
}
