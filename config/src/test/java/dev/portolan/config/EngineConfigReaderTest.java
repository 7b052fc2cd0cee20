package dev.portolan.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.config.PortolanConfig.Etcd;
import dev.portolan.config.PortolanConfig.EtcdTls;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class EngineConfigReaderTest {
    private static final String ETCD =
            "control: {engine: etcd, etcd: {endpoints: ['https://a:2379'], tls: {authority:"
                    + " /ca.crt}}}";

    @Test
    void defaultsToTheEmbeddedEngineAndKeysInTheDataDirectory() {
        PortolanConfig config = valid(ConfigSources.ofFile("f", "node: {dataDir: /data}"));

        assertThat(config.control().engine()).isEqualTo(Engine.EMBEDDED);
        assertThat(config.api().pki()).isEqualTo(Path.of("/data/pki"));
    }

    @Test
    void readsEtcdFromTheFile() {
        assertThat(valid(ConfigSources.ofFile("f", ETCD)).control().etcd())
                .contains(
                        new Etcd(
                                List.of(URI.create("https://a:2379")),
                                "/portolan",
                                Optional.of(
                                        new EtcdTls(
                                                Path.of("/ca.crt"),
                                                Optional.empty(),
                                                Optional.empty()))));
    }

    @Test
    void environmentAndFlagsReplaceTheEndpointsOfTheFile() {
        var environment = Map.of("PORTOLAN_CONTROL_ETCD_ENDPOINTS", "https://b:1, https://[::1]:2");
        var flags = Map.of("control.etcd.endpoints", "https://c:3");

        assertThat(
                        valid(new ConfigSources("f", ETCD, environment, Map.of()))
                                .control()
                                .etcd()
                                .orElseThrow()
                                .endpoints())
                .containsExactly(URI.create("https://b:1"), URI.create("https://[::1]:2"));
        assertThat(
                        valid(new ConfigSources("f", ETCD, environment, flags))
                                .control()
                                .etcd()
                                .orElseThrow()
                                .endpoints())
                .containsExactly(URI.create("https://c:3"));
    }

    @Test
    void writesFlagsAsAnEquivalentFile() {
        var flags =
                Map.of(
                        "control.engine",
                        "etcd",
                        "control.etcd.endpoints",
                        "http://a:1,http://b:2",
                        "node.dataDir",
                        "/a, b: #c",
                        "control.history",
                        "2000");

        assertThat(valid(ConfigSources.ofFile("f", ConfigReader.toSettingsFile(flags))))
                .isEqualTo(valid(new ConfigSources("f", "", Map.of(), flags)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    engine: raft                                      | must be embedded, etcd or atomix, not "raft"
                    engine: etcd                                      | endpoints: must list 1 to 16 client URLs
                    etcd: {endpoints: ['http://a:1']}                 | control.engine: must be etcd if control.etcd is set
                    engine: atomix, join: true                        | control.join: must be false with the atomix engine
                    engine: etcd, etcd: {endpoints: ['http://a:1', 'https://b:1']}        | must be all https or all http
                    engine: etcd, etcd: {endpoints: ['http://a:1'], tls: {authority: /c}} | must all be https
                    """)
    void refusesInconsistentSettings(String control, String problem) {
        assertThat(invalid("control: {" + control + "}").describe()).contains(problem);
    }

    @Test
    void reportsAllProblemsAtOnceWithoutRepeatingAPassword() {
        ConfigResult.Invalid result =
                invalid(
                        """
                        control:
                          engine: etcd
                          peers: [{name: portolan-1, address: "a:1"}]
                          etcd:
                            endpoints: ["https://root:hunter2@a:1", "a:2379", "https://a", "https://a:70000"]
                            prefix: portolan/
                            tls: {certificate: /tls.crt}
                        """);

        assertThat(result.problems())
                .extracting(ConfigProblem::key)
                .containsExactlyInAnyOrder(
                        "control.peers",
                        "control.etcd.endpoints",
                        "control.etcd.endpoints",
                        "control.etcd.endpoints",
                        "control.etcd.endpoints",
                        "control.etcd.prefix",
                        "control.etcd.tls.authority",
                        "control.etcd.tls.key");
        assertThat(result.describe()).contains("URL 4 must be").doesNotContain("hunter2");
    }

    private static PortolanConfig valid(ConfigSources sources) {
        return switch (ConfigReader.read(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid invalid -> throw new AssertionError(invalid.describe());
        };
    }

    private static ConfigResult.Invalid invalid(String yaml) {
        return (ConfigResult.Invalid) ConfigReader.read(ConfigSources.ofFile("f", yaml));
    }
}
