package dev.portolan.benchmarks.control;

import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.StateTransition;
import dev.portolan.control.store.state.StoreCommand;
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
 * A JMH benchmark of the Raft state machine's cost per write: decoding a command and updating one
 * of many 256-byte objects. Use {@code -prof gc} to see allocations.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class ApplyBenchmark {
    /** The name that the state machine gives to its first session, for the label node-1. */
    private static final String SESSION = "node-1#1";

    private static final int VALUE_BYTES = 256;

    @Param({"2000", "100000"})
    public int objects;

    /** Two alternating updates per object, so that none is a no-op. */
    private final List<byte[]> commands = new ArrayList<>();

    private FederationState state =
            FederationState.empty().apply(new StoreCommand.OpenSession("node-1")).next();
    private long sequence;

    @Setup
    public void setUp() {
        Random random = new Random(1);
        List<byte[]> secondPass = new ArrayList<>();
        for (int i = 0; i < objects; i++) {
            ResourceKey key =
                    new ResourceKey(
                            ResourceType.CONFIG_MAPS, Namespace.of("benchmark"), "object-" + i);
            state = state.apply(transact(Write.create(key, value(random)))).next();
            commands.add(encodeUpdate(key, value(random)));
            secondPass.add(encodeUpdate(key, value(random)));
        }
        Collections.shuffle(commands, random);
        Collections.shuffle(secondPass, random);
        commands.addAll(secondPass);
    }

    @Benchmark
    public StateTransition apply() {
        StoreCommand command =
                CommandCodec.decode(commands.get((int) (sequence % commands.size()))).command();
        sequence++;
        StateTransition stateTransition =
                state.apply(new CommandRequest(new RequestId(SESSION, sequence), command));
        state = stateTransition.next();
        return stateTransition;
    }

    private static byte[] encodeUpdate(ResourceKey key, Document value) {
        return CommandCodec.encode(
                new CommandRequest(
                        new RequestId(SESSION, 1),
                        transact(new Write.Update(key, value, Optional.empty()))));
    }

    private static StoreCommand transact(Write write) {
        return new StoreCommand.Transact(List.of(write));
    }

    private static Document value(Random random) {
        String text = Long.toHexString(random.nextLong() | Long.MIN_VALUE);
        return Document.parse("{\"v\":\"" + text.repeat(VALUE_BYTES / text.length()) + "\"}");
    }
}
