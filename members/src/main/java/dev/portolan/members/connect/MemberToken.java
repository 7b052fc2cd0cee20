package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Comparators;

import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;

import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * An expiring token of the ServiceAccount {@code portolan-system/portolan}, with which the control
 * cluster authenticates to a member cluster.
 *
 * @param issued the time of the request, on the requester's clock
 * @param renewAfter the end of the first third of the token's lifetime, which the member may have
 *     shortened
 */
public record MemberToken(String value, Instant issued, Instant renewAfter) {
    /** The key of the token in a member's Secret. */
    public static final String TOKEN_KEY = "token";

    /** The key of the member's certificate authority in its Secret. */
    public static final String CA_CERTIFICATE_KEY = "ca.crt";

    /** The key of {@link #renewAfter}; the leader renews only tokens whose Secret has it. */
    private static final String RENEW_AFTER_KEY = "renew-after";

    private static final String ISSUED_KEY = "issued";

    /** Far above Kubernetes' tokens of about 1 KiB. The Secret that holds it is under no quota. */
    private static final int MAX_CHARACTERS = 16 << 10;

    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    /** The end of the year 9999, after which RFC 3339 has no dates. */
    private static final long MAX_EPOCH_SECOND = 253_402_300_799L;

    private static final String PATH =
            "api/v1/namespaces/portolan-system/serviceaccounts/portolan/token";

    /**
     * Requests a token through the TokenRequest API.
     *
     * @throws MemberException if the member refuses or does not answer
     */
    public static MemberToken request(MemberConnection connection, Duration lifetime, Instant now) {
        ObjectNode request = Json.object("authentication.k8s.io/v1", "TokenRequest");
        request.putObject("spec").put("expirationSeconds", lifetime.toSeconds());
        MemberApi.Response response =
                connection.api().send("POST", PATH, "application/json", Document.wrap(request));
        String token = response.body().text("status", "token");
        if (!response.isSuccess() || token.isEmpty()) {
            throw MemberException.refused(
                    connection.member(), "request a token: " + response.message());
        }
        if (token.length() > MAX_CHARACTERS) {
            throw MemberException.refused(
                    connection.member(),
                    "request a token: it has more than " + MAX_CHARACTERS + " characters");
        }
        long grantedSeconds =
                response.body().at("spec", "expirationSeconds").asLong(lifetime.toSeconds());
        return new MemberToken(
                token,
                now,
                now.plusSeconds(Math.clamp(grantedSeconds / 3, 60, lifetime.toSeconds())));
    }

    /** Returns the Secret data for a member in push mode. */
    public Map<String, String> secretValues() {
        return Map.of(
                TOKEN_KEY,
                value,
                ISSUED_KEY,
                issued.toString(),
                RENEW_AFTER_KEY,
                renewAfter.toString());
    }

    /** Reads the dates of a JSON Web Token (RFC 7519). Other tokens show no expiry. */
    public static Optional<MemberCredential> datesOf(String token) {
        String[] parts = token.split("\\.", 4);
        try {
            Document claims =
                    parts.length == 3
                            ? Document.parse(Base64.getUrlDecoder().decode(parts[1]))
                            : Document.empty();
            Function<String, Instant> time =
                    claim ->
                            Instant.ofEpochSecond(
                                    Math.clamp(claims.at(claim).asLong(), 0, MAX_EPOCH_SECOND));
            return claims.has("exp")
                    ? Optional.of(
                            MemberCredential.of(
                                    "token",
                                    Comparators.min(time.apply("iat"), time.apply("exp")),
                                    time.apply("exp")))
                    : Optional.empty();
        } catch (IllegalArgumentException | DocumentException _) {
            return Optional.empty();
        }
    }

    /** Returns true if the leader renews the token in a Secret. */
    public static boolean isRenewed(SecretData secret) {
        return secret.has(RENEW_AFTER_KEY);
    }

    /** Returns true if a Secret has a token that the leader must renew now. */
    static boolean isDue(SecretData secret, Instant now) {
        Instant issued = secret.value(ISSUED_KEY).map(Instant::parse).orElse(now);
        return secret.value(RENEW_AFTER_KEY)
                .filter(renewAfter -> isDue(issued, Instant.parse(renewAfter), now))
                .isPresent();
    }

    /** A token from a clock that was ahead is due too: it may expire before its date of renewal. */
    public static boolean isDue(Instant issued, Instant renewAfter, Instant now) {
        return now.isAfter(renewAfter) || now.plus(CLOCK_SKEW).isBefore(issued);
    }

    @Override
    public String toString() {
        return "MemberToken[not shown]";
    }
}
