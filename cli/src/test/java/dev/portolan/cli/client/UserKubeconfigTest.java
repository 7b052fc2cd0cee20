package dev.portolan.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.security.Kubeconfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.util.Map;

class UserKubeconfigTest {
    private static final String CA =
            "-----BEGIN CERTIFICATE-----\nabc\n-----END CERTIFICATE-----\n";
    private static final String YAML =
            new Kubeconfig("portolan", "https://127.0.0.1:8443", CA, new Kubeconfig.Token("secret"))
                    .toYaml();

    @Test
    void readsTheCurrentContext() {
        UserKubeconfig read = UserKubeconfig.parse("kubeconfig", YAML);

        assertThat(read.server()).hasToString("https://127.0.0.1:8443");
        assertThat(read.authority()).contains(CA);
        assertThat(read.namespace()).isEqualTo("default");
        assertThat(read.user().credential().token()).contains("secret");
    }

    @ParameterizedTest
    @CsvSource({
        "a.example.org,other.org,true",
        "a.example.org,example.org,false",
        "badexample.org,example.org,true",
        "example.org,.example.org,true",
        "a.example.org,*.example.org,false",
        "example.org,example.org:443,false",
        "example.org,example.org:80,true",
        "10.1.2.3,10.0.0.0/8,false",
        "11.1.2.3,10.0.0.0/8,true",
        "example.org,*,false",
        "127.0.0.9,'',false",
        "[::1],'',false"
    })
    void followsTheProxyVariables(String host, String noProxy, boolean proxied) {
        assertThat(
                        ProxyVariables.proxyFor(
                                        URI.create("https://" + host),
                                        443,
                                        Map.of("HTTPS_PROXY", "proxy:3128", "no_proxy", noProxy))
                                .isPresent())
                .isEqualTo(proxied);
    }

    @Test
    void saysWhichPartIsMissing() {
        String yaml = YAML.replaceFirst("current-context: .*", "current-context: other");

        assertThatThrownBy(() -> UserKubeconfig.parse("my.yaml", yaml))
                .isInstanceOf(ClientException.class)
                .hasMessage("my.yaml: has no context named \"other\"; it has [portolan]");
    }

    @Test
    void saysAtWhichLineItIsNoYamlWithoutQuotingIt() {
        assertThatThrownBy(() -> UserKubeconfig.parse("my.yaml", "a: b\ntoken: [secret"))
                .isInstanceOf(ClientException.class)
                .hasMessage(
                        "my.yaml, line 2, column 15 is not YAML: expected ',' or ']', but got"
                                + " <stream end>");
    }

    @Test
    void showsNoToken() {
        assertThat(UserKubeconfig.parse("kubeconfig", YAML))
                .asString()
                .contains("https://127.0.0.1:8443")
                .doesNotContain("secret");
    }

    @Test
    void saysWhereItLookedForAFileThatIsNotThere() {
        assertThatThrownBy(() -> UserKubeconfig.find("", Map.of("KUBECONFIG", "/nowhere/config")))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("/nowhere/config");
    }
}
