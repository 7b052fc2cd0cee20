package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;

final class MemberTokenTest {
    @ParameterizedTest
    @CsvSource({"PT0S, false", "-PT1M, false", "P9D, false", "P11D, true", "-P1D, true"})
    void isDueAfterItsDateAndAfterTheClockHasGoneBack(Duration age, boolean due) {
        Instant issued = Instant.parse("2030-01-01T00:00:00Z");
        var token = new MemberToken("t", issued, issued.plus(Duration.ofDays(10)));
        var secret = new SecretData(new SecretData(Document.empty()).with(token.secretValues()));

        assertThat(MemberToken.isDue(secret, issued.plus(age))).isEqualTo(due);
    }
}
