package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;

import dev.portolan.model.resource.Document;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Follows one object and its pods on both sides of {@link TwinClusters}, and compares them. */
final class TwinObserver implements AutoCloseable {
    private final TwinClusters twins;
    private final String kind;
    private final String name;
    private final LabWatch direct;
    private final LabWatch template;
    private final LabWatch copy;
    private final LabWatch directPods;
    private final LabWatch memberPods;

    TwinObserver(TwinClusters twins, String kind, String name) throws IOException {
        this.twins = twins;
        this.kind = kind;
        this.name = name;
        direct = new LabWatch(twins.direct(), kind);
        template = new LabWatch(twins.namespace().control(), kind);
        copy = new LabWatch(twins.member(), kind);
        directPods = new LabWatch(twins.direct(), "pods");
        memberPods = new LabWatch(twins.member(), "pods");
    }

    boolean exists() {
        return direct.get(name).has("kind");
    }

    /**
     * Performs an act, and waits until both sides have settled on the same object and status. The
     * member must never have had fewer ready pods, and must not have replaced more of them.
     */
    void compareAfter(Runnable act) {
        Set<String> directBefore = directPods.readyUids();
        Set<String> memberBefore = memberPods.readyUids();
        act.run();
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .during(Duration.ofMillis(500))
                .untilAsserted(this::assertSettled);
        assertThat(memberPods.takeFewestReady())
                .as("the lowest number of ready pods")
                .isGreaterThanOrEqualTo(directPods.takeFewestReady());
        assertThat(Sets.intersection(memberBefore, memberPods.readyUids()))
                .as("the pods that still run")
                .hasSizeGreaterThanOrEqualTo(
                        Sets.intersection(directBefore, directPods.readyUids()).size());
    }

    /** Compares by fresh reads, in case the watches lag behind the last act. */
    void compareAtTheEnd() {
        twins.awaitSame(kind + "/" + name);
    }

    private void assertSettled() {
        Document expected = direct.get(name);
        assertThat(IntendedDifferences.content(copy.get(name)))
                .as("the copy")
                .isEqualTo(IntendedDifferences.content(expected));
        assertThat(directPods.readyUids())
                .as("the ready pods of the single cluster")
                .hasSize(directPods.size());
        assertThat(memberPods.readyUids())
                .as("the ready pods of the member")
                .hasSize(memberPods.size())
                .hasSize(directPods.size());
        if (expected.has("spec", "template")) {
            assertRolledOut(expected);
            assertRolledOut(template.get(name));
        }
        assertThat(IntendedDifferences.status(template.get(name)))
                .as("the status")
                .isEqualTo(IntendedDifferences.status(expected));
    }

    private void assertRolledOut(Document workload) {
        JsonNode status = workload.at("status");
        int wanted = workload.at("spec", "replicas").asInt(1);
        assertThat(directPods.size()).as("the pods of the single cluster").isEqualTo(wanted);
        assertThat(status.path("observedGeneration").asText())
                .as("the observed generation")
                .isEqualTo(workload.text("metadata", "generation"));
        assertThat(status.path("readyReplicas").asInt() + status.path("numberReady").asInt())
                .as("ready in %s", status)
                .isEqualTo(wanted);
        if (workload.has("spec", "strategy")
                || workload.text("spec", "updateStrategy", "type").equals("RollingUpdate")) {
            assertThat(
                            status.path("updatedReplicas").asInt()
                                    + status.path("updatedNumberScheduled").asInt())
                    .as("updated in %s", status)
                    .isEqualTo(wanted);
        }
    }

    @Override
    public void close() {
        List.of(direct, template, copy, directPods, memberPods).forEach(LabWatch::close);
    }
}
