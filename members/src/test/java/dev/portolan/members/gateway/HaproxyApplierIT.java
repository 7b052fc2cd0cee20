package dev.portolan.members.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.io.Closer;

import dev.portolan.discovery.gateway.HaproxyConfig;
import dev.portolan.discovery.gateway.RouteMap;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.gateway.GatewayPeers;
import dev.portolan.model.gateway.ServiceRoutes;
import dev.portolan.model.gateway.ServiceRoutes.Inbound;
import dev.portolan.model.gateway.ServiceRoutes.Outbound;
import dev.portolan.model.gateway.ServiceRoutes.Target;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Tests three gateways of real HAProxy on loopback. Each has a service that says its member's name,
 * and then echoes.
 */
@Tag("slow")
@Timeout(120)
@ParameterizedClass
@ValueSource(strings = {"127.0.0.1", "::1"})
class HaproxyApplierIT {

    private static final String REFUSED = "refused";

    @TempDir private Path root;
    private final Authority first = Authority.create("test", Instant.now());
    private final String host;
    private final List<Member> started = new ArrayList<>();
    private final List<GatewayPeers.Peer> peers = new ArrayList<>();
    private Member alpha;
    private Member beta;
    private Member gamma;

    HaproxyApplierIT(String host) {
        this.host = host;
    }

    @BeforeEach
    void start() throws Exception {
        assumeTrue(
                NetworkInterface.getByInetAddress(InetAddress.ofLiteral(host)) != null,
                "needs " + host);
        alpha = new Member("alpha");
        beta = new Member("beta");
        gamma = new Member("gamma");
        alpha.targets = List.of(beta.target(0, 1));
        for (Member member : started) {
            assertThatThrownBy(member::apply).hasMessageContaining("does not answer");
            member.launch();
        }
        for (Member member : started) {
            await().atMost(Duration.ofSeconds(30)).ignoreExceptions().untilAsserted(member::apply);
        }
        await().atMost(Duration.ofSeconds(30))
                .until(() ->
                        alpha.applier.checkMillis().values().stream()
                                        .filter(millis -> millis < 1000)
                                        .count()
                                == 2);
    }

    @AfterEach
    void stop() throws IOException {
        for (Member member : started) {
            member.kill();
            member.service.close();
        }
    }

    @Test
    void dividesByWeightAmongTheBestAndNearestTargets() throws Exception {
        alpha.route(alpha.direct(1), beta.target(0, 3), gamma.target(0, 6));
        Multiset<String> answers = alpha.calls(1000);
        assertThat(answers.count("alpha")).isBetween(50, 150);
        assertThat(answers.count("beta")).isBetween(220, 380);
        assertThat(answers.count("gamma")).isBetween(520, 680);
        assertThat(answers).doesNotContain(REFUSED);

        alpha.sticky = true;
        alpha.apply();
        assertThat(alpha.calls(30).elementSet()).hasSize(1).doesNotContain(REFUSED);

        alpha.sticky = false;
        alpha.nearest = true;
        alpha.apply();
        assertThat(alpha.calls(30)).containsOnly("alpha");
        alpha.route(beta.target(0, 9), gamma.target(0, 1));
        assertThat(alpha.calls(30)).containsOnly("gamma");
        alpha.route(beta.target(0, 1), gamma.target(1, 9));
        assertThat(alpha.calls(30)).as("the nearest is drained").containsOnly("beta");

        beta.kill();
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(
                        () -> assertThat(alpha.applier.checkMillis()).containsOnlyKeys(gamma.name));
        assertThat(alpha.calls(30))
                .as("a drained member is better than none")
                .containsOnly("gamma");
    }

    @Test
    void aClientWithAffinityReachesThePodOfItsSlot() throws Exception {
        beta.pods = List.of(gamma.address());
        beta.apply();
        assertThat(alpha.calls(3)).as("without affinity, the Service chooses").containsOnly("beta");

        alpha.sticky = true;
        alpha.apply();
        assertThat(alpha.calls(3)).containsOnly("gamma");
        assertThat(callBeta(Optional.of(alpha.identity), "web-256"))
                .as("no such slot")
                .isEqualTo("beta");

        alpha.pods = List.of(beta.address());
        alpha.route(alpha.direct(1));
        assertThat(alpha.calls(3)).as("in the caller's own member").containsOnly("beta");
    }

    @Test
    void aClientSeesHowTheServerEndsTheConnection() throws Exception {
        try (var pod = new ServerSocket(0, 0, InetAddress.ofLiteral(host))) {
            pod.setSoTimeout(30_000);
            alpha.sticky = true;
            alpha.pods = beta.pods = List.of(new HostPort(host, pod.getLocalPort()));
            beta.apply();
            for (Target target : List.of(beta.target(0, 1), alpha.direct(1))) {
                alpha.route(target);
                try (Socket client = alpha.connect()) {
                    try (Socket server = pod.accept()) {
                        server.getOutputStream().write("half\n".getBytes(UTF_8));
                        assertThat(readLine(client)).isEqualTo("half");
                        server.setSoLinger(true, 0);
                    }
                    assertThatThrownBy(client.getInputStream()::read)
                            .hasMessage("Connection reset");
                }
                for (int round = 0; round < 60; round++) {
                    int size = List.of(100, 3000, 20_000).get(round % 3);
                    try (Socket client = alpha.connect()) {
                        try (Socket server = pod.accept()) {
                            server.setSoLinger(true, 0);
                            client.getOutputStream().write(7);
                            assertThat(server.getInputStream().read()).isEqualTo(7);
                            server.getOutputStream().write(new byte[size]);
                        }
                        assertThatThrownBy(
                                        client.getInputStream()::readAllBytes,
                                        "a reset right after %d bytes",
                                        size)
                                .hasMessage("Connection reset");
                    }
                }
                try (Socket client = alpha.connect()) {
                    client.getOutputStream().write(7);
                    client.shutdownOutput();
                    var answer = new byte[8 << 20];
                    var sending =
                            new FutureTask<>(() -> {
                                try (Socket server = pod.accept()) {
                                    byte[] request = server.getInputStream().readAllBytes();
                                    server.getOutputStream().write(answer);
                                    return request;
                                }
                            });
                    Thread.startVirtualThread(sending);
                    assertThat(client.getInputStream().readAllBytes()).hasSize(answer.length);
                    assertThat(sending.get()).containsExactly(7);
                }
            }
        }
    }

    @Test
    @Tag("long")
    void onlyAConnectionThatReachesAServiceMayIdle() throws Exception {
        try (Socket call = alpha.connect();
                var stranger = new Socket(host, beta.sockets.inbound());
                var scraper = new Socket(host, beta.sockets.monitor())) {
            assertThat(readLine(call)).isEqualTo("beta");
            assertThat(callBeta(Optional.of(alpha.identity), "health"))
                    .matches("refused|.* 408 .*");
            assertThat(readLine(stranger)).isEqualTo(REFUSED);
            assertThat(readLine(scraper)).contains(" 408 ");
            call.setSoTimeout(15_000);
            assertThatThrownBy(call.getInputStream()::read)
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void refusesEveryCallerThatIsNotAdmitted() throws Exception {
        assertThat(callBeta(Optional.of(alpha.identity), "web")).isEqualTo("beta");
        assertThat(callBeta(Optional.empty(), "web")).isEqualTo(REFUSED);
        assertThat(
                        callBeta(
                                Optional.of(
                                        issue(Authority.create("test", Instant.now()), "id-alpha")),
                                "web"))
                .isEqualTo(REFUSED);
        assertThat(callBeta(Optional.of(alpha.identity), "unexported")).isEqualTo(REFUSED);

        beta.admitted = List.of("gamma");
        beta.apply();
        assertThat(alpha.calls(1)).containsOnly(REFUSED);
        assertThat(callBeta(Optional.of(alpha.identity), "web/gamma")).isEqualTo(REFUSED);
        assertThat(callBeta(Optional.of(gamma.identity), "web")).isEqualTo("beta");

        alpha.route(new Target(gamma.name, 0, 1, List.of(), List.of("other")));
        assertThat(alpha.calls(1)).containsOnly(REFUSED);
        alpha.route(new Target(gamma.name, 0, 1, List.of(), List.of("other", "shop")));
        assertThat(alpha.calls(1)).containsOnly("gamma");

        peers.removeFirst();
        gamma.apply();
        assertThat(alpha.calls(1)).as("a removed member").containsOnly(REFUSED);
    }

    @Test
    void callsNoGatewayThatHasAnotherMembersCertificate() throws Exception {
        peers.set(1, new GatewayPeers.Peer(beta.name, "id-beta", peers.get(2).addresses()));
        alpha.apply();

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(alpha.calls(1)).containsOnly(REFUSED));
    }

    @Test
    void aConnectionOutlastsRenewalsAndARefusedConfiguration() throws Exception {
        try (Socket open = alpha.connect()) {
            assertThat(readLine(open)).isEqualTo("beta");
            for (Member member : started) {
                member.renew();
                member.apply();
            }
            assertThat(alpha.calls(5)).containsOnly("beta");

            alpha.identity = new TlsIdentity(alpha.identity.chain(), beta.identity.key());
            assertThatThrownBy(() -> alpha.route(gamma.target(0, 1)))
                    .hasMessageContaining("keeps the last good one");
            assertThat(alpha.calls(5)).containsOnly("gamma");
            assertThatThrownBy(() -> alpha.route(alpha.direct(1)))
                    .hasMessageContaining("keeps the last good one");
            assertThat(alpha.calls(5)).containsOnly("alpha");

            open.getOutputStream().write("still open\n".getBytes(UTF_8));
            assertThat(readLine(open)).isEqualTo("still open");
        }
        alpha.kill();
        alpha.launch();
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(alpha.calls(1)).containsOnly("alpha"));
        alpha.renew();
        await().atMost(Duration.ofSeconds(30))
                .ignoreExceptions()
                .untilAsserted(() -> alpha.route(beta.target(0, 1)));
        assertThat(alpha.calls(5)).containsOnly("beta");
    }

    @Test
    @Tag("long")
    void onePodCannotTakeAllConnections() throws Exception {
        alpha.route(alpha.direct(1));
        try (var open = Closer.create()) {
            for (int i = 0; i < 2_048; i++) {
                assertThat(readLine(open.register(alpha.connect()))).isEqualTo("alpha");
            }
            assertThat(alpha.calls(1)).containsOnly(REFUSED);
        }
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(alpha.calls(1)).containsOnly("alpha"));
    }

    @Test
    void membersChangeTheirAuthorityInAnyOrderAndThenRefuseTheOldOne() throws Exception {
        TlsIdentity leaked = alpha.identity;
        Authority next = first.rotate(Instant.now());
        alpha.route(new Target(beta.name, 0, 1, List.of(), List.of()));
        for (Member member : List.of(beta, alpha)) {
            member.authority = next;
            member.renew();
            member.apply();
            assertThat(alpha.calls(3)).containsOnly("beta");
            assertThat(callBeta(Optional.of(leaked), "web")).isEqualTo("beta");
        }
        for (Member member : List.of(beta, alpha)) {
            member.authority = next.endOverlap();
            member.apply();
            assertThat(alpha.calls(3)).containsOnly("beta");
        }
        await().untilAsserted(
                        () -> assertThat(callBeta(Optional.of(leaked), "web")).isEqualTo(REFUSED));
    }

    @Test
    @Tag("long")
    void noCallFailsWhileTheGatewaysReload() throws Exception {
        Multiset<String> answers = ConcurrentHashMultiset.create();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> reloads =
                    threads.submit(() -> {
                        for (int round = 0; round < 60; round++) {
                            for (Member member : List.of(alpha, beta)) {
                                member.renew();
                                member.apply();
                            }
                        }
                        return null;
                    });
            Callable<Object> caller =
                    () -> {
                        while (!reloads.isDone()) {
                            answers.addAll(alpha.calls(1));
                        }
                        return reloads.get();
                    };
            for (Future<?> ended : threads.invokeAll(Collections.nCopies(2, caller))) {
                ended.get();
            }
        }
        assertThat(answers.elementSet()).containsOnly("beta");
    }

    private static TlsIdentity issue(Authority authority, String name) {
        return authority.issue(
                Authority.Profile.ofPeer(
                        name,
                        Optional.of("*." + GatewayPeers.domainOf(name)),
                        Instant.EPOCH,
                        authority.expiry()));
    }

    private String callBeta(Optional<TlsIdentity> caller, String route) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLSv1.3");
        tls.init(
                caller.map(identity -> identity.keyManagers().getKeyManagers()).orElse(null),
                Pem.trustManagers("test", first.certificatesPem()).getTrustManagers(),
                null);
        try (var socket =
                (SSLSocket) tls.getSocketFactory().createSocket(host, beta.sockets.inbound())) {
            SSLParameters parameters = socket.getSSLParameters();
            // SNIHostName would refuse what an attacker sends.
            parameters.setServerNames(
                    List.of(new SNIServerName(0, (route + ".example").getBytes(UTF_8)) {}));
            socket.setSSLParameters(parameters);
            return readLine(socket);
        }
    }

    private static String readLine(Socket socket) throws IOException {
        socket.setSoTimeout(30_000);
        try {
            return Objects.requireNonNullElse(
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
                            .readLine(),
                    REFUSED);
        } catch (SocketException | SSLException _) {
            return REFUSED;
        }
    }

    private final class Member {
        private final String program = ExternalPrograms.require("haproxy-3").toString();
        private final ClusterName name;
        private final Path directory;
        private final HaproxyConfig.Sockets sockets =
                new HaproxyConfig.Sockets(
                        List.of(host),
                        LoopbackPorts.allocate(),
                        LoopbackPorts.allocate(),
                        LoopbackPorts.allocate(),
                        1);
        private final ServerSocket service = new ServerSocket(0, 0, InetAddress.ofLiteral(host));
        private final HaproxyApplier applier;
        private Optional<Process> process = Optional.empty();
        private Authority authority = first;
        private TlsIdentity identity = first.signer();
        private List<Target> targets = List.of();
        private List<String> admitted = List.of();
        private List<HostPort> pods = List.of();
        private boolean nearest;
        private boolean sticky;

        Member(String name) throws IOException {
            this.name = new ClusterName(name);
            directory = Files.createDirectory(root.resolve(name));
            applier = new HaproxyApplier(directory, sockets);
            renew();
            peers.add(
                    new GatewayPeers.Peer(
                            this.name,
                            "id-" + name,
                            List.of(new HostPort(host, sockets.inbound()).toString())));
            started.add(this);
            Thread.startVirtualThread(this::serve);
        }

        void renew() {
            identity = issue(authority, "id-" + name);
        }

        void launch() throws IOException {
            process =
                    Optional.of(
                            new ProcessBuilder(
                                            program,
                                            "-W",
                                            "-db",
                                            "-S",
                                            directory + "/master.sock",
                                            "-f",
                                            directory + "/haproxy.cfg")
                                    .redirectErrorStream(true)
                                    .start());
            BufferedReader log = process.get().inputReader();
            Thread.ofPlatform().daemon().start(() -> log.lines().forEach(System.out::println));
        }

        void kill() {
            process.ifPresent(master -> {
                master.descendants().forEach(ProcessHandle::destroyForcibly);
                master.toHandle().destroyForcibly();
                master.onExit().join();
            });
        }

        Target target(int priority, int weight) {
            return new Target(name, priority, weight, List.of(), List.of());
        }

        HostPort address() {
            return new HostPort(host, service.getLocalPort());
        }

        Target direct(int weight) {
            return new Target(name, 0, weight, List.of(address(), address()), List.of());
        }

        void route(Target... all) throws IOException, InterruptedException {
            targets = List.of(all);
            apply();
        }

        void apply() throws IOException, InterruptedException {
            var view = new GatewayPeers(name, peers);
            var routes =
                    new ServiceRoutes(
                            "shop/web",
                            List.of(
                                    new Outbound(
                                            "web", sockets.firstRoute(), nearest, sticky, targets)),
                            List.of(new Inbound("web", address(), admitted)),
                            List.of());
            applier.apply(
                    new GatewaySecret(
                            view,
                            authority.trustedPem(Instant.now()),
                            Pem.encode(identity.chain()) + Pem.encode(identity.key())),
                    new RouteMap()
                            .addService(routes)
                            .addSlots(address(), pods)
                            .addCaller(host, Namespace.of("shop"))
                            .addPeers(view, Map.of(beta.name, 200, gamma.name, 20))
                            .entries());
        }

        Socket connect() throws IOException {
            return new Socket(InetAddress.ofLiteral(host), sockets.firstRoute());
        }

        Multiset<String> calls(int count) throws IOException {
            Multiset<String> answers = HashMultiset.create();
            while (answers.size() < count) {
                try (Socket socket = connect()) {
                    answers.add(readLine(socket));
                }
            }
            return answers;
        }

        private void serve() {
            try (Socket client = service.accept()) {
                Thread.startVirtualThread(this::serve);
                client.getOutputStream().write((name + "\n").getBytes(UTF_8));
                client.getInputStream().transferTo(client.getOutputStream());
            } catch (IOException _) {
                // The client or the test has ended.
            }
        }
    }
}
