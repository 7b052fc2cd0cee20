package dev.portolan.benchmarks.control;

import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;
import org.pcollections.TreePMap;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * A JMH comparison of the store's B+ tree with the sorted map of PCollections, for decision record
 * 0014 in {@code docs/decisions}. Compare the medians, which are less sensitive to other load than
 * the means.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@OperationsPerInvocation(PersistentMapBenchmark.BATCH)
public class PersistentMapBenchmark {
    /** The operations per sample, and the entries per range scan. */
    static final int BATCH = 100;

    @Param({"2000", "100000"})
    public int objects;

    private final SplittableRandom random = new SplittableRandom(1);
    private final List<ResourceKey> keys = new ArrayList<>();
    private PersistentSortedMap<ResourceKey, Object> own = PersistentSortedMap.empty();
    private TreePMap<ResourceKey, Object> library = TreePMap.empty();

    @Setup
    public void setUp() {
        for (int i = 0; i < objects; i++) {
            keys.add(
                    new ResourceKey(
                            ResourceType.CONFIG_MAPS,
                            Namespace.of("team-" + i / BATCH),
                            "object-" + i));
        }
        Collections.shuffle(keys, random);
        for (ResourceKey key : keys) {
            own = own.put(key, key);
            library = library.plus(key, key);
        }
    }

    @Benchmark
    public void getOwn(Blackhole sink) {
        for (int i = 0; i < BATCH; i++) {
            sink.consume(own.get(randomKey()).orElseThrow());
        }
    }

    @Benchmark
    public void getLibrary(Blackhole sink) {
        for (int i = 0; i < BATCH; i++) {
            sink.consume(library.get(randomKey()));
        }
    }

    @Benchmark
    public void putOwn() {
        for (int i = 0; i < BATCH; i++) {
            own = own.put(randomKey(), new Object());
        }
    }

    @Benchmark
    public void putLibrary() {
        for (int i = 0; i < BATCH; i++) {
            library = library.plus(randomKey(), new Object());
        }
    }

    @Benchmark
    public List<Object> scanOwn() {
        List<Object> values = new ArrayList<>();
        own.visitFrom(randomKey(), (_, value) -> values.add(value) && values.size() < BATCH);
        return values;
    }

    @Benchmark
    public List<Object> scanLibrary() {
        List<Object> values = new ArrayList<>();
        var iterator = library.tailMap(randomKey()).values().iterator();
        while (iterator.hasNext() && values.size() < BATCH) {
            values.add(iterator.next());
        }
        return values;
    }

    private ResourceKey randomKey() {
        return keys.get(random.nextInt(objects));
    }
}
