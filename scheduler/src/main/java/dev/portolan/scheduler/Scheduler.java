package dev.portolan.scheduler;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.scheduler.divide.Allotment;
import dev.portolan.scheduler.explain.Explainer;
import dev.portolan.scheduler.explain.Standings;
import dev.portolan.scheduler.fleet.Fleet;
import dev.portolan.scheduler.fleet.Scene;

import java.time.Instant;
import java.util.List;

/**
 * The entry point of the placement algorithm: filters and scores the member clusters, then assigns a workload's replicas to them.
 * 
 * <p>Deterministic and thread-safe. The only state is a cached index of the last member list. A decision takes time proportional to clusters times node shapes.
 */
public final class Scheduler implements PlacementDecider {
    private final Profile profile;
    private volatile Fleet last = new Fleet(List.of());

    public Scheduler(Profile profile) {
        this.profile = profile;
    }

    /**
 * Returns a scheduler with the built-in profile.
 */
    public static Scheduler standard() {
        return new Scheduler(Profile.standard());
    }

    @Override
    public Plan decide(FleetView view, PlacementRequest request, Instant now) {
        Scene scene = new Scene(fleet(view.members()), view, request, now);
        Standings standings = Standings.of(scene, profile.filters(), profile.scores());
        Allotment allotment = new Allotting(profile, standings).allot();
        return new Explainer(standings, allotment).plan(Rules.broken(standings, allotment));
    }

    private Fleet fleet(List<MemberCluster> members) {
        Fleet known = last;
        if (!known.isOf(members)) {
            known = new Fleet(members);
            last = known;
        }
        return known;
    }
}
