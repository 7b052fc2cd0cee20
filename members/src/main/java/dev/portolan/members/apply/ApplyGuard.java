package dev.portolan.members.apply;

import dev.portolan.members.Marks;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.resource.Document;

import java.util.Optional;
import java.util.Set;

/**
 * Decides whether an apply may overwrite an existing object in a member cluster, based on its owner and revision. Pure.
 * @param adopting whether the MemberCluster allows adopting objects of other federations
 */
record ApplyGuard(ApplyPlan.Apply apply, boolean adopting) implements MemberConnection.Guard {
    private static final String TAKE_OVER = Adoption.ANNOTATION + "=true to take it over";

    @Override
    public Optional<String> refusal(Document existing) {
        if (Marks.sameFederation(existing, apply.body())) {
            return newerRevision(existing, apply.body());
        }
        String owner = existing.labels().get(Marks.FEDERATION);
        if (Adoption.isAllowedBy(existing) || (owner != null && adopting)) {
            return Optional.empty();
        }
        if (owner != null) {
            return Optional.of(
                    "exists and belongs to federation "
                            + owner
                            + "; annotate the MemberCluster with "
                            + TAKE_OVER);
        }
        if (!Marks.isShared(apply.key())) {
            return Optional.of(
                    "exists and is not managed by this federation; annotate " + TAKE_OVER);
        }
        Set<String> conflicts = Drift.conflicts(apply.body(), existing);
        return conflicts.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "has its own value at "
                                + String.join(", ", conflicts)
                                + "; annotate it in the member with "
                                + TAKE_OVER);
    }

    /**
 * Forces a shared object, such as a Namespace, only if it has the adoption annotation. The federation label alone does not transfer its ownership.
 */
    @Override
    public boolean mayForce(Document existing) {
        return !Marks.isShared(apply.key()) || Adoption.isAllowedBy(existing);
    }

    private static Optional<String> newerRevision(Document existing, Document body) {
        return Marks.revision(body)
                .flatMap(ours ->
                        Marks.revision(existing)
                                .filter(theirs -> theirs.isAfter(ours))
                                .map(theirs ->
                                        "the member has revision " + theirs + ", which is newer than " + ours));
    }

    /**
     * Keeps the replica count of an autoscaler. Omitting the field would reset it to 1 while
     * Portolan is its only manager. A count of 0 is replaced, because it turns the autoscaler off.
     * A share that grows above the count replaces it once, so that moved replicas start here.
     */
    @Override
    public Document retain(Document body, Document existing) {
        int replicas = existing.at("spec", "replicas").asInt();
        int share = body.at("spec", "replicas").asInt();
        boolean grows = share > replicas && share > Marks.share(existing).orElse(share);
        return apply.autoscaled() && replicas > 0 && !grows
                ? body.edit(root -> root.withObject("/spec").put("replicas", replicas))
                : body;
    }
}
