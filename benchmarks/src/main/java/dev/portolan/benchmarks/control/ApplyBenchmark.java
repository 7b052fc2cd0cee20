package dev.portolan.benchmarks.control;

import dev.portolan.control.state.Applied;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.CommandCodec;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Request;
import dev.portolan.control.state.RequestId;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A JMH benchmark of the state machine's cost per write: decoding a command and updating one of many 256-byte objects. Use {@code -prof gc} to see allocations.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class ApplyBenchmark {
    private static final int BYTES = 256;

    @Param({"2000", "100000"})
    public int objects;

    /**
 * Two alternating updates per object, so that none is a no-op.
 */
    private final List<byte[]> commands = new ArrayList<>();

    private FederationState state = FederationState.empty();
    private long sequence;

    @Setup
    public void fill() {
        Random random = new Random(1);
        List<byte[]> second = new ArrayList<>();
        for (int i = 0; i < objects; i++) {
            ResourceKey key =
                    new ResourceKey(
                            ResourceType.CONFIG_MAPS, Namespace.of("benchmark"), "object-" + i);
            state = state.apply(transact(Write.create(key, value(random)))).next();
            commands.add(encoded(key, value(random)));
            second.add(encoded(key, value(random)));
        }
        Collections.shuffle(commands, random);
        Collections.shuffle(second, random);
        commands.addAll(second);
    }

    @Benchmark
    public Applied apply() {
        Command command =
                CommandCodec.decode(commands.get((int) (sequence % commands.size()))).command();
        sequence++;
        Applied applied = state.apply(new Request(new RequestId("node-1#1", sequence), command));
        state = applied.next();
        return applied;
    }

    private static byte[] encoded(ResourceKey key, Document value) {
        return CommandCodec.encode(
                new Request(
                        new RequestId("node-1#1", 1),
                        transact(new Write.Update(key, value, Optional.empty()))));
    }

    private static Command transact(Write write) {
        return new Command.Transact(List.of(write));
    }

    private static Document value(Random random) {
        String text = Long.toHexString(random.nextLong() | Long.MIN_VALUE);
        return Document.parse("{\"v\":\"" + text.repeat(BYTES / text.length()) + "\"}");
    }
}
