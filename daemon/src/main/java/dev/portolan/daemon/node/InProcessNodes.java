package dev.portolan.daemon.node;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.config.PortolanConfig;
import dev.portolan.demo.NodeLauncher;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The control nodes of one control cluster in this process. Only {@link #close} is thread-safe. */
public final class InProcessNodes implements NodeLauncher {
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final List<PortolanNode> nodes = new ArrayList<>();
    private final PortolanNode.LoopTiming timing;

    public InProcessNodes(PortolanNode.LoopTiming timing) {
        this.timing = timing;
    }

    @Override
    public Endpoints start(List<PortolanConfig> configs, Vertx vertx, String token)
            throws IOException, InterruptedException {
        var tokens = new BearerTokens(Map.of(token, UserIdentity.administrator("demo")));
        var environment =
                new PortolanNode.Environment(
                        vertx, tokens, timing, InstantSource.system(), new SecureRandom());
        // Nodes that start concurrently would each generate an encryption key and an authority.
        var _ = PkiDirectory.loadOrCreate(configs.getFirst(), environment.clock());
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<PortolanNode>> starting = new ArrayList<>();
            for (PortolanConfig config : configs) {
                starting.add(
                        executor.submit(() ->
                                lifecycle.add(
                                        config.node().name(),
                                        PortolanNode.start(config, environment))));
            }
            for (Future<PortolanNode> node : starting) {
                nodes.add(node.get());
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException io) {
                throw io;
            }
            throw new IllegalStateException("a control node failed to start", e.getCause());
        }
        PortolanNode first = nodes.getFirst();
        return new Endpoints(
                first.api().url(),
                first.authority().certificatePem(),
                first.grpc().port(),
                first.console().orElseThrow().port(),
                first.dns().addresses().values().iterator().next());
    }

    /** Returns the started nodes, in the order of their configurations. */
    public List<PortolanNode> all() {
        return List.copyOf(nodes);
    }

    @Override
    public void close() {
        lifecycle.close();
    }
}
