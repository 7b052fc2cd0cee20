package dev.portolan.members.pull;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.object.SecretData;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

/**
 * Tests how a member's agent registers with the control cluster. A single-use join token pins the
 * agent's public key in the member's Secret. Afterwards, only that key may renew the stored
 * credentials for the member's API server.
 */
class RegistrationRuleTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant EXPIRY = NOW.plusSeconds(60);
    private static final SecretData ISSUED =
            new SecretData(
                    SecretData.create(
                            JoinToken.SECRET, new JoinToken("secret").controlSecretValues(EXPIRY)));
    private static final SecretData USED =
            acceptedSecret(registerWithToken(ISSUED, "secret", "key", NOW));

    @Test
    void aTokenPinsTheAgentsKeyAndStoresTheMembersCredentials() {
        assertThat(RegistrationRule.isRegisteredAgent(ISSUED, Optional.empty())).isFalse();
        assertThat(RegistrationRule.isRegisteredAgent(USED, Optional.of("key"))).isTrue();
        assertThat(RegistrationRule.isRegisteredAgent(USED, Optional.of("other"))).isFalse();
        assertThat(USED.value("token")).contains("first");
    }

    @Test
    void refusesAWrongExpiredOrUsedToken() {
        assertThat(registerWithToken(ISSUED, "guess", "key", NOW))
                .isEqualTo(new RegistrationRule.Denied(RegistrationRule.INVALID_CREDENTIALS));
        assertThat(registerWithToken(ISSUED, "", "key", NOW))
                .isEqualTo(new RegistrationRule.Denied(RegistrationRule.INVALID_CREDENTIALS));
        assertThat(registerWithToken(ISSUED, "secret", "key", EXPIRY))
                .asString()
                .contains("expired");
        assertThat(registerWithToken(USED, "secret", "other", NOW))
                .asString()
                .contains("used by another agent");
    }

    @Test
    void aRepeatedRegistrationChangesNothing() {
        var replay = new PullProtocol.Registration("secret", "key", "forged", "forged", "");

        assertThat(acceptedSecret(RegistrationRule.decide(USED, replay, Optional.empty(), NOW)))
                .isEqualTo(USED);
    }

    @Test
    void onlyTheRegisteredKeyRenews() {
        assertThat(acceptedSecret(renew(USED, "key", "key")).value("token")).contains("second");
        assertThat(renew(USED, "other", "other")).isInstanceOf(RegistrationRule.Denied.class);
        assertThat(renew(USED, "key", "other")).isInstanceOf(RegistrationRule.Denied.class);
    }

    @Test
    void aNewAgentRevokesTheOldOne() {
        var reissued = new SecretData(USED.with(new JoinToken("next").controlSecretValues(EXPIRY)));

        assertThat(
                        renew(
                                acceptedSecret(registerWithToken(reissued, "next", "new", NOW)),
                                "key",
                                "key"))
                .isInstanceOf(RegistrationRule.Denied.class);
    }

    private static RegistrationRule.Decision registerWithToken(
            SecretData secret, String token, String key, Instant now) {
        return RegistrationRule.decide(
                secret,
                new PullProtocol.Registration(token, key, "ca", "first", ""),
                Optional.empty(),
                now);
    }

    private static RegistrationRule.Decision renew(
            SecretData secret, String clientKey, String requestedKey) {
        return RegistrationRule.decide(
                secret,
                new PullProtocol.Registration("", requestedKey, "ca", "second", ""),
                Optional.of(clientKey),
                EXPIRY);
    }

    private static SecretData acceptedSecret(RegistrationRule.Decision decision) {
        return new SecretData(((RegistrationRule.Accepted) decision).secret());
    }
}
