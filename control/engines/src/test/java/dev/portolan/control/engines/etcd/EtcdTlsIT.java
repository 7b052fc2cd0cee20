package dev.portolan.control.engines.etcd;

import static dev.portolan.control.engines.etcd.EtcdTestbed.read;
import static dev.portolan.control.engines.etcd.EtcdTestbed.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests mutual TLS with a real etcd, with keys in the formats that openssl and kubeadm write. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class EtcdTlsIT {
    private Path directory;
    private EtcdTestbed bed;

    @BeforeAll
    void startEtcd(@TempDir Path tempDirectory) throws Exception {
        directory = tempDirectory;
        for (String authority : List.of("ca", "other-ca")) {
            issue(authority, "");
        }
        issue(
                "server",
                "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false -addext"
                        + " subjectAltName=IP:127.0.0.1");
        issue("client", "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false");
        issue("stranger", "-CA other-ca.crt -CAkey other-ca.key -addext basicConstraints=CA:false");
        bed =
                new EtcdTestbed(
                        directory,
                        1,
                        "--cert-file=" + directory.resolve("server.crt"),
                        "--key-file=" + directory.resolve("server.key"),
                        "--client-cert-auth",
                        "--trusted-ca-file=" + directory.resolve("ca.crt"));
    }

    @AfterAll
    void stop() throws Exception {
        if (bed != null) {
            bed.close();
        }
    }

    @Test
    void writesOverMutualTls() {
        ControlNode node = bed.start(bed.options("a", options("127.0.0.1", "ca", "client")));
        write(node, "greeting", "hello");

        assertThat(read(node, "greeting")).contains("hello");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, other-ca, client, control.etcd.tls.authority must be the CA",
        "localhost, ca, client, which must name this host",
        "127.0.0.1, ca, stranger, etcd must trust the CA of control.etcd.tls.certificate",
        "127.0.0.1, ca, , etcd must trust the CA of control.etcd.tls.certificate",
        "127.0.0.1, ca, absent, absent.key: is missing or not readable"
    })
    void refusesWrongCertificates(String host, String authority, String client, String advice) {
        EtcdOptions wrong = options(host, authority, client).withPrefix("/refused");

        assertThatThrownBy(() -> bed.start(bed.options("a", wrong)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(advice);
        assertThatThrownBy(() ->
                        EtcdBackups.read(
                                options("127.0.0.1", "ca", "client").withPrefix("/refused"),
                                InstantSource.system()))
                .hasMessageContaining("holds no federation");
    }

    @Test
    @Tag("long")
    void worksForAUserWhoMayUseOnlyThePrefix(@TempDir Path otherDirectory) throws Exception {
        issue("root", "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:false");
        try (var guarded =
                new EtcdTestbed(
                        otherDirectory,
                        1,
                        "--cert-file=" + directory.resolve("server.crt"),
                        "--key-file=" + directory.resolve("server.key"),
                        "--client-cert-auth",
                        "--trusted-ca-file=" + directory.resolve("ca.crt"))) {
            for (String command :
                    List.of(
                            "user add root:unused",
                            "user grant-role root root",
                            "user add client:unused",
                            "role add portolan",
                            "role grant-permission portolan --prefix readwrite /teams/portolan/",
                            "user grant-role client portolan",
                            "auth enable")) {
                guarded.etcdctl(
                        "--cacert=%1$s/ca.crt --cert=%1$s/root.crt --key=%1$s/root.key %2$s"
                                .formatted(directory, command)
                                .split(" "));
            }
            var allowed =
                    new EtcdOptions(
                            guarded.etcd.endpoints(),
                            "/teams/portolan",
                            options("127.0.0.1", "ca", "client").tls());
            ControlNode node = guarded.start(guarded.options("a", allowed));
            EtcdTestbed.awaitLeadership(node);
            write(node, "greeting", "hello");
            node.compact();

            assertThat(read(guarded.start(guarded.options("b", allowed)), "greeting"))
                    .contains("hello");
            assertThatThrownBy(() ->
                            guarded.start(guarded.options("c", allowed.withPrefix("/forbidden"))))
                    .hasMessageContaining("denies access");
        }
    }

    private EtcdOptions options(String host, String authority, String client) {
        Optional<String> name = Optional.ofNullable(client);
        return new EtcdOptions(
                List.of(
                        URI.create(
                                "https://"
                                        + host
                                        + ":"
                                        + bed.etcd.endpoints().getFirst().getPort())),
                EtcdOptions.DEFAULT_PREFIX,
                Optional.of(
                        new EtcdOptions.Tls(
                                directory.resolve(authority + ".crt"),
                                name.map(file -> directory.resolve(file + ".crt")),
                                name.map(file -> directory.resolve(file + ".key")))));
    }

    private void issue(String name, String arguments) throws Exception {
        openssl("ecparam -name prime256v1 -genkey -noout -out %s.key".formatted(name));
        openssl(
                "req -x509 -days 1 -key %1$s.key -out %1$s.crt -subj /CN=%1$s %2$s"
                        .formatted(name, arguments));
    }

    private void openssl(String arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(arguments.split(" ")));
        command.addFirst(ExternalPrograms.require("openssl").toString());
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
