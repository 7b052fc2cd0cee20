package dev.portolan.cli.join;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberVersionTest {
    @ParameterizedTest
    @ValueSource(strings = {"v1.9.0", "v1.17.2", "v1.21.14-eks-1552ad0"})
    void refusesAnOldVersion(String version) {
        assertThatThrownBy(() -> MemberVersion.requireSupported("https://old", version))
                .hasMessageContainingAll("https://old", version, "1.22 or newer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1.22.0", "v1.34.3+k3s1", "v1.100.0", "v2.0.0", "v0.0.0-master", ""})
    void acceptsANewOrUnknownVersion(String version) {
        assertThatCode(() -> MemberVersion.requireSupported("https://new", version))
                .doesNotThrowAnyException();
    }
}
