package dev.portolan.model.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.X509TrustManager;

class AuthorityTest {
    private final Instant now = Instant.now();
    private final Authority first = Authority.create("test", now);
    private final Authority overlapping = first.rotate(now);
    private final Authority second = overlapping.endOverlap();

    @Test
    void neighbouringStagesOfARotationAcceptEachOther() {
        assertThat(accepts(first, overlapping)).isTrue();
        assertThat(accepts(overlapping, first)).isTrue();
        assertThat(accepts(overlapping, second)).isTrue();
        assertThat(accepts(second, overlapping)).isTrue();
        assertThat(accepts(first, second)).as("a peer that has missed the rotation").isTrue();
    }

    @Test
    void theOldKeyIsWorthlessAfterTheOverlap() {
        assertThat(accepts(second, first)).isFalse();
        assertThat(accepts(second, first.rotate(now))).as("a thief's successor").isFalse();
        assertThat(accepts(second, first.renewIfDue(first.expiry()))).isFalse();
    }

    @Test
    void noOutdatedCopyBringsARetiredKeyBack() {
        assertThat(overlapping.canReplace(first)).isTrue();
        assertThat(second.canReplace(overlapping)).isTrue();
        assertThat(second.rotate(now).canReplace(first)).isTrue();

        assertThat(first.canReplace(overlapping)).isFalse();
        assertThat(overlapping.canReplace(second)).isFalse();
        assertThat(first.rotate(now).canReplace(second)).isFalse();
        assertThat(first.rotate(now).rotate(now).canReplace(second)).isFalse();
    }

    @Test
    void anOverlapEndsWhenTheOldCertificateExpires() {
        assertThat(overlapping.trusted(first.expiry().minusSeconds(1))).hasSize(2);
        assertThat(overlapping.trusted(first.expiry())).containsExactly(overlapping.signer());
    }

    @Test
    void aRenewalByAClockThatIsAheadBreaksNothing() {
        Authority renewed = first.renewIfDue(now.plus(Duration.ofDays(20_000)));

        assertThat(first.renewIfDue(now.plus(Duration.ofDays(2_900)))).isSameAs(first);
        assertThat(renewed.expiry()).isAfter(first.expiry());
        assertThat(renewed.signer().leaf().getNotBefore()).isBefore(now);
        assertThat(accepts(first, renewed)).isTrue();
        assertThat(accepts(renewed, first)).isTrue();
    }

    @Test
    void keepsItsLineageAndStateThroughStorage() {
        Authority third = second.rotate(now);
        for (Authority authority : List.of(first, overlapping, second, third)) {
            assertThat(Authority.parse("test", authority.certificatesPem(), authority.keysPem()))
                    .isEqualTo(authority);
            assertThat(Authority.lineageOf(authority.signer().leaf()))
                    .isEqualTo(Authority.lineageOf(first.signer().leaf()));
        }
        assertThat(third.generation()).isEqualTo(3);
    }

    @Test
    void filesThatAreCopiedOneAtATimeAreUsableOrRefused() {
        assertThat(Authority.parse("test", first.certificatesPem(), overlapping.keysPem()))
                .isEqualTo(first);
        assertThat(Authority.parse("test", overlapping.certificatesPem(), second.keysPem()))
                .isEqualTo(second);
        assertThat(Authority.parse("test", second.certificatesPem(), overlapping.keysPem()))
                .isEqualTo(second);
        assertThatThrownBy(() ->
                        Authority.parse("test", overlapping.certificatesPem(), first.keysPem()))
                .hasMessage("test: the key does not belong to the certificate");
    }

    @Test
    void trustsNoFurtherCertificateOfASuppliedFile() {
        Authority other = Authority.create("corporate", now);

        assertThat(
                        Authority.parse(
                                "test",
                                first.certificatesPem() + other.certificatesPem(),
                                first.keysPem() + other.keysPem()))
                .isEqualTo(first);
    }

    private boolean accepts(Authority verifier, Authority issuer) {
        var trust =
                (X509TrustManager)
                        Pem.trustManagers("test", verifier.trustedPem(now)).getTrustManagers()[0];
        return Pem.trusts(
                trust,
                issuer.issue(
                                Authority.Profile.ofPeer(
                                        "peer", Optional.empty(), Instant.EPOCH, issuer.expiry()))
                        .chain());
    }
}
