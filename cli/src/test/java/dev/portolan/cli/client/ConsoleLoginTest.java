package dev.portolan.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;

class ConsoleLoginTest {
    private Instant now = Instant.EPOCH;
    private final ConsoleLogin login = new ConsoleLogin(() -> now);

    @Test
    void aCodeWorksOnceAndIsNotTheSessionToken() {
        assertThat(login.redeem("")).isEmpty();
        String code = login.newCode();

        assertThat(login.redeem("guess")).isEmpty();
        assertThat(login.isSessionToken(code)).isFalse();
        assertThat(login.redeem(code).map(login::isSessionToken)).contains(true);
        assertThat(login.redeem(code)).isEmpty();
    }

    @Test
    void aCodeEndsWithItsLifetimeOrTheNextCode() {
        String replaced = login.newCode();
        String expired = login.newCode();

        assertThat(login.redeem(replaced)).isEmpty();
        now = now.plus(ConsoleLogin.CODE_LIFETIME);
        assertThat(login.redeem(expired)).isEmpty();
    }
}
