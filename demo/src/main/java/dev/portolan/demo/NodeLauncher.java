package dev.portolan.demo;

import dev.portolan.config.PortolanConfig;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** Runs the demo's control nodes in this process. The daemon implements it. */
public interface NodeLauncher extends AutoCloseable {
    /** The addresses and the authority of the first node. */
    record Endpoints(
            String apiUrl,
            String authorityPem,
            int grpcPort,
            int consolePort,
            InetSocketAddress dns) {}

    /**
     * Starts one node for each configuration, and blocks until they serve.
     *
     * @param token the administrator's bearer token
     */
    Endpoints start(List<PortolanConfig> configs, Vertx vertx, String token)
            throws IOException, InterruptedException;

    /** Stops the nodes that have started. */
    @Override
    void close();
}
