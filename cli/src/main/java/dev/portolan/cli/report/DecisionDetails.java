package dev.portolan.cli.report;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.grpc.placement.v1.ClusterShare;
import dev.portolan.grpc.placement.v1.ClusterVerdict;
import dev.portolan.grpc.placement.v1.ExplainRequest;
import dev.portolan.grpc.placement.v1.ExplainResponse;
import dev.portolan.grpc.placement.v1.PlaceRequest;
import dev.portolan.grpc.placement.v1.PlacementDecision;
import dev.portolan.grpc.placement.v1.PlacementServiceGrpcClient;
import dev.portolan.grpc.placement.v1.WorkloadReference;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Revision;

import java.util.List;
import java.util.Optional;

/**
 * A scheduling decision, converted from the gRPC API's messages to model types.
 *
 * @param basedOn the store revision that the scheduler read
 * @param verdicts each cluster's scores, or the filter that rejected it
 */
public record DecisionDetails(
        Revision basedOn,
        String reason,
        List<ClusterReplicas> clusters,
        List<PlacementVerdict> verdicts) {
    public DecisionDetails {
        clusters = List.copyOf(clusters);
        verdicts = List.copyOf(verdicts);
    }

    /**
     * Returns the decision that the scheduler would make for a placed workload now. Stores nothing.
     *
     * @throws ClientException if the call fails
     */
    public static DecisionDetails dryRun(GrpcCaller client, Placement placement)
            throws InterruptedException {
        PlaceRequest request =
                PlaceRequest.newBuilder()
                        .setWorkload(workloadReference(placement))
                        .setDryRun(true)
                        .setAllVerdicts(true)
                        .build();
        return of(client.call(PlacementServiceGrpcClient.Place, request).getDecision());
    }

    /**
     * Fetches a committed decision with the scores that it was based on.
     *
     * @param revision a revision at which the decision was in effect; {@link Revision#ZERO} for the
     *     current decision
     * @return empty if the retained history no longer includes the decision
     * @throws ClientException if the call fails
     */
    public static Optional<DecisionDetails> fetchOriginal(
            GrpcCaller client, Placement placement, Revision revision) throws InterruptedException {
        ExplainResponse response =
                client.call(
                        PlacementServiceGrpcClient.Explain,
                        ExplainRequest.newBuilder()
                                .setWorkload(workloadReference(placement))
                                .setRevision(revision.value())
                                .build());
        return response.getExpired() ? Optional.empty() : Optional.of(of(response.getDecision()));
    }

    private static WorkloadReference workloadReference(Placement placement) {
        Placement.Target target = placement.spec().workload();
        return WorkloadReference.newBuilder()
                .setApiVersion(target.apiVersion())
                .setKind(target.kind())
                .setNamespace(placement.namespace().name())
                .setName(target.name())
                .build();
    }

    public static DecisionDetails of(PlacementDecision decision) {
        return new DecisionDetails(
                new Revision(decision.getBasedOn()),
                decision.getReason(),
                toClusterReplicas(decision.getClustersList()),
                decision.getVerdictsList().stream().map(DecisionDetails::toVerdict).toList());
    }

    public static List<ClusterReplicas> toClusterReplicas(List<ClusterShare> clusters) {
        return clusters.stream()
                .map(share ->
                        new ClusterReplicas(
                                new ClusterName(share.getCluster()), share.getReplicas()))
                .toList();
    }

    private static PlacementVerdict toVerdict(ClusterVerdict verdict) {
        return new PlacementVerdict(
                new ClusterName(verdict.getCluster()),
                verdict.getReplicas(),
                verdict.hasFits() ? Optional.of(verdict.getFits()) : Optional.empty(),
                verdict.getTotal(),
                verdict.getScoresList().stream()
                        .map(score ->
                                new PlacementVerdict.Score(
                                        score.getName(),
                                        score.getValue(),
                                        score.getWeight(),
                                        score.getDetail()))
                        .toList(),
                verdict.getRefusedBy(),
                verdict.getReason());
    }
}
