package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Optional;

/**
 * Tests the digest of a member's endpoint and credentials. A change of the digest reopens the
 * connection, so unrelated edits must not affect it.
 */
class ConnectionFingerprintTest {
    private static final Document MEMBER =
            Document.parse(
                    "{\"spec\":{\"endpoint\":\"https://fra:6443\",\"credentialsRef\":{\"name\":\"fra\"}}}");
    private static final ConnectionFingerprint BASELINE =
            ConnectionFingerprint.of(MEMBER, secret("{\"data\":{\"token\":\"YQ==\"}}"));

    @Test
    void ignoresFieldsThatDoNotAffectConnection() {
        Document labelled =
                MEMBER.edit(root -> root.withObject("/metadata/labels").put("tier", "edge"));

        assertThat(
                        ConnectionFingerprint.of(
                                labelled,
                                secret("{\"data\":{\"token\":\"YQ==\"},\"type\":\"Opaque\"}")))
                .isEqualTo(BASELINE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"data\":{\"token\":\"Yg==\"}}",
                "{\"data\":{\"token\":\"YQ==\"},\"stringData\":{\"token\":\"b\"}}",
                "{}"
            })
    void changesWithSecretData(String secret) {
        assertThat(ConnectionFingerprint.of(MEMBER, secret(secret))).isNotEqualTo(BASELINE);
    }

    @Test
    void changesWithEndpointOrMissingSecret() {
        Document moved = MEMBER.edit(root -> root.withObject("/spec").put("endpoint", "https://b"));

        assertThat(ConnectionFingerprint.of(moved, secret("{\"data\":{\"token\":\"YQ==\"}}")))
                .isNotEqualTo(BASELINE);
        assertThat(ConnectionFingerprint.of(MEMBER, Optional.empty())).isNotEqualTo(BASELINE);
    }

    @Test
    void toStringHidesSecretAndDigest() {
        assertThat(
                        new MemberConnectionRegistry.Unusable(
                                MemberConnectionRegistry.Reason.CredentialsInvalid,
                                "no token",
                                BASELINE))
                .asString()
                .doesNotContain("YQ==")
                .doesNotContain(BASELINE.digest());
    }

    private static Optional<Document> secret(String json) {
        return Optional.of(Document.parse(json));
    }
}
