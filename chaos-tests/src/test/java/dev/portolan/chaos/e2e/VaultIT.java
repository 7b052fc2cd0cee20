package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Moves the key file and beta's token into a real Vault, rotates both, and seals it. */
@EndToEnd
@Tag("long")
class VaultIT {
    private static final String ADDRESS = "https://127.0.0.1:18200";
    private static final Path KEYS = LabLayout.HOME.resolve("data/pki/secrets.keyset");

    private final LabFederation federation;
    private final TestNamespace namespace;
    private final LabKubectl control;
    private LabPrograms programs;
    private String unsealKey;
    private List<String> settings;

    VaultIT(LabFederation federation) {
        this.federation = federation;
        namespace = TestNamespace.create(federation, "vault");
        control = namespace.control();
    }

    @BeforeAll
    void startVault(@TempDir Path directory) throws IOException {
        programs =
                new LabPrograms(
                        federation, directory, "VAULT_ADDR=" + ADDRESS, "VAULT_CACERT=ca.crt");
        programs.issueCertificate("127.0.0.1");
        programs.write(
                "vault.hcl",
                """
                disable_mlock = true
                storage "inmem" {}
                listener "tcp" { address = "127.0.0.1:18200", tls_cert_file = "tls.crt", tls_key_file = "tls.key" }
                """);
        programs.start("vault server -config vault.hcl");
        eventually(() -> programs.run("curl -k " + ADDRESS));
        Document keys =
                Document.parse(
                        programs.run(
                                "vault operator init -key-shares=1 -key-threshold=1 -format=json"));
        unsealKey = keys.items("unseal_keys_hex").getFirst().asText();
        programs.write(".vault-token", keys.text("root_token"));
        for (String command :
                List.of(
                        "operator unseal " + unsealKey,
                        "secrets enable transit",
                        "secrets enable -path=secret kv-v2",
                        "write -f transit/keys/portolan",
                        "policy write portolan "
                                + LabFederation.ROOT.resolve("deploy/examples/vault-policy.hcl"))) {
            programs.run("vault " + command);
        }
        Path token =
                programs.write(
                        "token", programs.run("vault token create -policy=portolan -field=token"));
        settings =
                Stream.of(
                                "address=" + ADDRESS,
                                "tokenFile=" + token,
                                "caFile=" + directory.resolve("ca.crt"),
                                "transitKey=transit/portolan")
                        .flatMap(setting -> Stream.of("--set", "vault." + setting))
                        .toList();
    }

    @AfterAll
    void leaveVault() throws Exception {
        try {
            programs.run("vault operator unseal " + unsealKey);
            if (Files.readString(KEYS).startsWith("vault:")) {
                federation
                        .portolan(withSettings("encryption", "unwrap", KEYS.toString()))
                        .success();
            }
            federation.lab("restart");
            federation.join("beta").success();
            control.in("portolan-system")
                    .run("delete", "secret", "beta-in-vault", "--ignore-not-found");
            namespace.delete();
        } finally {
            programs.close();
        }
    }

    @Test
    void keysAndCredentialsRotateAndASealedVaultLosesNothing() throws IOException {
        namespace.applyPolicy("all", "clusterAffinity: {clusterNames: [beta]}", "v1 Secret");
        propagate("before");
        federation.portolan(withSettings("encryption", "wrap", KEYS.toString())).success();
        assertThat(KEYS).content().startsWith("vault:v1:");
        federation.lab(withSettings("restart"));

        programs.run("vault write -f transit/keys/portolan/rotate");
        String newKey =
                Document.parse(
                                federation
                                        .portolan(
                                                withSettings(
                                                        "encryption",
                                                        "add-key",
                                                        KEYS.toString(),
                                                        "-o",
                                                        "json"))
                                        .success())
                        .text("added");
        assertThat(KEYS).content().startsWith("vault:v2:");
        eventually(() ->
                assertThat(federation.portolan("encryption", "status").success())
                        .contains("active key: " + newKey));

        LabKubectl inBeta = federation.member("beta").in("portolan-system");
        storeToken(inBeta, "first");
        control.in("portolan-system")
                .run(
                        "create",
                        "secret",
                        "generic",
                        "beta-in-vault",
                        "--from-literal=vault-path=secret/data/portolan/members/beta",
                        "--from-file=" + LabLayout.clusterDirectory("beta").resolve("ca.crt"));
        control.run(
                "patch",
                "membercluster/beta",
                "--type=merge",
                "-p",
                "spec: {credentialsRef: {name: beta-in-vault}}");
        propagate("by-reference");
        inBeta.run("delete", "secret", namespace.name() + "first");
        eventually(() -> assertThat(federation.condition("beta", "Ready")).contains("False"));
        storeToken(inBeta, "second");
        propagate("rotated");

        awaitHealth(1);
        programs.run("vault operator seal");
        awaitHealth(0);
        eventually(() ->
                assertThat(control.run("get", "events", "-A"))
                        .contains("Vault is sealed; the last credentials stay in use"));
        propagate("sealed");
        assertThat(
                        federation
                                .portolan(withSettings("encryption", "add-key", KEYS.toString()))
                                .err())
                .contains("Vault is sealed");
        assertThatThrownBy(() -> federation.lab(withSettings("restart")))
                .hasMessageContaining("did not start");
        assertThat(federation.controlLog(1))
                .containsPattern("error: cannot read the key file .* Vault is sealed");

        programs.run("vault operator unseal " + unsealKey);
        federation.lab(withSettings("restart"));
        propagate("unsealed");
        assertThat(control.field("secrets", "{..data.value}").split(" ", -1)).hasSize(5);

        // Without the transit key, a node starts beside a sealed Vault, and beta keeps its objects.
        federation.portolan(withSettings("encryption", "unwrap", KEYS.toString())).success();
        settings = settings.subList(0, settings.size() - 2);
        programs.run("vault operator seal");
        federation.lab(withSettings("restart"));
        eventually(() ->
                assertThat(control.field("membercluster/beta", "{.status.conditions}"))
                        .contains("Vault is sealed"));
        awaitHealth(0);
        assertThat(federation.condition("beta", "Serving")).doesNotContain("False");
        programs.run("vault operator unseal " + unsealKey);
        awaitHealth(1);
        propagate("at-last");
    }

    /** Stores a token that is valid for as long as a Secret exists in the member. */
    private void storeToken(LabKubectl member, String name) {
        member.run("create", "secret", "generic", namespace.name() + name);
        programs.run(
                "vault kv put secret/portolan/members/beta token="
                        + member.run(
                                "create",
                                "token",
                                "portolan",
                                "--bound-object-kind=Secret",
                                "--bound-object-name=" + namespace.name() + name));
    }

    private void propagate(String secret) {
        eventually(() ->
                control.apply(
                        "apiVersion: v1\nkind: Secret\nmetadata: {name: %1$s}\nstringData: {value: %1$s}"
                                .formatted(secret)));
        eventually(() ->
                assertThat(
                                new SecretData(namespace.member("beta").get("secret/" + secret))
                                        .value("value"))
                        .contains(secret));
    }

    private String[] withSettings(String... arguments) {
        return Stream.concat(Stream.of(arguments), settings.stream()).toArray(String[]::new);
    }

    private void awaitHealth(int value) {
        eventually(() ->
                assertThat(control.run("get", "--raw", "/metrics"))
                        .contains("\nportolan_vault_healthy " + value + ".0"));
    }
}
