package dev.portolan.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.history.RegisterModel.Action;
import dev.portolan.chaos.history.RegisterModel.Action.CompareAndSet;
import dev.portolan.chaos.history.RegisterModel.Action.Read;
import dev.portolan.chaos.history.RegisterModel.Action.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Tests the checker on random histories of a correct register, both unchanged and with corrupted
 * reads.
 */
class RandomHistoriesTest {
    private final LinearizabilityChecker<Optional<String>, Action> checker =
            new LinearizabilityChecker<>(new RegisterModel());

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 200);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void acceptsHistoryOfCorrectRegister(long seed) {
        assertThat(checker.check(randomHistory(seed, 120, 6)))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void acceptsALongHistoryOfManyClients() {
        assertThat(checker.check(randomHistory(1, 1_000, 10)))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void rejectsInjectedStaleRead(long seed) {
        // A few histories have no read that could be stale.
        List<List<ClientOperation<Action>>> variants =
                LongStream.iterate(seed, next -> next + 1_000_000)
                        .limit(10)
                        .mapToObj(next -> staleReadVariants(randomHistory(next, 120, 6)))
                        .filter(found -> !found.isEmpty())
                        .findFirst()
                        .orElseThrow();
        List<ClientOperation<Action>> chosen = variants.get((int) (seed % variants.size()));
        assertThat(checker.check(chosen))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void agreesWithBruteForce(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        for (int i = 0; i < 20; i++) {
            List<ClientOperation<Action>> history =
                    scrambleReads(randomHistory(random.nextLong(), 6, 3), random);
            assertThat(checker.check(history).isLinearizable())
                    .as("%s", history)
                    .isEqualTo(isLinearizableByBruteForce(history, Optional.empty()));
        }
    }

    /**
     * Generates a linearizable history, in which calls take effect between invocation and return.
     * One response in 20 is lost.
     */
    private static List<ClientOperation<Action>> randomHistory(
            long seed, int operations, int clients) {
        RandomGenerator random = new SplittableRandom(seed);
        record Call(String client, long invokedAt, long effectiveAt, long returnedAt) {}
        List<Call> calls = new ArrayList<>();
        long[] idleAt = new long[clients];
        for (int i = 0; i < operations; i++) {
            int client = i % clients;
            long invokedAt = idleAt[client] + random.nextLong(1, 20);
            long effectiveAt = invokedAt + random.nextLong(1, 20);
            long returnedAt = effectiveAt + random.nextLong(1, 20);
            idleAt[client] = returnedAt;
            calls.add(new Call("client-" + client, invokedAt, effectiveAt, returnedAt));
        }
        calls.sort(Comparator.comparingLong(Call::effectiveAt));
        List<ClientOperation<Action>> history = new ArrayList<>();
        Optional<String> value = Optional.empty();
        for (Call call : calls) {
            Action action = randomAction(random, value, "v" + history.size());
            boolean completed = random.nextInt(20) > 0;
            boolean tookEffect = completed || random.nextBoolean();
            if (!completed
                    && action instanceof CompareAndSet(var expected, var next, var swapped)) {
                action = new CompareAndSet(expected, next, true);
                tookEffect &= swapped;
            }
            if (tookEffect) {
                value = new RegisterModel().step(value, action).orElseThrow();
            }
            history.add(
                    completed
                            ? ClientOperation.completed(
                                    call.client(), action, call.invokedAt(), call.returnedAt())
                            : ClientOperation.ambiguous(call.client(), action, call.invokedAt()));
        }
        return history;
    }

    private static Action randomAction(
            RandomGenerator random, Optional<String> value, String newValue) {
        return switch (random.nextInt(4)) {
            case 0 -> new Write(newValue);
            case 1 -> {
                Optional<String> guess = random.nextBoolean() ? value : Optional.of("a wrong one");
                yield new CompareAndSet(guess, newValue, guess.equals(value));
            }
            default -> new Read(value);
        };
    }

    /**
     * Returns every variant of the history in which one read returns a value that a completed write
     * had already replaced.
     */
    private static List<List<ClientOperation<Action>>> staleReadVariants(
            List<ClientOperation<Action>> history) {
        List<List<ClientOperation<Action>>> variants = new ArrayList<>();
        for (ClientOperation<Action> old : history) {
            for (ClientOperation<Action> newer : history) {
                if (old.action() instanceof Write(String value)
                        && newer.action() instanceof Write
                        && isBefore(old, newer)) {
                    for (int i = 0; i < history.size(); i++) {
                        ClientOperation<Action> read = history.get(i);
                        if (read.action() instanceof Read && isBefore(newer, read)) {
                            List<ClientOperation<Action>> changed = new ArrayList<>(history);
                            changed.set(i, withAction(read, new Read(Optional.of(value))));
                            variants.add(changed);
                        }
                    }
                }
            }
        }
        return variants;
    }

    /**
     * Replaces about half of the read results with random values, which may be correct by chance.
     */
    private static List<ClientOperation<Action>> scrambleReads(
            List<ClientOperation<Action>> history, RandomGenerator random) {
        List<ClientOperation<Action>> changed = new ArrayList<>();
        for (ClientOperation<Action> operation : history) {
            boolean change = operation.action() instanceof Read && random.nextBoolean();
            changed.add(
                    change
                            ? withAction(operation, new Read(Optional.of("v" + random.nextInt(6))))
                            : operation);
        }
        return changed;
    }

    private static ClientOperation<Action> withAction(
            ClientOperation<Action> operation, Action action) {
        return new ClientOperation<>(
                operation.client(), action, operation.invokedAt(), operation.returnedAt());
    }

    private static boolean isBefore(ClientOperation<?> first, ClientOperation<?> second) {
        return first.returnedAt().isPresent()
                && first.returnedAt().getAsLong() < second.invokedAt()
                && !second.isAmbiguous();
    }

    /** Tries every order of the operations, as a reference for the checker. */
    private static boolean isLinearizableByBruteForce(
            List<ClientOperation<Action>> remaining, Optional<String> state) {
        if (remaining.stream().allMatch(ClientOperation::isAmbiguous)) {
            return true;
        }
        long firstReturn =
                remaining.stream()
                        .filter(operation -> !operation.isAmbiguous())
                        .mapToLong(operation -> operation.returnedAt().getAsLong())
                        .min()
                        .orElseThrow();
        return remaining.stream()
                .filter(operation -> operation.invokedAt() <= firstReturn)
                .anyMatch(operation -> {
                    List<ClientOperation<Action>> others = new ArrayList<>(remaining);
                    others.remove(operation);
                    return new RegisterModel()
                            .step(state, operation.action())
                            .map(after -> isLinearizableByBruteForce(others, after))
                            .orElse(false);
                });
    }
}
