package dev.portolan.autoscaling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.metrics.MetricResult;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Tests the loop in virtual time. Each Deployment has one pod, in the member of the same name. */
final class AutoscalingLoopTest implements ScaleClient {
    private static final Duration PERIOD = Duration.ofSeconds(15);
    private static final Namespace SHOP = Namespace.of("shop");
    private static final Term TERM = new Term(1);
    private static final WorkloadUsage.Pod BUSY =
            AutoscalerFixture.workload(1, "1: 100").members().getFirst().pods().getFirst();
    private static final MemberUsage USAGE =
            new MemberUsage(List.of(), BUSY.sample().stream().toList(), List.of());
    private static final String AT_LEAST_NINE =
            "'rules': [{'name': 'always', 'schedule': '@hourly', 'duration': '2h', 'minReplicas':"
                    + " 9}]";

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final Map<String, Integer> scaled = new HashMap<>();
    private final List<String> events = new ArrayList<>();
    private final List<Long> readAtSeconds = new ArrayList<>();
    private final CompletableFuture<MemberUsage> slowRead = new CompletableFuture<>();
    private final CompletableFuture<MetricResult> slowQuery = new CompletableFuture<>();
    private final VirtualTimeDriver driver = start();

    private record OnePod(String workload) implements MemberWorkloads {
        @Override
        public boolean hasCopy(ResourceKey template) {
            return template.name().equals(workload);
        }

        @Override
        public MemberWorkloads.Copy copyOf(ResourceKey template) {
            return new MemberWorkloads.Copy(1, Optional.empty(), Optional.empty());
        }

        @Override
        public CompletableFuture<List<ObservedPod>> readPods(ResourceKey template) {
            return CompletableFuture.completedFuture(List.of(BUSY.state()));
        }
    }

    @Test
    void aSlowMemberDelaysOnlyTheAutoscalersOfItsWorkloads() {
        autoscale("a", "slow");
        autoscale("b", "fast");

        driver.advance(PERIOD);
        assertThat(scaled).isEqualTo(Map.of("fast", 2));

        slowRead.complete(USAGE);
        driver.advance(Duration.ZERO);
        assertThat(scaled).containsEntry("slow", 2);
    }

    @Test
    void aSilentMemberShowsInTheStatusAndItsLateAnswerStartsNoRun() {
        ResourceKey autoscaler = autoscale("a", "slow");

        driver.advance(PERIOD.plusSeconds(10));
        slowRead.complete(USAGE);
        driver.advance(Duration.ZERO);

        assertThat(status(autoscaler)).contains("member slow did not send its metrics in time");
        assertThat(scaled).isEmpty();
    }

    @Test
    void autoscalersFallIntoStepAndADeletedOneStops() {
        ResourceKey first = autoscale("a", "fast");
        driver.advance(Duration.ofSeconds(4));
        slowRead.complete(USAGE);
        autoscale("b", "slow");
        driver.advance(PERIOD.multipliedBy(2));
        store.write(new Write.Delete(first, Optional.empty()));
        driver.advance(PERIOD);

        assertThat(readAtSeconds).containsExactly(15L, 19L, 30L, 30L, 45L);
    }

    @Test
    void anAutoscalerWithoutResourceMetricsWaitsOnlyForItsQuery() {
        create(
                new ResourceKey(ResourceType.AUTOSCALERS, SHOP, "a"),
                new ScaleTarget("apps/v1", "Deployment", "slow"),
                "'maxReplicas': 5, 'metrics': ["
                        + AutoscalerFixture.jobsMetric(
                                "External", AutoscalerMetric.TargetType.AverageValue, 10)
                        + "]");
        driver.advance(PERIOD);
        slowQuery.complete(new MetricResult.Samples(List.of(new MetricResult.Sample("", "", 30))));
        driver.advance(Duration.ZERO);

        assertThat(scaled).containsEntry("slow", 3);
        assertThat(readAtSeconds).isEmpty();
    }

    @Test
    void anAutoscalerActsOnlyOnceItsRivalIsGone() {
        ResourceKey first = autoscale("a", "fast");
        ResourceKey second = autoscale("b", "fast");
        driver.advance(PERIOD);
        assertThat(status(first)).contains("AmbiguousSelector", "shop/b");
        assertThat(scaled).isEmpty();

        store.write(new Write.Delete(second, Optional.empty()));
        driver.advance(PERIOD);
        assertThat(scaled).containsEntry("fast", 2);
    }

    @Test
    void onlyASingleScheduleRaisesTheBounds() {
        autoscale("a", "fast");
        schedule("first", AT_LEAST_NINE);
        ResourceKey second = schedule("second", AT_LEAST_NINE);
        driver.advance(PERIOD);
        assertThat(status(second)).contains("AmbiguousTarget");
        assertThat(scaled).containsEntry("fast", 2);

        store.write(new Write.Delete(second, Optional.empty()));
        driver.advance(PERIOD);
        assertThat(scaled).containsEntry("fast", 9);
    }

    @Test
    void anUnreadableScheduleIsSetAsideAlone() {
        autoscale("a", "fast");
        schedule("broken", AT_LEAST_NINE.replace("@hourly", "never"));

        driver.advance(PERIOD);

        assertThat(events).containsExactlyInAnyOrder("a SuccessfulRescale", "broken SetAside");
    }

    private VirtualTimeDriver start() {
        EventSink sink = (object, _, reason, _) -> events.add(object.key().name() + " " + reason);
        Map<ClusterName, MemberWorkloads> members =
                Map.of(
                        new ClusterName("fast"),
                        new OnePod("fast"),
                        new ClusterName("slow"),
                        new OnePod("slow"));
        var ports =
                new AutoscalingLoop.Ports(
                        store,
                        Leadership.always(TERM),
                        sink,
                        this,
                        () -> members,
                        this::read,
                        (_, _, _) -> slowQuery,
                        () -> AutoscalerFixture.NOW.plus(driver.elapsed()));
        return new VirtualTimeDriver(store, TERM, sink, List.of(AutoscalingLoop.of(ports, PERIOD)));
    }

    private CompletableFuture<MemberUsage> read(ClusterName member) {
        readAtSeconds.add(driver.elapsed().toSeconds());
        return member.value().equals("slow") ? slowRead : CompletableFuture.completedFuture(USAGE);
    }

    private ResourceKey autoscale(String name, String deployment) {
        return create(
                new ResourceKey(ResourceType.AUTOSCALERS, SHOP, name),
                new ScaleTarget("apps/v1", "Deployment", deployment),
                "'maxReplicas': 5, 'metrics': [" + AutoscalerFixture.CPU_50 + "]");
    }

    private ResourceKey schedule(String name, String rules) {
        return create(
                new ResourceKey(ResourceType.SCALING_SCHEDULES, SHOP, name),
                ScaleTarget.autoscaler("a"),
                rules);
    }

    private ResourceKey create(ResourceKey key, ScaleTarget target, String fields) {
        String json = "{'spec': {'scaleTargetRef': %s, %s}}".formatted(Json.tree(target), fields);
        store.write(Write.create(key, Document.parse(json.replace('\'', '"'))));
        return key;
    }

    private String status(ResourceKey key) {
        return store.get(key, ReadConsistency.LOCAL)
                .orElseThrow()
                .content()
                .at("status")
                .toString();
    }

    @Override
    public ScaleClient.Scale get(Namespace namespace, ScaleTarget target) {
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, namespace, target.name());
        return new ScaleClient.Scale(
                new StoredObject(key, new Revision(1), new Revision(1), Json.document(target)),
                scaled.getOrDefault(target.name(), 1));
    }

    @Override
    public void update(ScaleClient.Scale current, int replicas) {
        scaled.put(current.object().key().name(), replicas);
    }
}
