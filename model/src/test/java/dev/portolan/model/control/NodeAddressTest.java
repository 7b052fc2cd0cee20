package dev.portolan.model.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeAddressTest {
    @Test
    void parsesNameHostAndPort() {
        assertThat(NodeAddress.parse("node-1=10.0.0.1:7443"))
                .isEqualTo(new NodeAddress(new NodeName("node-1"), "10.0.0.1", 7443));
        assertThat(NodeAddress.parse("a=[::1]:9"))
                .isEqualTo(new NodeAddress(new NodeName("a"), "::1", 9));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a",
                "a=b",
                "a:1",
                "a=:1",
                "=b:1",
                "a=b:",
                "a=b:0",
                "a=b:70000",
                "a=::1:9"
            })
    void rejectsMalformedAddress(String text) {
        assertThatThrownBy(() -> NodeAddress.parse(text))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
