package dev.portolan.dns.plugin.tls;

import java.util.Locale;
import java.util.Optional;

/**
 * The values of the {@code client_auth} option, which correspond to Go's {@code tls.ClientAuthType}.
 */
public enum ClientAuthentication {
    NOCERT(Asked.NO, false),
    /**
 * Requests a client certificate, but neither requires nor verifies it.
 */
    REQUEST(Asked.IF_THERE, false),
    /**
 * Requires a client certificate, but does not verify it.
 */
    REQUIRE(Asked.YES, false),
    VERIFY_IF_GIVEN(Asked.IF_THERE, true),
    REQUIRE_AND_VERIFY(Asked.YES, true);

    /**
 * Specifies whether the handshake requests or requires a client certificate.
 */
    public enum Asked {
        NO,
        IF_THERE,
        YES
    }

    private final Asked asked;
    private final boolean verified;

    ClientAuthentication(Asked asked, boolean verified) {
        this.asked = asked;
        this.verified = verified;
    }

    /**
 * Returns the mode for a Corefile keyword, or empty if it is unknown.
 */
    static Optional<ClientAuthentication> find(String word) {
        for (ClientAuthentication one : values()) {
            if (one.name().toLowerCase(Locale.ROOT).equals(word)) {
                return Optional.of(one);
            }
        }
        return Optional.empty();
    }

    public Asked asked() {
        return asked;
    }

    /**
 * Returns true if a client certificate must be signed by a trusted certificate authority.
 */
    boolean verified() {
        return verified;
    }
}
