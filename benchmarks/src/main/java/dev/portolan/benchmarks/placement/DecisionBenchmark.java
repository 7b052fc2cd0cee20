package dev.portolan.benchmarks.placement;

import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.scheduler.Scheduler;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A single-threaded JMH benchmark of one scheduling decision with spread, latency and storage
 * rules. Each cluster has ten node shapes (groups of nodes with equal capacity), and the calls
 * cycle through 1,000 workloads.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class DecisionBenchmark {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    @Param({"100", "1000", "10000"})
    public int clusters;

    private final Scheduler scheduler = Scheduler.standard();
    private FleetView fleet;
    private List<PlacementRequest> requests;
    private int next;

    @Setup
    public void setUp() {
        GeneratedFleet generated = new GeneratedFleet(clusters);
        fleet = generated.view();
        requests = generated.requests(1_000, 60);
    }

    @Benchmark
    public Plan decide() {
        next = (next + 1) % requests.size();
        return scheduler.decide(fleet, requests.get(next), NOW);
    }
}
