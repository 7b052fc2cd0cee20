package dev.portolan.api.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.net.Authority;

import org.bouncycastle.asn1.x500.X500Name;
import org.junit.jupiter.api.Test;

import java.time.Instant;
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

    @Test
    void readsOneUidOfACertificate() {
        String uid = ",1.3.6.1.4.1.57683.2=";

        assertThat(withCertificate("CN=ann" + uid + "7"))
                .isInstanceOfSatisfying(
                        AuthenticationResult.Authenticated.class,
                        result -> assertThat(result.identity().uid()).isEqualTo("7"));
        assertThat(List.of(uid, uid + "7" + uid + "8"))
                .allSatisfy(uids ->
                        assertThat(withCertificate("CN=ann" + uids))
                                .isInstanceOf(AuthenticationResult.Rejected.class));
    }

    private static AuthenticationResult withCertificate(String subject) {
        var profile =
                new Authority.Profile(
                        new X500Name(subject),
                        Instant.EPOCH,
                        Instant.EPOCH.plusSeconds(60),
                        List.of(),
                        List.of());
        return AUTHENTICATOR.authenticate(
                Optional.empty(),
                () -> Authority.create("test", Instant.EPOCH).issue(profile).chain());
    }

    private static AuthenticationResult authenticate(String authorization) {
        return AUTHENTICATOR.authenticate(Optional.of(authorization), List::of);
    }
}
