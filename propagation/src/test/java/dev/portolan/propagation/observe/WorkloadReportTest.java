package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Optional;

class WorkloadReportTest {
    @Test
    void pendingPodsOfAJobAreNotReady() {
        assertThat(readyPods("{'status': {'active': 4, 'ready': 0}}")).isZero();
        assertThat(readyPods("{'status': {'active': 3, 'ready': 2, 'succeeded': 1}}")).isEqualTo(3);
    }

    private static int readyPods(String job) {
        ResourceKey key = ResourceKey.of(ResourceType.JOBS, "sum");
        return WorkloadReport.of(key, json(job), ResourceVector.ZERO, 0, Optional.empty()).ready();
    }
}
