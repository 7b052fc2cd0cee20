package dev.portolan.model.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GrpcStatusMessageTest {
    @Test
    void escapesOnlyWhatTheProtocolRequires() {
        String message = "a/b: 1+1, 50%\né";

        assertThat(GrpcStatusMessage.encode(message + " ")).isEqualTo("a/b: 1+1, 50%25%0A%C3%A9");
        assertThat(GrpcStatusMessage.decode(GrpcStatusMessage.encode(message))).isEqualTo(message);
    }

    @Test
    void keepsAMalformedValue() {
        assertThat(GrpcStatusMessage.decode("50% + x")).isEqualTo("50% + x");
    }
}
