package dev.portolan.members.pull;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.connect.SecretKeys;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

class RegistrationRuleTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant EXPIRY = NOW.plusSeconds(60);
    private static final SecretKeys ISSUED =
            new SecretKeys(
                    SecretKeys.create(
                            JoinToken.SECRET, new JoinToken("secret").controlValues(EXPIRY)));
    private static final SecretKeys USED = accepted(withToken(ISSUED, "secret", "key", NOW));

    @Test
    void aTokenPinsTheAgentsKeyAndStoresTheMembersCredentials() {
        assertThat(RegistrationRule.isAgent(ISSUED, Optional.empty())).isFalse();
        assertThat(RegistrationRule.isAgent(USED, Optional.of("key"))).isTrue();
        assertThat(RegistrationRule.isAgent(USED, Optional.of("other"))).isFalse();
        assertThat(USED.value("token")).contains("first");
    }

    @Test
    void refusesAWrongExpiredOrUsedToken() {
        assertThat(withToken(ISSUED, "guess", "key", NOW))
                .isEqualTo(new RegistrationRule.Denied(RegistrationRule.UNKNOWN));
        assertThat(withToken(ISSUED, "", "key", NOW))
                .isEqualTo(new RegistrationRule.Denied(RegistrationRule.UNKNOWN));
        assertThat(withToken(ISSUED, "secret", "key", EXPIRY)).asString().contains("expired");
        assertThat(withToken(USED, "secret", "other", NOW))
                .asString()
                .contains("used by another agent");
    }

    @Test
    void aRepeatedRegistrationChangesNothing() {
        var replay = new PullProtocol.Registration("secret", "key", "forged", "forged");

        assertThat(accepted(RegistrationRule.decide(USED, replay, Optional.empty(), NOW)))
                .isEqualTo(USED);
    }

    @Test
    void onlyTheRegisteredKeyRenews() {
        assertThat(accepted(renew(USED, "key", "key")).value("token")).contains("second");
        assertThat(renew(USED, "other", "other")).isInstanceOf(RegistrationRule.Denied.class);
        assertThat(renew(USED, "key", "other")).isInstanceOf(RegistrationRule.Denied.class);
    }

    @Test
    void aNewAgentRevokesTheOldOne() {
        var reissued = new SecretKeys(USED.with(new JoinToken("next").controlValues(EXPIRY)));

        assertThat(renew(accepted(withToken(reissued, "next", "new", NOW)), "key", "key"))
                .isInstanceOf(RegistrationRule.Denied.class);
    }

    private static RegistrationRule.Decision withToken(
            SecretKeys secret, String token, String key, Instant now) {
        return RegistrationRule.decide(
                secret,
                new PullProtocol.Registration(token, key, "ca", "first"),
                Optional.empty(),
                now);
    }

    private static RegistrationRule.Decision renew(
            SecretKeys secret, String clientKey, String requestedKey) {
        return RegistrationRule.decide(
                secret,
                new PullProtocol.Registration("", requestedKey, "ca", "second"),
                Optional.of(clientKey),
                EXPIRY);
    }

    private static SecretKeys accepted(RegistrationRule.Decision decision) {
        return new SecretKeys(((RegistrationRule.Accepted) decision).secret());
    }
}
