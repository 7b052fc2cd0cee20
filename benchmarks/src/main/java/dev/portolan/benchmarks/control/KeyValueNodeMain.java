package dev.portolan.benchmarks.control;

import com.google.protobuf.ByteString;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.benchmarks.control.kv.KeyValue;
import dev.portolan.benchmarks.control.kv.PutRequest;
import dev.portolan.benchmarks.control.kv.PutResponse;
import dev.portolan.benchmarks.control.kv.RangeRequest;
import dev.portolan.benchmarks.control.kv.RangeResponse;
import dev.portolan.benchmarks.control.kv.ResponseHeader;
import dev.portolan.benchmarks.control.kv.StatusRequest;
import dev.portolan.benchmarks.control.kv.StatusResponse;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.daemon.node.RenewingNodeCredentials;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The main class of a benchmark control node that serves etcd's Put and Range, storing each value
 * as a ConfigMap. It exits when its standard input closes.
 *
 * <p>Arguments: the client port, the data directory, the node's name, and all nodes as {@code
 * name=host:port}. The certificate authority is in {@code pki}, next to the data directory.
 */
public final class KeyValueNodeMain {
    private static final Namespace NAMESPACE = new Namespace("bench");
    private static final String CLUSTER = "bench";
    private static final ExecutorService EXECUTOR = Executors.newVirtualThreadPerTaskExecutor();

    private KeyValueNodeMain() {}

    public static void main(String[] arguments) throws IOException {
        int port = Integer.parseInt(arguments[0]);
        List<NodeAddress> peers = Arrays.stream(arguments).skip(3).map(NodeAddress::parse).toList();
        Path dataDirectory = Path.of(arguments[1]);
        NodeName self = new NodeName(arguments[2]);
        InstantSource clock = InstantSource.system();
        var authority = openCertificateAuthority(dataDirectory.resolveSibling("pki"));
        var credentials =
                new RenewingNodeCredentials(authority, new PeerIdentity(CLUSTER, self), clock);
        ControlNode node =
                ControlNode.start(
                        ControlOptions.of(CLUSTER, self, peers, dataDirectory, clock)
                                .withCredentials(credentials));
        EtcdApiAdapter adapter = new EtcdApiAdapter(node.store(), new AtomicLong());
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .directExecutor()
                .addService(
                        ServerServiceDefinition.builder("etcdserverpb.KV")
                                .addMethod(KeyValueMethods.PUT, onVirtualThread(adapter::put))
                                .addMethod(KeyValueMethods.RANGE, onVirtualThread(adapter::range))
                                .build())
                .addService(
                        ServerServiceDefinition.builder("portolan.benchmarks.Inside")
                                .addMethod(
                                        KeyValueMethods.STATUS,
                                        onVirtualThread(request -> status(node, request)))
                                .build())
                .build()
                .start();
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }

    /**
     * Opens or creates the shared certificate authority. The parent process calls this before it
     * starts any node.
     */
    static CertificateAuthority openCertificateAuthority(Path pki) {
        return CertificateAuthority.loadOrCreate(pki, "benchmark", InstantSource.system());
    }

    /** Runs each call on its own virtual thread, because store calls block. */
    private static <Q, A> ServerCallHandler<Q, A> onVirtualThread(Function<Q, A> call) {
        return ServerCalls.asyncUnaryCall((request, observer) ->
                EXECUTOR.execute(() -> {
                    try {
                        observer.onNext(call.apply(request));
                        observer.onCompleted();
                    } catch (RuntimeException e) {
                        observer.onError(
                                Status.UNAVAILABLE
                                        .withDescription(e.toString())
                                        .withCause(e)
                                        .asRuntimeException());
                    }
                }));
    }

    private static StatusResponse status(ControlNode node, StatusRequest request) {
        if (request.getCollect()) {
            System.gc();
        }
        if (request.getSnapshot()) {
            node.compact();
        }
        Runtime runtime = Runtime.getRuntime();
        return StatusResponse.newBuilder()
                .setLeading(node.leadership().leaderTerm().isPresent())
                .setHeapBytes(runtime.totalMemory() - runtime.freeMemory())
                .setForced(node.fsyncCount())
                .setRevision(node.state().revision().value())
                .build();
    }

    private record EtcdApiAdapter(ResourceStore store, AtomicLong writes) {
        PutResponse put(PutRequest request) {
            ResourceKey key = key(request.getKey());
            Document value =
                    Document.wrap(
                            Json.mapper()
                                    .createObjectNode()
                                    .put("v", request.getValue().toStringUtf8())
                                    // The counter keeps the store from skipping the write as a
                                    // no-op.
                                    .put("n", writes.incrementAndGet()));
            WriteOutcome outcome = store.write(new Write.Update(key, value, Optional.empty()));
            if (outcome instanceof WriteOutcome.NotFound) {
                outcome = store.write(Write.create(key, value));
            }
            if (outcome instanceof WriteOutcome.Written written) {
                return PutResponse.newBuilder()
                        .setHeader(header(written.revision().value()))
                        .build();
            }
            throw new IllegalStateException("put failed: " + outcome);
        }

        RangeResponse range(RangeRequest request) {
            Optional<StoredObject> found =
                    store.get(
                            key(request.getKey()),
                            request.getSerializable()
                                    ? ReadConsistency.LOCAL
                                    : ReadConsistency.LINEARIZABLE);
            RangeResponse.Builder response =
                    RangeResponse.newBuilder().setHeader(header(store.revision().value()));
            found.ifPresent(object ->
                    response.setCount(1)
                            .addKvs(
                                    KeyValue.newBuilder()
                                            .setKey(request.getKey())
                                            .setModRevision(object.revision().value())
                                            .setValue(
                                                    ByteString.copyFromUtf8(
                                                            object.content().text("v")))));
            return response.build();
        }

        private static ResourceKey key(ByteString name) {
            return new ResourceKey(ResourceType.CONFIG_MAPS, NAMESPACE, name.toStringUtf8());
        }

        private static ResponseHeader header(long revision) {
            return ResponseHeader.newBuilder().setRevision(revision).build();
        }
    }
}
