package dev.portolan.dns.tls;

import java.util.Locale;
import java.util.Optional;

/**
 * The values of the {@code client_auth} option, which correspond to Go's {@code
 * tls.ClientAuthType}.
 */
public enum TlsClientAuthMode {
    NOCERT(Requirement.NONE, false),
    /** Requests a client certificate, but neither requires nor verifies it. */
    REQUEST(Requirement.OPTIONAL, false),
    /** Requires a client certificate, but does not verify it. */
    REQUIRE(Requirement.REQUIRED, false),
    VERIFY_IF_GIVEN(Requirement.OPTIONAL, true),
    REQUIRE_AND_VERIFY(Requirement.REQUIRED, true);

    /** Specifies whether the handshake requests or requires a client certificate. */
    public enum Requirement {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    private final Requirement requirement;
    private final boolean verified;

    TlsClientAuthMode(Requirement requirement, boolean verified) {
        this.requirement = requirement;
        this.verified = verified;
    }

    /** Returns the mode for a Corefile keyword, or empty if it is unknown. */
    public static Optional<TlsClientAuthMode> find(String keyword) {
        for (TlsClientAuthMode mode : values()) {
            if (mode.name().toLowerCase(Locale.ROOT).equals(keyword)) {
                return Optional.of(mode);
            }
        }
        return Optional.empty();
    }

    public Requirement requirement() {
        return requirement;
    }

    /** Returns true if a client certificate must be signed by a trusted certificate authority. */
    boolean verified() {
        return verified;
    }
}
