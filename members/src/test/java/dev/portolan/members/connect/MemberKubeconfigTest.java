package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.portolan.model.object.Base64Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

class MemberKubeconfigTest {
    private static final String CERTIFICATE = Base64Text.encode(PemTestData.CERTIFICATE);

    @Test
    void readsTheCurrentContextOfSeveral() {
        MemberKubeconfig kubeconfig =
                read(
                        """
                        current-context: two
                        contexts:
                        - {name: one, context: {cluster: a, user: x}}
                        - {name: two, context: {cluster: b, user: y, namespace: shop}}
                        clusters:
                        - {name: a, cluster: {server: "https://10.0.0.1:6443"}}
                        - name: b
                          cluster: {server: "https://rancher.example.org/k8s/clusters/c-1", certificate-authority-data: %s}
                        users:
                        - {name: x, user: {exec: {command: aws, apiVersion: client.authentication.k8s.io/v1}}}
                        - {name: y, user: {token: the-token}}
                        preferences: {}
                        """
                                .formatted(CERTIFICATE));
        assertThat(kubeconfig.server()).isEqualTo("https://rancher.example.org/k8s/clusters/c-1");
        assertThat(kubeconfig.credentials().token()).contains("the-token");
        assertThat(kubeconfig.credentials().caCertificate()).contains(PemTestData.CERTIFICATE);
        assertThat(kubeconfig.toString()).doesNotContain("the-token");
    }

    @Test
    void prefersEmbeddedClientCertificateToFileReference() {
        String key = PemTestData.privateKey("EC");
        MemberKubeconfig kubeconfig =
                read(
                        singleContextKubeconfig(
                                "server: https://10.0.0.1:6443",
                                "client-certificate-data: %s, client-certificate: /home/me/x.crt,"
                                                .formatted(CERTIFICATE)
                                        + " client-key-data: "
                                        + Base64Text.encode(key)));
        assertThat(kubeconfig.credentials().clientCertificate())
                .contains(new MemberCredentials.ClientCertificate(PemTestData.CERTIFICATE, key));
    }

    @Test
    void readsTheServerName() {
        assertThat(
                        read(singleContextKubeconfig(
                                        "server: https://10.0.0.1, tls-server-name: fra",
                                        "token: a"))
                                .credentials()
                                .serverName())
                .contains("fra");
    }

    @Test
    void readsBasicAuthentication() {
        MemberKubeconfig kubeconfig =
                read(
                        singleContextKubeconfig(
                                "server: https://10.0.0.1:6443",
                                "username: admin, password: swordfish"));
        assertThat(kubeconfig.credentials().basicAuth())
                .isEqualTo(Optional.of(new MemberCredentials.BasicAuth("admin", "swordfish")));
        assertThat(kubeconfig.credentials().basicAuth().toString()).doesNotContain("swordfish");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    a file       | tokenFile: /var/run/token                              | : tokenFile refers to a file, which is not supported: put its content into token;
                    a cert file  | client-certificate: /a.crt, client-key: /a.key         | : client-certificate refers to a file, which is not supported: put its content into client-certificate-data;
                    a program    | exec: {command: aws, apiVersion: v1}                   | : exec is not supported: use a ServiceAccount token
                    a provider   | auth-provider: {name: gcp}                             | : auth-provider is not supported: use a ServiceAccount token
                    cert only    | client-certificate-data: %CRT%                         |  needs both client-certificate-data and client-key-data, or neither
                    no cert      | client-certificate-data: YWJj, client-key-data: YWJj   | : client-certificate-data: holds no PEM certificate
                    no key       | client-certificate-data: %CRT%, client-key-data: YWJj  | : client-key-data: has no private key in PEM without a passphrase
                    not base64   | client-certificate-data: a, client-key-data: YWJj      | : client-certificate-data: is not base64
                    wrong shape  | token: [secret]                                        | : token must be a string
                    no password  | username: admin                                        |  needs both username and password, or neither
                    two methods  | token: a, username: b, password: c                     |  has a token and a password: remove one
                    impersonates | token: a, as: root                                     | : as is not supported: use the impersonated
                    nothing      | `tokn: secret`                                         |  has no credentials: it needs a token,
                    """)
    void rejectsInvalidOrUnsupportedUser(String description, String user, String message) {
        String text =
                singleContextKubeconfig(
                        "server: https://10.0.0.1:6443", user.replace("%CRT%", CERTIFICATE));
        assertInvalid(
                text,
                "key kubeconfig: user \"me\"" + (message.startsWith(":") ? "" : " ") + message);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    no server    | certificate-authority: /a.crt                                  | server must be a URL
                    no scheme    | server: '10.0.0.1:6443'                                        | server must be a URL such as https://10.0.0.1:6443
                    a login      | server: 'https://me:secret@10.0.0.1:6443'                      | server must be a URL such as https://10.0.0.1:6443
                    a file       | server: https://10.0.0.1, certificate-authority: /a.crt        | certificate-authority refers to a file, which is not supported
                    not a cert   | server: https://10.0.0.1, certificate-authority-data: YWJj     | certificate-authority-data: holds no PEM certificate
                    insecure     | server: https://10.0.0.1, insecure-skip-tls-verify: true       | insecure-skip-tls-verify would send the credentials to any server
                    a proxy      | server: https://10.0.0.1, proxy-url: 'http://10.0.0.2:3128'    | proxy-url is not supported: members are reached directly
                    """)
    void rejectsInvalidOrUnsupportedCluster(String description, String cluster, String message) {

        assertInvalid(
                singleContextKubeconfig(cluster, "token: secret"),
                "key kubeconfig: cluster \"fra\": " + message);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    no contexts       | {}                                                              | has no contexts
                    several           | {contexts: [%CTX%, {name: b, context: {}}]}                     | has no current-context: set it to one of fra, b
                    a missing context | {current-context: x, contexts: [%CTX%]}                         | : has no context named "x"; it has [fra]
                    a missing cluster | {contexts: [%CTX%], users: [{name: me, user: {}}]}              | : has no cluster named "fra"
                    a missing user    | {contexts: [%CTX%], clusters: [{name: fra, cluster: {}}]}       | : has no user named "me"
                    empty entries     | {contexts: [%CTX%, null], clusters: null}                       | : has no cluster named "fra"
                    a broken line     | {users: [{name: me, user: {token: secret}}                      | , line 1, column
                    a percent sign    | {users: [{name: me, user: {token: %secret}}]}                   | , line 1, column 35 is not YAML: found character
                    a cycle           | &a {users: [*a]}                                                | is too large once its aliases are expanded
                    an alias          | {users: [{name: me, user: {token: *secret}}]}                   | , line 1, column 35 is not YAML
                    a tag             | {users: [{name: me, user: {token: !!secret x}}]}                | , line 1, column 35 is not YAML
                    a handle          | {users: [{name: me, user: {token: !secret!x x}}]}               | , line 1, column 35 is not YAML
                    text              | secret                                                          | is not a kubeconfig: must be a mapping
                    nothing           | ''                                                              | has no contexts
                    two documents     | {a: b} --- {token: secret}                                      | , line 1, column 18 is not YAML
                    a pod             | {kind: Pod, contexts: [%CTX%]}                                  | is not a kubeconfig: kind is Pod, not Config
                    """)
    void locatesParseErrorsWithoutQuotingInput(String description, String text, String message) {
        String context = "{name: fra, context: {cluster: fra, user: me}}";
        String separator = message.startsWith(",") || message.startsWith(":") ? "" : " ";
        assertInvalid(text.replace("%CTX%", context), "key kubeconfig" + separator + message);
    }

    private static void assertInvalid(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(text))
                .withMessageStartingWith(message)
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("secret"));
    }

    private static MemberKubeconfig read(String text) {
        return MemberKubeconfig.read("key kubeconfig", text);
    }

    private static String singleContextKubeconfig(String cluster, String user) {
        return """
        clusters: [{name: fra, cluster: {%s}}]
        contexts: [{name: fra, context: {cluster: fra, user: me}}]
        users: [{name: me, user: {%s}}]
        """
                .formatted(cluster, user);
    }
}
