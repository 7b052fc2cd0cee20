package dev.portolan.scheduler;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.SchedulerFixture.decide;
import static dev.portolan.scheduler.SchedulerFixture.shares;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.quantity.ResourceVector;

import org.junit.jupiter.api.Test;

import java.util.Map;

/** Tests a resource of which no node has any free. */
final class ExtendedResourcesTest {
    @Test
    void preemptionFreesAResourceThatIsAllInUse() {
        var gpus = ResourceVector.parse(Map.of("example.com/gpu", "2"));
        ResourceVector free = MemberClusterFixture.nodeCapacity(8, 32);
        var member = aCluster("fra").andNodes(1, free.plus(gpus), free);
        PlacementRequest base = WorkloadFixture.aDeployment("high").requestWith(aPolicy("p"));
        PlacementRequest request =
                base.withWorkload(
                        base.workload()
                                .withReplicas(1)
                                .withRequest(base.workload().request().plus(gpus)));
        PlacementRequest preempting =
                request.withFreedByPreemption(
                        Map.of(new ClusterName("fra"), request.workload().request()));

        assertThat(shares(decide(aFleet(member), request))).isEmpty();
        assertThat(shares(decide(aFleet(member), preempting))).containsEntry("fra", 1);
    }
}
