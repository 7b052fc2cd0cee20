package dev.portolan.members.pull;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.net.Authority;

import org.junit.jupiter.api.Test;

import java.net.URI;
import java.time.Instant;
import java.util.List;

class PullOptionsTest {
    private final Instant now = Instant.now();
    private final Authority first = Authority.create("portolan", now);
    private final String old = first.trustedPem(now);
    private final String rotated = first.rotate(now).endOverlap().trustedPem(now);
    private final String corporate = Authority.create("corporate", now).trustedPem(now);

    @Test
    void anAnnouncementReplacesOnlyOlderGenerationsOfTheSameAuthority() {
        assertThat(trusted(old, "")).isEqualTo(old);
        assertThat(trusted(old, rotated)).isEqualTo(rotated);
        assertThat(trusted(corporate + old, rotated)).isEqualTo(rotated + corporate);
        assertThat(trusted(rotated, old)).as("after a later join").isEqualTo(rotated);
        assertThat(trusted(corporate, rotated)).isEqualTo(corporate);
    }

    private static String trusted(String joined, String announced) {
        return new PullOptions(List.of(), joined, URI.create("https://api"), "")
                .authorities(announced);
    }
}
