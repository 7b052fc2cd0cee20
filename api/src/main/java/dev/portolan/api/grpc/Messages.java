package dev.portolan.api.grpc;

import dev.portolan.api.grpc.v1.ClusterScore;
import dev.portolan.api.grpc.v1.ClusterShare;
import dev.portolan.api.grpc.v1.ClusterVerdict;
import dev.portolan.api.grpc.v1.PastDecision;
import dev.portolan.api.grpc.v1.PlacementDecision;
import dev.portolan.api.grpc.v1.ProposedMove;
import dev.portolan.api.grpc.v1.RebalanceResponse;
import dev.portolan.api.grpc.v1.SupposedChange;
import dev.portolan.api.grpc.v1.Supposition;
import dev.portolan.api.grpc.v1.WorkloadReference;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.Move;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.Value;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Conversions between the placement model and the protobuf messages of {@code PlacementService}.
 */
final class Messages {
    private Messages() {}

    /**
 * Converts a workload reference to the model.
 * @throws QueryException if the kind or name is missing
 */
    static WorkloadRef reference(WorkloadReference message) {
        if (message.getKind().isEmpty() || message.getName().isEmpty()) {
            throw new QueryException(
                    QueryException.Reason.INVALID,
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
 * @throws QueryException if the name is invalid
 */
    static ClusterName cluster(String name) {
        try {
            return new ClusterName(name);
        } catch (IllegalArgumentException e) {
            throw new QueryException(QueryException.Reason.INVALID, String.valueOf(e.getMessage()));
        }
    }

    static PlacementDecision decision(Placement placement) {
        PlacementDecision.Builder decision =
                PlacementDecision.newBuilder()
                        .setWorkload(reference(placement.workload()))
                        .setPolicy(placement.spec().policy())
                        .setReplicas(placement.spec().replicas())
                        .addAllClusters(shares(placement.spec().clusters()))
                        .setUnplaced(placement.status().unplaced())
                        .setReason(placement.status().reason())
                        .setBasedOn(placement.spec().basedOn().value())
                        .putAllRefusals(placement.status().refusals());
        placement.status().verdicts().forEach(verdict -> decision.addVerdicts(verdict(verdict)));
        return decision.build();
    }

    /**
 * Converts a plan.
 * @param verdicts the subset of the plan's verdicts to include
 */
    static PlacementDecision decision(Plan plan, List<Verdict> verdicts) {
        PlacementDecision.Builder decision =
                PlacementDecision.newBuilder()
                        .setWorkload(reference(plan.workload().ref()))
                        .setPolicy(plan.policy().display())
                        .setReplicas(plan.workload().replicas())
                        .addAllClusters(shares(plan.clusters()))
                        .setUnplaced(plan.unplaced())
                        .setReason(plan.reason())
                        .setBasedOn(plan.basedOn().value())
                        .putAllRefusals(plan.refusals());
        verdicts.forEach(verdict -> decision.addVerdicts(verdict(verdict)));
        return decision.build();
    }

    static RebalanceResponse proposal(Proposal proposal) {
        Value gain = proposal.before().minus(proposal.after());
        RebalanceResponse.Builder response =
                RebalanceResponse.newBuilder()
                        .setGain(gain.cost())
                        .setPlaced((int) Math.max(0, gain.unplaced()));
        for (int wave = 0; wave < proposal.waves().size(); wave++) {
            for (Move move : proposal.waves().get(wave)) {
                response.addMoves(
                        ProposedMove.newBuilder()
                                .setWave(wave + 1)
                                .setWorkload(reference(move.workload()))
                                .setFrom(move.from().map(ClusterName::value).orElse(""))
                                .setTo(move.to().value())
                                .setReplicas(move.replicas())
                                .setGain(move.gain().cost())
                                .setCost(move.cost()));
            }
        }
        return response.build();
    }

    /**
 * Converts a what-if hypothesis to the model.
 * @throws QueryException if a required field is missing
 */
    static WhatIf.Supposition supposition(
            Supposition message,
            Function<String, Document> parser,
            Function<String, WhatIf.Applied> applying) {
        return switch (message.getWhatCase()) {
            case LOST_CLUSTER -> new WhatIf.Lost(new ClusterName(message.getLostCluster()));
            case DRAINED_CLUSTER ->
                    new WhatIf.Drained(new ClusterName(message.getDrainedCluster()));
            case ADDED_CLUSTER -> new WhatIf.Joined(parser.apply(message.getAddedCluster()));
            case SCALED ->
                    new WhatIf.Scaled(
                            reference(message.getScaled().getWorkload()),
                            message.getScaled().getReplicas());
            case APPLIED_MANIFEST -> applying.apply(message.getAppliedManifest());
            case WHAT_NOT_SET ->
                    throw new QueryException(
                            QueryException.Reason.INVALID, "a supposition is empty; set one of its fields");
        };
    }

    /**
 * Converts the what-if result for one workload. If its placement would not change, only the workload reference is set.
 */
    static PlacementDecision decision(WorkloadRef workload, Optional<WhatIf.Change> change) {
        PlacementDecision.Builder decision =
                PlacementDecision.newBuilder().setWorkload(reference(workload));
        change.ifPresent(found ->
                decision.addAllClusters(shares(found.after()))
                        .setUnplaced(found.unplaced())
                        .setReason(found.reason()));
        return decision.build();
    }

    static SupposedChange change(WhatIf.Change change) {
        return SupposedChange.newBuilder()
                .setWorkload(reference(change.workload()))
                .addAllBefore(shares(change.before()))
                .addAllAfter(shares(change.after()))
                .setUnplaced(change.unplaced())
                .setReason(change.reason())
                .build();
    }

    private static WorkloadReference reference(WorkloadRef ref) {
        return WorkloadReference.newBuilder()
                .setApiVersion(ref.apiVersion())
                .setKind(ref.kind())
                .setNamespace(ref.namespace().name())
                .setName(ref.name())
                .build();
    }

    static PastDecision past(Placement.Decision decision) {
        return PastDecision.newBuilder()
                .setAtMillis(decision.at().toEpochMilli())
                .addAllClusters(shares(decision.clusters()))
                .setReason(decision.reason())
                .build();
    }

    private static List<ClusterShare> shares(List<ClusterReplicas> clusters) {
        return clusters.stream()
                .map(share ->
                        ClusterShare.newBuilder()
                                .setCluster(share.cluster().value())
                                .setReplicas(share.replicas())
                                .build())
                .toList();
    }

    private static ClusterVerdict verdict(Verdict verdict) {
        ClusterVerdict.Builder message =
                ClusterVerdict.newBuilder()
                        .setCluster(verdict.cluster().value())
                        .setReplicas(verdict.replicas())
                        .setFits(verdict.fits())
                        .setTotal(verdict.total())
                        .setRefusedBy(verdict.refusedBy())
                        .setReason(verdict.reason());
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
