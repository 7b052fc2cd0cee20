package dev.portolan.cli.command;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.client.UserKubeconfig;

import io.vertx.grpc.common.ServiceMethod;

import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/**
 * The options that select a control cluster and the credentials for it. Subcommands inherit them.
 */
public final class ControlAccessOptions {
    @Option(
            names = "--kubeconfig",
            paramLabel = "FILE",
            scope = ScopeType.INHERIT,
            description =
                    "The control cluster's kubeconfig (default: the KUBECONFIG variable, then"
                            + " ~/.kube/config).")
    private String kubeconfig = "";

    @Option(
            names = "--context",
            paramLabel = "NAME",
            scope = ScopeType.INHERIT,
            description = "The kubeconfig context to use (default: the current one).")
    private String context = "";

    @Option(
            names = "--grpc-port",
            paramLabel = "PORT",
            scope = ScopeType.INHERIT,
            description = "The port of the control node's gRPC API (default: ${DEFAULT-VALUE}).")
    private int grpcPort = 8444;

    /**
     * Loads the selected kubeconfig.
     *
     * @throws dev.portolan.cli.client.ClientException if it is missing or unreadable
     */
    public UserKubeconfig kubeconfig() {
        Thread.ofPlatform().daemon().name("tls-warm-up").start(ControlAccessOptions::warmUpTls);
        return UserKubeconfig.find(kubeconfig, context, System.getenv());
    }

    /** Opens a client for the Kubernetes API, which the caller closes. */
    public ControlClient connect() {
        return new ControlClient(kubeconfig());
    }

    /** Makes one gRPC call, on a connection of its own. */
    <Q, A> A call(ServiceMethod<A, Q> method, Q request) throws InterruptedException {
        try (var grpc = new GrpcCaller(kubeconfig(), grpcPort)) {
            return grpc.call(method, request);
        }
    }

    /**
     * Makes the JDK compute its table for the curve P-256, which delays the first handshake by 0.1
     * s.
     */
    private static void warmUpTls() {
        try {
            var generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            var _ = generator.generateKeyPair();
        } catch (GeneralSecurityException _) {
            // The handshake chooses another curve, or reports the failure.
        }
    }

    /** Returns the port of the gRPC API. The host is that of the kubeconfig's server. */
    public int grpcPort() {
        return grpcPort;
    }
}
