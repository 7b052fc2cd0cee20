package dev.portolan.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.report.DecisionDetails;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

class DrainWaiterTest implements DrainWaiter.Source {
    private static final Placement WEB =
            Placement.read(
                    Document.parse(
                            """
                            {"spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                             "request": {"pods": "1"}, "clusters": [{"cluster": "fra", "replicas": 1}]}}
                            """));

    private List<Placement> placements = Collections.nCopies(100, WEB);
    private int expensiveRequests;
    private DecisionDetails decision = new DecisionDetails(Revision.ZERO, "", List.of(), List.of());

    @Test
    void aMinuteOfWaitingCostsLittleAndItsEndIsSeenAtOnce() throws InterruptedException {
        var waiter = new DrainWaiter("fra", 600);
        var out = new PrintWriter(new StringWriter());
        for (int poll = 0; poll < 120; poll++) {
            assertThat(waiter.poll(this, out)).isEmpty();
        }
        assertThat(expensiveRequests).isLessThan(20);

        placements = List.of();
        assertThat(waiter.poll(this, out)).contains("fra is empty");
    }

    @Test
    void namesATolerationAsTheReasonToStay() throws InterruptedException {
        var score = new PlacementVerdict.Score("stability", 100, 1, "");
        var verdict =
                new PlacementVerdict(
                        WEB.members().getFirst(), 1, Optional.of(1), 100, List.of(score), "", "");
        decision = new DecisionDetails(Revision.ZERO, "", WEB.spec().clusters(), List.of(verdict));
        var waiter = new DrainWaiter("fra", 600);
        var out = new PrintWriter(new StringWriter());

        assertThat(waiter.poll(this, out)).isEmpty();
        assertThat(waiter.poll(this, out).orElseThrow())
                .contains("tolerates the taint portolan.dev/drained");
    }

    @Override
    public List<Placement> list() {
        expensiveRequests++;
        return placements;
    }

    @Override
    public Optional<Placement> refresh(Placement placement) {
        return placements.stream().findFirst();
    }

    @Override
    public DecisionDetails dryRun(Placement placement) {
        expensiveRequests++;
        return decision;
    }
}
