package dev.portolan.benchmarks.placement;

import com.google.ortools.Loader;
import com.google.ortools.linearsolver.MPConstraint;
import com.google.ortools.linearsolver.MPSolver;
import com.google.ortools.linearsolver.MPSolverParameters;
import com.google.ortools.linearsolver.MPVariable;

import dev.portolan.model.rebalance.Value;
import dev.portolan.scheduler.rebalance.Demand;
import dev.portolan.scheduler.rebalance.Objective;
import dev.portolan.scheduler.rebalance.Supply;

import java.time.Duration;
import java.util.Optional;

/**
 * A mixed-integer program for the cheapest feasible placement of a {@link SeededFederation}.
 * 
 * <p>An even division yields shares of two sizes. Binary variables say whether a cluster gets a workload's larger share, its smaller share, or none. The quadratic utilization cost is approximated from below by tangents, so the lower bound also holds for the true cost.
 */
final class Solver {
    private static final int TANGENTS = 60;
    private static final double RELATIVE_GAP = 1e-4;

    private final Objective objective;
    private final SeededFederation federation;
    private final MPSolver solver;
    private final MPVariable[][] larger;
    private final MPVariable[][] smaller;

    /**
 * The solver's result.
 * @param value the true objective value of the best solution
 * @param bound a proven lower bound on the cost
 */
    record Solution(Value value, double bound) {}

    private Solver(SeededFederation federation, Objective objective) {
        Loader.loadNativeLibraries();
        this.federation = federation;
        this.objective = objective;
        this.solver = MPSolver.createSolver("SCIP");
        this.larger = new MPVariable[objective.demands().size()][objective.supply().size()];
        this.smaller = new MPVariable[larger.length][objective.supply().size()];
    }

    /**
 * Solves the problem. Returns empty if it is infeasible or no solution was found in time.
 */
    static Optional<Solution> solve(
            SeededFederation federation, Objective objective, Duration limit) {
        Solver solver = new Solver(federation, objective);
        try {
            return solver.solve(limit);
        } finally {
            solver.solver.delete();
        }
    }

    private Optional<Solution> solve(Duration limit) {
        for (int w = 0; w < larger.length; w++) {
            divide(w);
        }
        for (int c = 0; c < objective.supply().size(); c++) {
            fill(c);
        }
        solver.objective().setMinimization();
        solver.setTimeLimit(limit.toMillis());
        MPSolverParameters parameters = new MPSolverParameters();
        parameters.setDoubleParam(MPSolverParameters.DoubleParam.RELATIVE_MIP_GAP, RELATIVE_GAP);
        MPSolver.ResultStatus status = solver.solve(parameters);
        if (status != MPSolver.ResultStatus.OPTIMAL && status != MPSolver.ResultStatus.FEASIBLE) {
            return Optional.empty();
        }
        int[][] shares = new int[larger.length][objective.supply().size()];
        for (int w = 0; w < shares.length; w++) {
            for (int c = 0; c < shares[w].length; c++) {
                shares[w][c] =
                        (int)
                                Math.round(
                                        larger[w][c].solutionValue() * larger(w)
                                                + smaller[w][c].solutionValue() * smaller(w));
            }
        }
        return Optional.of(new Solution(objective.value(shares), solver.objective().bestBound()));
    }

    private int smaller(int workload) {
        return objective.demands().get(workload).replicas()
                / federation.places().get(workload).count();
    }

    private int larger(int workload) {
        return smaller(workload) + 1;
    }

    /**
 * Requires the right number of larger and smaller shares, with at most one per cluster or, if the policy says so, per region.
 */
    private void divide(int workload) {
        Demand demand = objective.demands().get(workload);
        SeededFederation.Places places = federation.places().get(workload);
        int odd = demand.replicas() % places.count();
        MPConstraint odds = solver.makeConstraint(odd, odd);
        MPConstraint others = solver.makeConstraint(places.count() - odd, places.count() - odd);
        for (int c = 0; c < larger[workload].length; c++) {
            larger[workload][c] = share(workload, c, larger(workload));
            smaller[workload][c] = share(workload, c, smaller(workload));
            odds.setCoefficient(larger[workload][c], 1);
            others.setCoefficient(smaller[workload][c], 1);
        }
        for (int c = 0; c < larger[workload].length; c++) {
            MPConstraint one = solver.makeConstraint(0, 1);
            for (int other = c; other < larger[workload].length; other++) {
                if (other == c || (places.inRegions() && region(other).equals(region(c)))) {
                    one.setCoefficient(larger[workload][other], 1);
                    one.setCoefficient(smaller[workload][other], 1);
                }
            }
        }
    }

    private String region(int cluster) {
        return federation.view().members().get(cluster).spec().region();
    }

    private MPVariable share(int workload, int cluster, int replicas) {
        Demand demand = objective.demands().get(workload);
        int most = demand.most(cluster) >= replicas ? 1 : 0;
        MPVariable chosen = solver.makeIntVar(0, most, "");
        solver.objective().setCoefficient(chosen, replicas * demand.cost(cluster));
        return chosen;
    }

    private void fill(int cluster) {
        Supply supply = objective.supply();
        double[] offered = supply.offered(cluster);
        double[] allocatable = supply.allocatable(cluster);
        MPVariable fullness = solver.makeNumVar(0, 1, "");
        for (int r = 0; r < offered.length; r++) {
            MPConstraint room = solver.makeConstraint(-MPSolver.infinity(), 1);
            MPConstraint full = solver.makeConstraint(-MPSolver.infinity(), 0);
            full.setCoefficient(fullness, r < 2 ? -1 : 0);
            for (int w = 0; w < larger.length; w++) {
                double taken = supply.taken(objective.demands().get(w))[r];
                room.setCoefficient(larger[w][cluster], larger(w) * taken / offered[r]);
                room.setCoefficient(smaller[w][cluster], smaller(w) * taken / offered[r]);
                if (r < 2) {
                    full.setCoefficient(larger[w][cluster], larger(w) * taken / allocatable[r]);
                    full.setCoefficient(smaller[w][cluster], smaller(w) * taken / allocatable[r]);
                }
            }
        }
        MPVariable crowding = solver.makeNumVar(0, MPSolver.infinity(), "");
        solver.objective().setCoefficient(crowding, 1);
        for (int i = 1; i <= TANGENTS; i++) {
            double at = (double) i / TANGENTS;
            double slope = supply.slope(cluster);
            MPConstraint tangent = solver.makeConstraint(-slope * at * at / 2, MPSolver.infinity());
            tangent.setCoefficient(crowding, 1);
            tangent.setCoefficient(fullness, -slope * at);
        }
    }
}
