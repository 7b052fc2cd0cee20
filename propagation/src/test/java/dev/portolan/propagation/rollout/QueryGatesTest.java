package dev.portolan.propagation.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.metrics.MetricResult;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests a canary with a minute of soak time, whose gate has a query. */
class QueryGatesTest {
    @AutoClose private final StagedFederation federation = new StagedFederation();
    private final List<String> queries = new ArrayList<>();
    private CompletableFuture<MetricResult> answer = new CompletableFuture<>();

    @BeforeEach
    void startCanary() {
        federation.metrics =
                (query, namespace, member) -> {
                    queries.add(query.expression() + " " + namespace + " " + member.orElseThrow());
                    return answer;
                };
        federation.policy("60s", "");
        federation.edit(
                ResourceType.PLACEMENT_POLICIES,
                "all",
                root ->
                        root.withArray("/spec/rollout/gates")
                                .addObject()
                                .put("name", "errors")
                                .put("query", "errors{app='$workload'}")
                                .put("expression", "value < 1"));
        federation.deployment("web", "app:1");
        federation.place("web", 2, StagedFederation.SETTINGS);
        federation.settle();
        assertThat(queries).isEmpty();
        federation.deployment("web", "app:2");
        federation.settle();
    }

    @Test
    void aNewLeaderPassesTheWaveOnlyWithAResultOfItsOwn() {
        measure(0.5);
        assertThat(after(10)).contains("soaks");
        answer = new CompletableFuture<>();
        federation.changeLeader();
        assertThat(after(100)).contains("soaks");

        measure(0.5);
        assertThat(after(10)).contains("wave production");
        assertThat(queries).containsOnly("errors{app='web'} shop a");
        queries.clear();
        after(10);
        assertThat(queries).isEmpty();
    }

    @Test
    void oneBadSeriesFailsTheWaveAtTheDeadline() {
        measure(0.5, 2);
        assertThat(after(10)).contains("waits for a: gate errors is not true for the value 2.00");
        after(600);
        federation.settle();
        assertThat(federation.images("web")).containsOnly("app:1");
    }

    @Test
    void withoutAResultTheWaveNeitherPassesNorFails() {
        answer = CompletableFuture.completedFuture(new MetricResult.Unavailable("down"));
        after(10);
        assertThat(after(86_400)).contains("waits for a: gate errors has no result: down");
        assertThat(federation.images("web")).containsExactly("app:2", "app:1");
    }

    @Test
    void neitherAGoodValueNorAGapExtendsTheDeadline() {
        measure(2);
        after(10);
        measure(0.5, Double.NaN);
        assertThat(after(600)).contains("is NaN");
        measure(0.5);
        assertThat(after(10)).contains("soaks");
        measure(2);
        assertThat(after(10)).contains("has failed");
    }

    @Test
    void aBadValueAfterScalingRestartsTheSoakTime() {
        measure(0.5);
        after(10);
        measure(2);
        federation.move("web", 3, 3);
        federation.settle();
        after(100);
        measure(0.5);
        assertThat(after(10)).contains("soaks");
    }

    private void measure(double... values) {
        answer =
                CompletableFuture.completedFuture(
                        new MetricResult.Samples(
                                Arrays.stream(values)
                                        .mapToObj(value -> new MetricResult.Sample("a", "", value))
                                        .toList()));
    }

    private String after(int seconds) {
        federation.passAfter(seconds);
        return federation.status("web").message();
    }
}
