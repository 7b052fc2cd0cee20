package dev.portolan.api.grpc;

import com.google.protobuf.util.Timestamps;

import dev.portolan.grpc.placement.v1.ClusterScore;
import dev.portolan.grpc.placement.v1.ClusterShare;
import dev.portolan.grpc.placement.v1.ClusterVerdict;
import dev.portolan.grpc.placement.v1.ExplainResponse;
import dev.portolan.grpc.placement.v1.Hypothesis;
import dev.portolan.grpc.placement.v1.PastDecision;
import dev.portolan.grpc.placement.v1.PlacementChange;
import dev.portolan.grpc.placement.v1.PlacementDecision;
import dev.portolan.grpc.placement.v1.ProposedMove;
import dev.portolan.grpc.placement.v1.RebalanceResponse;
import dev.portolan.grpc.placement.v1.WorkloadReference;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.rebalance.ReplicaMove;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Conversions between the placement model and the protobuf messages of {@code PlacementService}. A
 * plan is an uncommitted scheduling decision and a placement is a committed one; both become the
 * same message. A share is one cluster's replica count, and a verdict holds one cluster's scores or
 * the filter that rejected it.
 */
final class PlacementProtos {
    private PlacementProtos() {}

    /**
     * Converts a workload reference to the model.
     *
     * @throws RpcException if the kind or name is missing
     */
    static WorkloadRef convertReference(WorkloadReference message) {
        if (message.getKind().isEmpty() || message.getName().isEmpty()) {
            throw RpcException.invalid(
                    "a workload reference needs a kind and a name, such as Deployment frontend");
        }
        return new WorkloadRef(
                message.getApiVersion(),
                message.getKind(),
                Namespace.of(message.getNamespace()),
                message.getName());
    }

    /**
     * Parses a cluster name.
     *
     * @throws RpcException if the name is invalid
     */
    static ClusterName clusterName(String name) {
        return RpcException.validated(() -> new ClusterName(name));
    }

    static ExplainResponse toExplainResponse(PlacementOperations.Explanation explanation) {
        Placement placement = explanation.placement();
        return ExplainResponse.newBuilder()
                .setDecision(toDecision(placement))
                .setExpired(explanation.expired())
                .addAllHistory(
                        placement.status().history().stream()
                                .map(PlacementProtos::toPastDecision)
                                .toList())
                .build();
    }

    static PlacementDecision toDecision(Placement placement) {
        PlacementDecision.Builder decision =
                PlacementDecision.newBuilder()
                        .setWorkload(convertReference(placement.workload()))
                        .setPolicy(placement.spec().policy())
                        .setReplicas(placement.spec().replicas())
                        .addAllClusters(toShares(placement.spec().clusters()))
                        .setUnplaced(placement.status().unplaced())
                        .setReason(placement.status().reason())
                        .setBasedOn(placement.spec().basedOn().value())
                        .putAllRefusals(placement.status().refusals());
        placement.status().verdicts().forEach(verdict -> decision.addVerdicts(toVerdict(verdict)));
        return decision.build();
    }

    /**
     * Converts a plan.
     *
     * @param verdicts the subset of the plan's verdicts to include
     */
    static PlacementDecision toDecision(Plan plan, List<PlacementVerdict> verdicts) {
        PlacementDecision.Builder decision =
                PlacementDecision.newBuilder()
                        .setWorkload(convertReference(plan.workload().ref()))
                        .setPolicy(plan.policy().display())
                        .setReplicas(plan.workload().replicas())
                        .addAllClusters(toShares(plan.clusters()))
                        .setUnplaced(plan.unplaced())
                        .setReason(plan.reason())
                        .setBasedOn(plan.basedOn().value())
                        .putAllRefusals(plan.refusals());
        verdicts.forEach(verdict -> decision.addVerdicts(toVerdict(verdict)));
        return decision.build();
    }

    /**
     * Converts a proposal, whose moves run in batches called waves. Gains and costs are in score
     * points.
     */
    static RebalanceResponse toRebalanceResponse(RebalanceProposal proposal) {
        ObjectiveValue gain = proposal.before().minus(proposal.after());
        RebalanceResponse.Builder response =
                RebalanceResponse.newBuilder()
                        .setGain(gain.cost())
                        .setPlacedReplicas((int) Math.max(0, gain.unplaced()));
        for (int wave = 0; wave < proposal.waves().size(); wave++) {
            for (ReplicaMove move : proposal.waves().get(wave)) {
                response.addMoves(
                        ProposedMove.newBuilder()
                                .setWave(wave + 1)
                                .setWorkload(convertReference(move.workload()))
                                .setSourceCluster(move.from().map(ClusterName::value).orElse(""))
                                .setTargetCluster(move.to().value())
                                .setReplicas(move.replicas())
                                .setGain(move.gain().cost())
                                .setCost(move.cost()));
            }
        }
        return response.build();
    }

    /**
     * Converts a what-if hypothesis to the model.
     *
     * @throws RpcException if a required field is missing
     */
    static WhatIf.Hypothesis toHypothesis(
            Hypothesis message,
            Function<String, Document> parser,
            Function<String, WhatIf.ObjectApplied> dryRunApply) {
        return switch (message.getChangeCase()) {
            case LOST_CLUSTER -> new WhatIf.ClusterLost(new ClusterName(message.getLostCluster()));
            case DRAINED_CLUSTER ->
                    new WhatIf.ClusterDrained(new ClusterName(message.getDrainedCluster()));
            case ADDED_CLUSTER -> new WhatIf.ClusterJoined(parser.apply(message.getAddedCluster()));
            case SCALED ->
                    new WhatIf.WorkloadScaled(
                            convertReference(message.getScaled().getWorkload()),
                            message.getScaled().getReplicas());
            case APPLIED_MANIFEST -> dryRunApply.apply(message.getAppliedManifest());
            case CHANGE_NOT_SET ->
                    throw RpcException.invalid("a hypothesis is empty; set one of its fields");
        };
    }

    /**
     * Converts the what-if result for one workload. If its placement would not change, only the
     * workload reference is set.
     */
    static PlacementDecision toDecision(WorkloadRef workload, Optional<WhatIf.Change> change) {
        PlacementDecision.Builder decision =
                PlacementDecision.newBuilder().setWorkload(convertReference(workload));
        change.ifPresent(found ->
                decision.addAllClusters(toShares(found.after()))
                        .setUnplaced(found.unplaced())
                        .setReason(found.reason()));
        return decision.build();
    }

    static PlacementChange toChange(WhatIf.Change change) {
        return PlacementChange.newBuilder()
                .setWorkload(convertReference(change.workload()))
                .addAllBefore(toShares(change.before()))
                .addAllAfter(toShares(change.after()))
                .setUnplaced(change.unplaced())
                .setReason(change.reason())
                .build();
    }

    private static WorkloadReference convertReference(WorkloadRef ref) {
        return WorkloadReference.newBuilder()
                .setApiVersion(ref.apiVersion())
                .setKind(ref.kind())
                .setNamespace(ref.namespace().name())
                .setName(ref.name())
                .build();
    }

    static PastDecision toPastDecision(Placement.Decision decision) {
        return PastDecision.newBuilder()
                .setDecisionTime(Timestamps.fromMillis(decision.at().toEpochMilli()))
                .addAllClusters(toShares(decision.clusters()))
                .setReason(decision.reason())
                .build();
    }

    private static List<ClusterShare> toShares(List<ClusterReplicas> clusters) {
        return clusters.stream()
                .map(share ->
                        ClusterShare.newBuilder()
                                .setCluster(share.cluster().value())
                                .setReplicas(share.replicas())
                                .build())
                .toList();
    }

    private static ClusterVerdict toVerdict(PlacementVerdict verdict) {
        ClusterVerdict.Builder message =
                ClusterVerdict.newBuilder()
                        .setCluster(verdict.cluster().value())
                        .setReplicas(verdict.replicas())
                        .setTotal(verdict.total())
                        .setRefusedBy(verdict.refusedBy())
                        .setReason(verdict.reason());
        verdict.fits().ifPresent(message::setFits);
        verdict.scores()
                .forEach(score ->
                        message.addScores(
                                ClusterScore.newBuilder()
                                        .setName(score.name())
                                        .setValue(score.value())
                                        .setWeight(score.weight())
                                        .setDetail(score.detail())));
        return message.build();
    }
}
