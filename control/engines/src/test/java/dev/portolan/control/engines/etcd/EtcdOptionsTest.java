package dev.portolan.control.engines.etcd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

class EtcdOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "http://a:2379 https://b:2379, /portolan, mixes http and https",
        "a:2379, /portolan, must be a URL",
        "https://a, /portolan, must be a URL",
        "https://user:secret@a:2379, /portolan, must be a URL",
        "https://a:2379/v3, /portolan, must be a URL",
        "https://a:2379, portolan, must be a path",
        "https://a:2379, /, must be a path",
        "https://a:2379, /portolan/, must be a path"
    })
    void refusesMalformedSettings(String endpoints, String prefix, String message) {
        List<URI> urls = Stream.of(endpoints.split(" ")).map(URI::create).toList();

        assertThatThrownBy(() -> new EtcdOptions(urls, prefix, Optional.empty()))
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }

    @Test
    void refusesCertificatesForAnUnencryptedEndpoint() {
        var tls = new EtcdOptions.Tls(Path.of("ca.crt"), Optional.empty(), Optional.empty());

        assertThatThrownBy(() ->
                        new EtcdOptions(
                                List.of(URI.create("http://a:2379")),
                                "/portolan",
                                Optional.of(tls)))
                .hasMessageContaining("use https");
    }
}
