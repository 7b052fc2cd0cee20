package dev.portolan.discovery.names;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

final class GlobalNamesBuilderTest {
    private static final List<String> NAMES =
            List.of(
                    "org",
                    "a.org",
                    "b.org",
                    "x.a.org",
                    "y.x.a.org",
                    "_x.org",
                    "y._x.a.org",
                    "*.a.org");
    private static final List<String> NAMESPACES = List.of("a", "b", "c");

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void anyHistoryGivesTheNamesOfAFreshBuild(long seed) {
        var random = new Random(seed);
        var builder = new GlobalNamesBuilder();
        Map<ResourceKey, StoredObject> objects = new HashMap<>();
        GlobalNames before = builder.build();
        for (int step = 0; step < 500; step++) {
            do {
                StoredObject object = randomObject(random);
                if (random.nextInt(3) == 0) {
                    objects.remove(object.key());
                    builder.remove(object.key());
                } else {
                    objects.put(object.key(), object);
                    builder.put(object);
                }
            } while (random.nextBoolean());
            var fresh = new GlobalNamesBuilder();
            objects.values().forEach(fresh::put);
            GlobalNames expected = fresh.build();
            GlobalNames actual = builder.build();
            Set<ResourceKey> announced = new HashSet<>();
            actual.forEachChangedRefusal(before, announced::add);

            for (String name : NAMES) {
                assertThat(actual.exists(name)).isEqualTo(expected.exists(name));
                assertThat(actual.records(name)).isEqualTo(expected.records(name));
                if (actual.exists(name)) {
                    assertThat(actual.exists(name.substring(name.indexOf('.') + 1)))
                            .as("the parent of %s exists", name)
                            .isTrue();
                }
            }
            for (ResourceKey key : objects.keySet()) {
                assertThat(actual.refusals(key)).isEqualTo(expected.refusals(key));
                assertThat(announced.contains(key))
                        .isEqualTo(!actual.refusals(key).equals(before.refusals(key)));
            }
            before = actual;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.local", "clusterset.local"})
    void noWildcardCoversAServiceDiscoveryZone(String zone) {
        assertThat(new GlobalNamesBuilder().build().exists(zone)).isTrue();
    }

    private static StoredObject randomObject(Random random) {
        String name = "object-" + random.nextInt(3);
        var key =
                new ResourceKey(
                        ResourceType.DNS_ENDPOINTS, Namespace.of(pick(random, NAMESPACES)), name);
        Map<String, ?> spec = Map.of("endpoints", List.of(endpoint(random), endpoint(random)));
        if (random.nextInt(10) == 0) {
            key = ResourceKey.of(ResourceType.ZONE_DELEGATIONS, name);
            spec =
                    Map.of(
                            "zone",
                            pick(random, NAMES.subList(0, 2)),
                            "namespaces",
                            NAMESPACES.subList(random.nextInt(3), 3));
        }
        if (random.nextInt(20) == 0) {
            spec = Map.of("endpoints", 7, "namespaces", 7);
        }
        var created = new Revision(random.nextInt(1, 20));
        var metadata = Map.of("namespace", key.namespace().name(), "name", name);
        return new StoredObject(
                key, created, created, Json.document(Map.of("metadata", metadata, "spec", spec)));
    }

    private static Map<String, ?> endpoint(Random random) {
        return Map.of(
                "dnsName",
                pick(random, NAMES),
                "recordType",
                pick(random, List.of("TXT", "CNAME", "NS")),
                "targets",
                List.of("t" + random.nextInt(100)));
    }

    private static String pick(Random random, List<String> values) {
        return values.get(random.nextInt(values.size()));
    }
}
