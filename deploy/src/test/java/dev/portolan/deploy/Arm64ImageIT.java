package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Cross-builds the arm64 image from daemon/target/portolan.jar, and runs it under QEMU's user mode.
 * The image is the root directory, so a library that it lacks fails the test.
 */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class Arm64ImageIT {
    /** The processor has no pointer authentication, whose emulation is very slow. */
    private static final String IN_IMAGE =
            """
            exec unshare --mount sh -c 'mount --rbind /dev image/dev && mount --rbind /proc image/proc &&
                exec chroot --userspec=65532:65532 image /qemu -cpu cortex-a72 "$@"' sh\
            """
                    + " ";

    private static final String PORTOLAN =
            IN_IMAGE + "$(jq -r '.config.Entrypoint[]' config.json) ";

    @TempDir private static Path directory;
    private static Shell shell;

    @BeforeAll
    static void buildAndUnpack() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "chroot needs root");
        List.of("aarch64-linux-gnu-gcc", "mmdebstrap", "curl", "dig", "jq", "openssl", "unshare")
                .forEach(ExternalPrograms::require);
        Path qemu = ExternalPrograms.require("qemu-aarch64-static");
        new Shell(directory, System.getenv(), Duration.ofMinutes(8))
                .run(
                        """
                        tar -xf "$(JAVA_HOME="$2" PORTOLAN_BUILD=never "$1" --arch arm64)"
                        mkdir -p image/{dev,proc}
                        tar -xf runtime.tar -C image
                        tar -xf portolan.tar -C image
                        cp "$3" image/qemu
                        echo nameserver 127.0.0.1 >image/etc/resolv.conf
                        """,
                        Path.of("build-image").toAbsolutePath(),
                        System.getProperty("java.home"),
                        qemu);
        shell = new Shell(directory, Map.of("PATH", System.getenv("PATH") + ":/usr/sbin"));
    }

    @Test
    void printsItsVersion() throws Exception {
        assertThat(shell.run("jq -r .architecture config.json")).isEqualTo("arm64\n");
        assertThat(shell.run(PORTOLAN + "--version")).matches("portolan \\d+\\.\\d+\\.\\d+\\S*\n");
    }

    @Test
    void theFenceAdmitsAGate() throws Exception {
        Path log = directory.resolve("gate.log");
        Process gate = shell.start(log, IN_IMAGE + "/opt/portolan/fence gate");
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(log).contains("waiting until"));

            shell.run(IN_IMAGE + "/opt/portolan/fence admit $1", gate.pid());

            await().atMost(Duration.ofMinutes(1)).until(() -> !gate.isAlive());
            assertThat(gate.exitValue()).isZero();
        } finally {
            gate.destroyForcibly();
        }
    }

    @Test
    void theDaemonBecomesReadyAndAnswersOverUdpAndTls() throws Exception {
        List<Integer> ports = LoopbackPorts.allocate(5);
        shell.run(
                """
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=dns \\
                    -out image/etc/dns.pem -keyout image/etc/dns.key
                cat >image/etc/Corefile <<END
                clusterset.local:$1 {
                    bind 127.0.0.1
                    portolan
                }
                tls://clusterset.local:$2 {
                    bind 127.0.0.1
                    tls /etc/dns.pem /etc/dns.key
                    portolan
                }
                END
                chmod a+r image/etc/*
                """,
                ports.toArray());
        Path log = directory.resolve("daemon.log");
        Process daemon =
                shell.start(
                        log,
                        PORTOLAN
                                + """
                                daemon --set node.dataDir=/var/lib/portolan --set dns.corefile=/etc/Corefile \\
                                    --set api.listen=127.0.0.1:$3 --set grpc.listen=127.0.0.1:$4 \\
                                    --set control.raft=127.0.0.1:$5 --set console.listen=127.0.0.1:0
                                """,
                        ports.toArray());
        try {
            String requests =
                    """
                    curl -fsS --max-time 60 --cacert image/var/lib/portolan/pki/ca.crt https://127.0.0.1:$3/readyz
                    dig +timeout=30 @127.0.0.1 -p $1 clusterset.local SOA
                    dig +timeout=30 +tls @127.0.0.1 -p $2 clusterset.local SOA
                    """;
            await().atMost(Duration.ofMinutes(8))
                    .pollInterval(Duration.ofSeconds(2))
                    .failFast(() -> assertThat(daemon.isAlive()).as(Files.readString(log)).isTrue())
                    .untilAsserted(() ->
                            assertThat(shell.run(requests, ports.toArray()))
                                    .containsSubsequence(
                                            "ok", "ANSWER: 1", "(UDP)", "ANSWER: 1", "(TLS)"));

            // Without BoringSSL, the DNS server falls back to the JDK's TLS.
            assertThat(log).content().doesNotContain("library=jdk", "UnsatisfiedLinkError");
        } finally {
            daemon.destroyForcibly().waitFor();
        }
    }
}
