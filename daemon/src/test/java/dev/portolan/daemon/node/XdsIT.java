package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.StringValue;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.xds.XdsServer;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.xds.XdsNameResolverProvider;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.PemTrustOptions;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests the xDS server with grpc-java's own client. It is in this module, because only here does
 * the server run on the part of Envoy's classes that is shipped.
 */
@Tag("slow")
class XdsIT {
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";
    private static final MethodDescriptor<StringValue, StringValue> NAME =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(StringValue.getDefaultInstance()),
                            ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("Cart/Name")
                    .build();

    @AutoClose private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final InMemoryStore store = lifecycle.add("store", new InMemoryStore());
    private final Vertx vertx = lifecycle.addLazyVertx().get();
    private final Map<String, Server> pods = new HashMap<>();
    private XdsServer xds;
    private String authorityPem;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        var authority = CertificateAuthority.inMemory("test", InstantSource.system());
        authorityPem = authority.certificatePem();
        KeyStore trusted = KeyStore.getInstance("JKS");
        trusted.load(null, null);
        trusted.setCertificateEntry(
                "portolan",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(
                                        authority.certificatePem().getBytes(UTF_8))));
        try (var file = Files.newOutputStream(directory.resolve("trusted"))) {
            trusted.store(file, new char[0]);
        }
        System.setProperty(TRUST_STORE, directory.resolve("trusted").toString());
        lifecycle.add("trust", () -> System.clearProperty(TRUST_STORE));
        xds =
                lifecycle.add(
                        "xds",
                        XdsServer.start(
                                vertx,
                                ServingEndpoint.of("127.0.0.1", 0, authority)
                                        .withTokens(
                                                new BearerTokens(
                                                        Map.of(
                                                                "root",
                                                                UserIdentity.administrator("root"),
                                                                "edda",
                                                                new UserIdentity(
                                                                        "edda", List.of())))),
                                new ControllerRuntime.Ports(
                                        store, Leadership.always(new Term(1)), (_, _, _, _) -> {}),
                                Duration.ofSeconds(1)));
        for (String member : List.of("fra", "lon", "tyo")) {
            var service =
                    ServerServiceDefinition.builder("Cart")
                            .addMethod(
                                    NAME,
                                    ServerCalls.asyncUnaryCall((_, answer) -> {
                                        answer.onNext(StringValue.of(member));
                                        answer.onCompleted();
                                    }));
            Server pod =
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                            .addService(service.build())
                            .build()
                            .start();
            lifecycle.add(member, pod::shutdownNow);
            pods.put(member, pod);
        }
        putMember("fra", true, 0);
        putMember("lon", true, 15);
        putMember("tyo", true, 220);
        put(ResourceType.SERVICE_EXPORTS, "shop", "cart", "{}");
    }

    @Test
    void callsTheNearestMemberAndFailsOver() {
        putEndpoints("lon", 1);
        putEndpoints("tyo", 1);
        ManagedChannel channel = connect("fra", "cart.shop");
        awaitOnly(channel, "lon");

        putEndpoints("fra", 1);
        awaitOnly(channel, "fra");
        putEndpoints("fra", 0);
        awaitOnly(channel, "lon");
        putMember("lon", false, 15);
        awaitOnly(channel, "tyo");
        putMember("lon", true, 15);
        awaitOnly(channel, "lon");
        putMember("tyo", true, 2);
        awaitOnly(channel, "tyo");

        xds.close();
        Objects.requireNonNull(pods.get("tyo")).shutdownNow();
        awaitOnly(channel, "lon");
    }

    @Test
    void dividesCallsAmongEquallyNearMembersByTheirReadyEndpoints() {
        putMember("tyo", true, 16);
        putEndpoints("lon", 1);
        putEndpoints("tyo", 3);
        ManagedChannel channel = connect("fra", "cart.shop.svc.clusterset.local:7070");

        eventually(() ->
                assertThat(calls(channel, 400))
                        .containsOnly("lon", "tyo")
                        .filteredOn("lon"::equals)
                        .hasSizeBetween(70, 130));
    }

    @Test
    void aCallerThatIsNotAllowedOrMisconfiguredGetsNoEndpoints() {
        putEndpoints("lon", 1);
        ManagedChannel channel = connect("fra", "cart.shop:7070");
        awaitOnly(channel, "lon");
        put(
                ResourceType.SERVICE_EXPORTS,
                "shop",
                "cart",
                "{'metadata': {'annotations': {'portolan.dev/allowed-members': 'tyo'}}}");

        Map.of(
                        channel,
                        "UNAVAILABLE",
                        connect("tyo", "cart.shop:1"),
                        "UNAVAILABLE",
                        connect("tyo", "missing.shop"),
                        "UNAVAILABLE",
                        connect("typo", "cart.shop:2"),
                        "node.cluster")
                .forEach((client, reason) ->
                        eventually(() ->
                                assertThatThrownBy(() -> calls(client, 1))
                                        .hasMessageContaining(reason)));
    }

    @Test
    void aClientGetsOnlyTheServicesThatItMayRead() {
        putEndpoints("lon", 1);
        ManagedChannel stranger = connect("fra", "cart.shop", "guessed");
        eventually(() ->
                assertThatThrownBy(() -> calls(stranger, 1))
                        .hasMessageContaining("node.metadata.token"));

        put(
                ResourceType.ROLES,
                "shop",
                "read",
                "{'rules': [{'verbs': ['get'], 'apiGroups': ['*'], 'resources':"
                        + " ['serviceexports']}]}");
        String binding =
                "{'subjects': [{'kind': 'User', 'name': '%s'}], 'roleRef': {'kind': 'Role', 'name':"
                        + " 'read'}}";
        put(ResourceType.ROLE_BINDINGS, "shop", "read", binding.formatted("edda"));
        ManagedChannel channel = connect("fra", "cart.shop:7070", "edda");
        awaitOnly(channel, "lon");

        put(ResourceType.ROLE_BINDINGS, "shop", "read", binding.formatted("another"));
        eventually(() ->
                assertThatThrownBy(() -> calls(channel, 1)).hasMessageContaining("UNAVAILABLE"));
    }

    @Test
    void endsTheStreamOfAHostileClient() throws Exception {
        assertThat(send(new byte[] {1, 0, 0, 0, 0}))
                .as("compressed, without an encoding")
                .contains("node.cluster");
        assertThat(send(frame(0, 101))).contains("100");
        assertThat(send(frame(0, 10_000))).contains("large");

        var churn = new ByteArrayOutputStream();
        IntStream.range(0, 200).forEach(round -> churn.writeBytes(frame(round, 100)));
        assertThat(send(churn.toByteArray())).contains("often");
    }

    /**
     * Sends bytes on a stream that stays open, and returns the message with which the server ends
     * it.
     */
    private String send(byte[] body) throws Exception {
        var options =
                new HttpClientOptions()
                        .setSsl(true)
                        .setUseAlpn(true)
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setTrustOptions(
                                new PemTrustOptions().addCertValue(Buffer.buffer(authorityPem)));
        var client = vertx.createHttpClient(options);
        lifecycle.add("client", client::close);
        return client.request(
                        HttpMethod.POST,
                        xds.port(),
                        "127.0.0.1",
                        "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources")
                .compose(request -> {
                    var _ =
                            request.setChunked(true)
                                    .putHeader("content-type", "application/grpc")
                                    .putHeader("authorization", "Bearer root")
                                    .write(Buffer.buffer(body));
                    return request.response()
                            .compose(response ->
                                    response.end()
                                            .map(_ ->
                                                    response.getHeader("grpc-message")
                                                            + response.getTrailer("grpc-message")));
                })
                .await(30, TimeUnit.SECONDS);
    }

    private static byte[] frame(int firstName, int names) {
        var request =
                DiscoveryRequest.newBuilder()
                        .setTypeUrl(
                                "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                        .addResourceNames("malformed");
        request.getNodeBuilder().setCluster("fra");
        IntStream.range(1, names)
                .forEach(i -> request.addResourceNames("s" + (firstName + i) + ".shop"));
        byte[] message = request.build().toByteArray();
        return ByteBuffer.allocate(5 + message.length)
                .put((byte) 0)
                .putInt(message.length)
                .put(message)
                .array();
    }

    private ManagedChannel connect(String member, String target) {
        return connect(member, target, "root");
    }

    private ManagedChannel connect(String member, String target, String token) {
        var resolver =
                XdsNameResolverProvider.createForTest(
                        "xds",
                        Map.of(
                                "node",
                                Map.of(
                                        "id",
                                        "test",
                                        "cluster",
                                        member,
                                        "metadata",
                                        Map.of("token", token)),
                                "xds_servers",
                                List.of(
                                        Map.of(
                                                "server_uri",
                                                "127.0.0.1:" + xds.port(),
                                                "channel_creds",
                                                List.of(Map.of("type", "tls"))))));
        NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
        registry.deregister(registry.getProviderForScheme("xds"));
        registry.register(resolver);
        ManagedChannel channel =
                Grpc.newChannelBuilder("xds:///" + target, InsecureChannelCredentials.create())
                        .build();
        lifecycle.add(target, channel::shutdownNow);
        return channel;
    }

    private static void awaitOnly(ManagedChannel channel, String member) {
        eventually(() -> assertThat(calls(channel, 20)).containsOnly(member));
    }

    private static void eventually(ThrowingRunnable assertions) {
        await().atMost(Duration.ofSeconds(45))
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(assertions);
    }

    private static List<String> calls(ManagedChannel channel, int count) {
        return Stream.generate(() ->
                        ClientCalls.blockingUnaryCall(
                                        channel,
                                        NAME,
                                        CallOptions.DEFAULT.withDeadlineAfter(
                                                Duration.ofSeconds(20)),
                                        StringValue.getDefaultInstance())
                                .getValue())
                .limit(count)
                .toList();
    }

    private void putMember(String name, boolean ready, int millisToFra) {
        put(
                ResourceType.MEMBER_CLUSTERS,
                "",
                name,
                """
                {'spec': {'endpoint': 'https://x:1', 'podNetwork': 'blue'},
                 'status': {'conditions': [{'type': 'Ready', 'status': '%s', 'lastTransitionTime': '2026-01-01T00:00:00Z'}],
                            'latency': [{'to': 'fra', 'p50Millis': %d, 'p99Millis': 500, 'samples': 9, 'measuredAt': '2026-01-01T00:00:00Z'}]}}
                """
                        .formatted(ready ? "True" : "False", millisToFra));
    }

    private void putEndpoints(String member, int ready) {
        put(
                ResourceType.MEMBER_SERVICES,
                "shop",
                "cart." + member,
                """
                {'spec': {'service': 'cart', 'cluster': '%s', 'clusterIps': ['10.96.0.1'], 'ports': [{'name': 'grpc', 'protocol': 'TCP', 'port': 7070}],
                          'targetPorts': [{'name': 'grpc', 'protocol': 'TCP', 'port': %d}], 'endpoints': %s}}
                """
                        .formatted(
                                member,
                                Objects.requireNonNull(pods.get(member)).getPort(),
                                Collections.nCopies(
                                        ready, "{'address': '127.0.0.1', 'ready': true}")));
    }

    private void put(ResourceType type, String namespace, String name, String json) {
        var key = new ResourceKey(type, Namespace.of(namespace), name);
        Document object =
                Document.parse(json.replace('\'', '"'))
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("namespace", namespace)
                                        .put("name", name));
        store.write(Write.createOrUpdate(key, object, store.get(key, ReadConsistency.LOCAL)));
    }
}
