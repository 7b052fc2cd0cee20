package dev.portolan.members.connect;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.Base64Text;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberAccessTest {
    private static final String ENDPOINT = "https://10.0.0.1:6443";
    private static final String KUBECONFIG =
            """
            apiVersion: v1
            kind: Config
            clusters: [{name: fra, cluster: {server: "https://10.0.0.1:6443"}}]
            contexts: [{name: fra, context: {cluster: fra, user: me}}]
            users: [{name: me, user: {token: secret}}]
            """;

    @Test
    void readsTokenAndHidesItInToString() {
        var result = parse(ENDPOINT, "{'token': 'c2VjcmV0'}");
        assertThat(result)
                .isInstanceOfSatisfying(
                        MemberAccess.Usable.class,
                        usable -> {
                            assertThat(usable.access().endpoint()).isEqualTo(ENDPOINT);
                            assertThat(usable.access().credentials().token()).contains("secret");
                            assertThat(usable).asString().doesNotContain("secret");
                        });
    }

    @Test
    void acceptsRsaEcAndEd25519Keys() {
        for (String algorithm : new String[] {"RSA", "EC", "Ed25519"}) {
            String data =
                    "{'tls.crt': '%s', 'tls.key': '%s'}"
                            .formatted(
                                    Base64Text.encode(PemTestData.CERTIFICATE),
                                    Base64Text.encode(PemTestData.privateKey(algorithm)));
            assertThat(parse(ENDPOINT, data))
                    .isInstanceOfSatisfying(
                            MemberAccess.Usable.class,
                            usable ->
                                    assertThat(usable.access().credentials().clientCertificate())
                                            .isPresent());
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    empty Secret            | {}                                        | Secret portolan-system/member-fra needs the key token, or tls.crt and tls.key, or kubeconfig
                    invalid CA certificate  | {'token':'YQ==','ca.crt':'bm90IG9uZQ=='}  | Secret portolan-system/member-fra, key ca.crt:
                    not base64              | {'token':'a'}                             | Secret portolan-system/member-fra, key token: is not base64
                    invalid private key     | {'tls.key':'bm90IG9uZQ=='}                | Secret portolan-system/member-fra, key tls.key: has no private key
                    """)
    void errorNamesInvalidSecretKey(String description, String data, String message) {
        assertThat(parse(ENDPOINT, data))
                .isInstanceOfSatisfying(
                        MemberAccess.Unusable.class,
                        unusable -> {
                            assertThat(unusable.reason())
                                    .isEqualTo(MemberConnectionRegistry.Reason.CredentialsInvalid);
                            assertThat(unusable.message()).as(description).startsWith(message);
                        });
    }

    @Test
    void usesKubeconfigServerWhenEndpointIsUnset() {
        assertThat(parse("", kubeconfig(KUBECONFIG)))
                .isInstanceOfSatisfying(
                        MemberAccess.Usable.class,
                        usable -> {
                            assertThat(usable.access().endpoint()).isEqualTo(ENDPOINT);
                            assertThat(usable.access().credentials().token()).contains("secret");
                        });
    }

    @Test
    void rejectsTokenWithoutEndpoint() {
        assertThat(parse("", "{'token': 'c2VjcmV0'}"))
                .isEqualTo(
                        new MemberAccess.Unusable(
                                MemberConnectionRegistry.Reason.CredentialsInvalid,
                                "Secret portolan-system/member-fra has no kubeconfig, and"
                                        + " spec.endpoint of the MemberCluster is missing: add a"
                                        + " kubeconfig, or set spec.endpoint to a URL such as"
                                        + " https://10.0.0.1:6443"));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    https://10.0.0.1:6443/, https://10.0.0.1:6443
                    https://Fra.Example.org, https://fra.example.org:443/
                    """)
    void acceptsEquivalentServerUrls(String endpoint, String server) {
        String text = KUBECONFIG.replace(ENDPOINT, server);
        assertThat(parse(endpoint, kubeconfig(text))).isInstanceOf(MemberAccess.Usable.class);
    }

    @Test
    void rejectsKubeconfigWhoseServerDiffersFromEndpoint() {
        assertInvalid(
                parse("https://10.0.0.2:6443", kubeconfig(KUBECONFIG)),
                "Secret portolan-system/member-fra, key kubeconfig: its server is"
                        + " https://10.0.0.1:6443, but spec.endpoint of the MemberCluster is"
                        + " https://10.0.0.2:6443: make them the same, or leave spec.endpoint out");
    }

    @Test
    void rejectsKubeconfigCombinedWithOtherCredentials() {
        String both = kubeconfig(KUBECONFIG).replace("{", "{'token': 'c2VjcmV0', ");
        assertInvalid(
                parse(ENDPOINT, both),
                "Secret portolan-system/member-fra, key kubeconfig cannot be combined with token:"
                        + " remove either the kubeconfig or the other keys");
    }

    private static void assertInvalid(MemberAccess.ParseResult result, String message) {
        assertThat(result)
                .isEqualTo(
                        new MemberAccess.Unusable(
                                MemberConnectionRegistry.Reason.KubeconfigInvalid, message));
    }

    private static String kubeconfig(String text) {
        return "{'kubeconfig': '" + Base64Text.encode(text) + "'}";
    }

    private static MemberAccess.ParseResult parse(String endpoint, String data) {
        return MemberAccess.parse(
                spec(endpoint),
                json(
                        "{'kind': 'Secret', 'metadata': {'namespace': 'portolan-system', 'name':"
                                + " 'member-fra'}, 'data': "
                                + data
                                + "}"));
    }

    private static MemberCluster.Spec spec(String endpoint) {
        Document member =
                json(
                        "{'metadata': {'name': 'fra'}, 'spec': {'credentialsRef': {'namespace':"
                                + " 'portolan-system', 'name': 'member-fra'}, 'endpoint': '"
                                + endpoint
                                + "'}}");
        return MemberCluster.read(member).spec();
    }
}
