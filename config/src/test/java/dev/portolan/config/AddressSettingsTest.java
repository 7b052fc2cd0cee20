package dev.portolan.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

class AddressSettingsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {"portolan.example.org", "*.example.org", "node-1", "10.0.0.1", "fd00::1"})
    void acceptsAServerName(String name) {
        assertThat(read("api.names", name)).isInstanceOf(ConfigResult.Valid.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://example.org",
                "example.org:8443",
                "10.1",
                "10.0.0.256",
                "[fd00::1]",
                "a b"
            })
    void refusesANameThatNoCertificateCanHold(String name) {
        assertThat(problems("api.names", name)).contains("api.names", name, "is not a DNS name");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "https://user:hunter2@tempo/v1/traces",
                "user:hunter2@tempo",
                "http://tempo:70000",
                "//tempo:4318"
            })
    void refusesACollectorUrlWithoutRepeatingAPassword(String url) {
        assertThat(problems("telemetry.traces", url))
                .contains("is not a collector URL")
                .doesNotContain("hunter2");
    }

    private static String problems(String key, String value) {
        return ((ConfigResult.Invalid) read(key, value)).describe();
    }

    private static ConfigResult read(String key, String value) {
        return ConfigReader.read(new ConfigSources("", "", Map.of(), Map.of(key, value)));
    }
}
