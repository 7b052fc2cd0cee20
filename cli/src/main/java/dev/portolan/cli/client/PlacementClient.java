package dev.portolan.cli.client;

import dev.portolan.api.grpc.v1.DrainRequest;
import dev.portolan.api.grpc.v1.DrainResponse;
import dev.portolan.api.grpc.v1.ExplainRequest;
import dev.portolan.api.grpc.v1.ExplainResponse;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlaceResponse;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcClient;
import dev.portolan.api.grpc.v1.RebalanceRequest;
import dev.portolan.api.grpc.v1.RebalanceResponse;
import dev.portolan.api.grpc.v1.WhatIfRequest;
import dev.portolan.api.grpc.v1.WhatIfResponse;

/**
 * A blocking, thread-safe client for the gRPC placement API. A call that fails or times out throws
 * {@link ClientException}.
 */
public final class PlacementClient implements AutoCloseable {
    private final GrpcCaller caller;

    /**
     * @param port the gRPC port on the host of the kubeconfig's server
     */
    public PlacementClient(UserKubeconfig kubeconfig, int port) {
        this.caller = new GrpcCaller(kubeconfig, port);
    }

    public PlaceResponse place(PlaceRequest request) throws InterruptedException {
        return caller.call(PlacementServiceGrpcClient.Place, request);
    }

    public ExplainResponse explain(ExplainRequest request) throws InterruptedException {
        return caller.call(PlacementServiceGrpcClient.Explain, request);
    }

    public DrainResponse drain(DrainRequest request) throws InterruptedException {
        return caller.call(PlacementServiceGrpcClient.Drain, request);
    }

    public WhatIfResponse whatIf(WhatIfRequest request) throws InterruptedException {
        return caller.call(PlacementServiceGrpcClient.WhatIf, request);
    }

    public RebalanceResponse rebalance(RebalanceRequest request) throws InterruptedException {
        return caller.call(PlacementServiceGrpcClient.Rebalance, request);
    }

    @Override
    public void close() {
        caller.close();
    }
}
