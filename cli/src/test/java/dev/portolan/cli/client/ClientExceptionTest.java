package dev.portolan.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;

class ClientExceptionTest {
    @Test
    void statesItsCauseOnce() {
        var cause = new IOException("the key is wrong");

        assertThat(new ClientException("cannot download", cause))
                .hasMessage("cannot download (the key is wrong)");
        assertThat(new ClientException("the key is wrong; use another", cause))
                .hasMessage("the key is wrong; use another");
    }
}
