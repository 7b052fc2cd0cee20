package dev.portolan.chaos.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.history.RegisterModel.Action;
import dev.portolan.chaos.history.RegisterModel.Action.CompareAndSet;
import dev.portolan.chaos.history.RegisterModel.Action.Read;
import dev.portolan.chaos.history.RegisterModel.Action.Write;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class LinearizabilityCheckerTest {
    private final LinearizabilityChecker<Optional<String>, Action> registers =
            new LinearizabilityChecker<>(new RegisterModel());
    private final LinearizabilityChecker<List<String>, AppendOnlyListModel.Action> lists =
            new LinearizabilityChecker<>(new AppendOnlyListModel());

    @Test
    void acceptsSequentialHistory() {
        assertThat(
                        check(
                                completed(0, 1, read(null)),
                                completed(2, 3, write("a")),
                                completed(4, 5, read("a")),
                                completed(6, 7, swap("a", "b")),
                                completed(8, 9, failedSwap("a", "c")),
                                completed(10, 11, read("b"))))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void acceptsReadOfInFlightWrite() {
        assertThat(
                        check(
                                completed(0, 10, write("a")),
                                completed(2, 3, read("a")),
                                completed(4, 5, read("a"))))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void acceptsTheEmptyHistory() {
        assertThat(check()).isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void rejectsStaleRead() {
        ClientOperation<Action> stale = completed(4, 5, read("a"));
        assertThat(check(completed(0, 1, write("a")), completed(2, 3, write("b")), stale))
                .isEqualTo(new LinearizabilityVerdict.NotLinearizable(2, stale));
    }

    @Test
    void rejectsReadsThatGoBackInTimeDuringWrite() {
        ClientOperation<Action> staleRead = completed(5, 6, read("a"));
        assertThat(
                        check(
                                completed(0, 1, write("a")),
                                completed(2, 10, write("b")),
                                completed(3, 4, read("b")),
                                staleRead))
                .isEqualTo(new LinearizabilityVerdict.NotLinearizable(2, staleRead));
    }

    @Test
    void rejectsLostUpdate() {
        assertThat(
                        check(
                                completed(0, 1, write("a")),
                                completed(2, 5, swap("a", "b")),
                                completed(3, 6, swap("a", "c"))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void rejectsReadFromTheFuture() {
        assertThat(check(completed(0, 1, read("a")), completed(2, 3, write("a"))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void rejectsLostWrite() {
        assertThat(check(completed(0, 1, write("a")), completed(2, 3, read(null))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void rejectsSpuriousCompareAndSetFailure() {
        assertThat(check(completed(0, 1, write("a")), completed(2, 3, failedSwap("a", "b"))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void acceptsAmbiguousWriteThatTakesEffectLate() {
        assertThat(
                        check(
                                ambiguous(0, write("a")),
                                completed(2, 3, write("b")),
                                completed(4, 5, read("b")),
                                completed(6, 7, read("a"))))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void acceptsAmbiguousWriteThatNeverTakesEffect() {
        assertThat(
                        check(
                                ambiguous(0, write("a")),
                                completed(2, 3, read(null)),
                                completed(4, 5, read(null))))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void rejectsAmbiguousWriteThatTakesEffectTwice() {
        assertThat(
                        check(
                                ambiguous(0, write("a")),
                                completed(2, 3, read("a")),
                                completed(4, 5, write("b")),
                                completed(6, 7, read("a"))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void rejectsAmbiguousWriteSeenBeforeItsInvocation() {
        assertThat(check(completed(0, 1, read("a")), ambiguous(2, write("a"))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void acceptsAppendsInAnyOrderThatTheReadsAgreeOn() {
        assertThat(
                        lists.check(
                                List.of(
                                        completed(0, 5, append("a")),
                                        completed(1, 4, append("b")),
                                        completed(6, 7, readList("b", "a")),
                                        completed(8, 9, append("c")),
                                        completed(10, 11, readList("b", "a", "c")))))
                .isEqualTo(new LinearizabilityVerdict.Linearizable());
    }

    @Test
    void rejectsLostAppend() {
        assertThat(
                        lists.check(
                                List.of(
                                        completed(0, 1, append("a")),
                                        completed(2, 3, append("b")),
                                        completed(4, 5, readList("b")))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void rejectsDuplicateAppend() {
        assertThat(
                        lists.check(
                                List.of(
                                        completed(0, 1, append("a")),
                                        completed(2, 3, readList("a", "a")))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void rejectsReadsThatDisagreeOnAppendOrder() {
        assertThat(
                        lists.check(
                                List.of(
                                        ambiguous(0, append("a")),
                                        ambiguous(0, append("b")),
                                        completed(2, 3, readList("a")),
                                        completed(4, 5, readList("b", "a")))))
                .isInstanceOf(LinearizabilityVerdict.NotLinearizable.class);
    }

    @Test
    void returnsUndecidedAtTheSearchLimit() {
        List<ClientOperation<Action>> history = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            history.add(completed(0, 100, write("w" + i)));
        }
        history.add(completed(200, 201, read("never written")));

        assertThat(new LinearizabilityChecker<>(new RegisterModel(), 10_000).check(history))
                .isEqualTo(new LinearizabilityVerdict.Undecided(10_000));
    }

    @Test
    void checksEachKeySeparately() {
        PerKeyChecker<Optional<String>, Action> perKey = new PerKeyChecker<>(registers);
        Map<String, List<ClientOperation<Action>>> histories =
                Map.of(
                        "fine", List.of(completed(0, 1, write("a")), completed(2, 3, read("a"))),
                        "broken",
                                List.of(completed(0, 1, write("a")), completed(2, 3, read(null))));

        assertThat(perKey.check(histories)).containsOnlyKeys("broken");
    }

    @SafeVarargs
    @SuppressWarnings("varargs")
    private LinearizabilityVerdict check(ClientOperation<Action>... history) {
        return registers.check(List.of(history));
    }

    private static <A> ClientOperation<A> completed(long invoked, long returned, A action) {
        return ClientOperation.completed("client", action, invoked, returned);
    }

    private static <A> ClientOperation<A> ambiguous(long invoked, A action) {
        return ClientOperation.ambiguous("client", action, invoked);
    }

    private static Action write(String value) {
        return new Write(value);
    }

    private static Action read(@Nullable String value) {
        return new Read(Optional.ofNullable(value));
    }

    private static Action swap(String expected, String value) {
        return new CompareAndSet(Optional.of(expected), value, true);
    }

    private static Action failedSwap(String expected, String value) {
        return new CompareAndSet(Optional.of(expected), value, false);
    }

    private static AppendOnlyListModel.Action append(String element) {
        return new AppendOnlyListModel.Action.Append(element);
    }

    private static AppendOnlyListModel.Action readList(String... observed) {
        return new AppendOnlyListModel.Action.Read(List.of(observed));
    }
}
