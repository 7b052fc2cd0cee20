package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemediationHintsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    403 | roles is forbidden: User "x" cannot list resource | aggregate-to-member: "true"
                    403 | admission webhook "x" denied the request          | exclude the member in the policy
                    500 | failed calling webhook "x"                        | remove its configuration
                    422 | spec.selector: field is immutable                 | create it again
                    403 | is forbidden: exceeded quota                      | exceeded quota
                    """)
    void appendsKnownHintToServerMessage(int code, String message, String expectedSuffix) {
        assertThat(RemediationHints.withHint(code, message))
                .startsWith(message)
                .endsWith(expectedSuffix);
    }
}
