package dev.portolan.api.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;

import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verifies ID tokens as kube-apiserver does (OpenID Connect Core 1.0, section 3.1.3.7), except that
 * a token can name no {@code system:} user or group. Thread-safe; no method waits for the network.
 */
public final class OidcTokenVerifier implements AutoCloseable {
    private static final Duration NOT_BEFORE_LEEWAY = Duration.ofMinutes(1);
    private static final String RESERVED_PREFIX = "system:";

    private final OidcOptions options;
    private final InstantSource clock;
    private final OidcKeyRefresher keyRefresher;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    /**
     * Starts to fetch the issuer's keys in the background; the issuer need not be up.
     *
     * @throws CertificateAuthorityException if the CA file is unusable
     */
    public OidcTokenVerifier(OidcOptions options, InstantSource clock) {
        this.options = options;
        this.clock = clock;
        this.keyRefresher = new OidcKeyRefresher(options);
        Set<JWSAlgorithm> algorithms =
                options.signingAlgorithms().stream()
                        .map(JWSAlgorithm::parse)
                        .collect(Collectors.toSet());
        processor.setJWSKeySelector(
                new JWSVerificationKeySelector<>(
                        algorithms, (selector, _) -> selector.select(keyRefresher.keys())));
        processor.setJWSTypeVerifier((_, _) -> {}); // kube-apiserver ignores the typ header
        processor.setJWTClaimsSetVerifier((claims, _) -> checkClaims(claims));
    }

    /** Verifies a token. Returns empty if it is not a signed JWT from this issuer. */
    Optional<AuthenticationResult> authenticate(String token) {
        return parse(token).map(this::verify);
    }

    /**
     * Requests a key refresh if the token's key is unknown. Returns true if the callback will run
     * after that refresh.
     */
    boolean refreshKeysIfUnknown(String token, String client, Runnable callback) {
        return parse(token).filter(this::lacksKey).isPresent()
                && keyRefresher.refresh(client, callback);
    }

    /**
     * Returns true if the token's signing key may be new. Without a key ID, a failed verification
     * is the only sign of that.
     */
    private boolean lacksKey(SignedJWT jwt) {
        String keyId = jwt.getHeader().getKeyID();
        return keyId == null
                ? verify(jwt) instanceof AuthenticationResult.Rejected
                : keyRefresher.keys().getKeyByKeyId(keyId) == null;
    }

    private Optional<SignedJWT> parse(String token) {
        try {
            SignedJWT jwt = SignedJWT.parse(token);
            return options.issuerUrl().toString().equals(jwt.getJWTClaimsSet().getIssuer())
                    ? Optional.of(jwt)
                    : Optional.empty();
        } catch (ParseException | RuntimeException e) { // Nimbus throws both on malformed tokens
            return Optional.empty();
        }
    }

    private AuthenticationResult verify(SignedJWT jwt) {
        try {
            JWTClaimsSet claims = processor.process(jwt, null);
            var identity = new UserIdentity(user(claims), groups(claims)).withAuthenticatedGroup();
            return new AuthenticationResult.Authenticated(
                    claims.getJWTID() == null
                            ? identity
                            : identity.withDetail("credential-id", "JTI=" + claims.getJWTID()));
        } catch (BadJOSEException | JOSEException | ParseException e) {
            return new AuthenticationResult.Rejected("the ID token is refused: " + e.getMessage());
        }
    }

    private void checkClaims(JWTClaimsSet claims) throws BadJWTException {
        Instant now = clock.instant();
        if (!claims.getAudience().contains(options.clientId())) {
            throw new BadJWTException("its audience is not " + options.clientId());
        }
        if (claims.getExpirationTime() == null
                || now.isAfter(claims.getExpirationTime().toInstant())) {
            throw new BadJWTException("it has expired");
        }
        if (claims.getNotBeforeTime() != null
                && now.plus(NOT_BEFORE_LEEWAY).isBefore(claims.getNotBeforeTime().toInstant())) {
            throw new BadJWTException("it is not valid yet");
        }
        for (var required : options.requiredClaims().entrySet()) {
            if (!required.getValue().equals(claims.getClaim(required.getKey()))) {
                throw new BadJWTException(
                        "the claim " + required.getKey() + " lacks the required value");
            }
        }
    }

    private String user(JWTClaimsSet claims) throws BadJWTException, ParseException {
        String name = claims.getStringClaim(options.usernameClaim());
        if (name == null || name.isBlank()) {
            throw new BadJWTException("the claim " + options.usernameClaim() + " is missing");
        }
        if (options.usernameClaim().equals("email")
                && claims.getClaims().containsKey("email_verified")
                && !Objects.equals(claims.getBooleanClaim("email_verified"), true)) {
            throw new BadJWTException("the email address is not verified");
        }
        return requireUnreserved(options.usernamePrefix() + name);
    }

    private List<String> groups(JWTClaimsSet claims) throws BadJWTException {
        Object claim = options.groupsClaim().map(claims::getClaim).orElse(List.of());
        List<String> groups = new ArrayList<>();
        for (Object group : claim instanceof List<?> list ? list : List.of(claim)) {
            if (!(group instanceof String name)) {
                throw new BadJWTException("its groups must be strings");
            }
            groups.add(requireUnreserved(options.groupsPrefix() + name));
        }
        return groups;
    }

    private static String requireUnreserved(String name) throws BadJWTException {
        if (name.startsWith(RESERVED_PREFIX)) {
            throw new BadJWTException("names that begin with " + RESERVED_PREFIX + " are reserved");
        }
        return name;
    }

    @Override
    public void close() {
        keyRefresher.close();
    }
}
