package dev.portolan.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class RequestAuthenticatorTest {
    private static final RequestAuthenticator AUTHENTICATOR =
            new RequestAuthenticator(
                    new BearerTokens(Map.of("s3cret", UserIdentity.administrator("operator"))));

    @Test
    void acceptsKnownBearerToken() {
        assertThat(authenticate("Bearer s3cret"))
                .isEqualTo(
                        new AuthenticationResult.Authenticated(
                                new UserIdentity(
                                        "operator",
                                        List.of("system:masters", "system:authenticated"))));
        assertThat(authenticate("bearer   s3cret"))
                .isInstanceOf(AuthenticationResult.Authenticated.class);
    }

    @Test
    void rejectsUnknownTokenAndOtherSchemes() {
        assertThat(authenticate("Bearer guessed"))
                .isInstanceOf(AuthenticationResult.Rejected.class);
        assertThat(authenticate("Basic czpz")).isInstanceOf(AuthenticationResult.Rejected.class);
        assertThat(authenticate("")).isInstanceOf(AuthenticationResult.Rejected.class);
    }

    @Test
    void treatsRequestWithoutCredentialsAsAnonymous() {
        assertThat(AUTHENTICATOR.authenticate(Optional.empty(), List::of))
                .isEqualTo(new AuthenticationResult.Anonymous());
    }

    private static AuthenticationResult authenticate(String authorization) {
        return AUTHENTICATOR.authenticate(Optional.of(authorization), List::of);
    }
}
