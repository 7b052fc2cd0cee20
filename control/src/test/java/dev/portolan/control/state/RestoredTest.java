package dev.portolan.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.control.LeaseBook.Lease;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.VolumeGroup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

class RestoredTest {
    private static final int STEPS = 200;
    private static final String CLIENT = "node-1/a";

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void keepsWhatWasStoredAndForgetsHowItCameToBe(long seed) {
        FederationState copy = after(STEPS, new Random(seed));
        FederationState restored = Restored.from(copy, Duration.ZERO);

        assertThat(restored.size()).isEqualTo(copy.size());
        for (StoredObject before : copy.objects().values()) {
            StoredObject after = restored.get(before.key()).orElseThrow();
            assertThat(after.content()).isEqualTo(before.content());
            assertThat(after.created()).isEqualTo(before.created());
            assertThat(after.revision().value())
                    .isEqualTo(before.revision().value() + Restored.SKIPPED);
        }
        assertThat(restored.grants().values())
                .containsExactlyElementsOf(
                        copy.grants().values().stream().map(Grant::restored).toList());
        assertThat(restored.leases().values()).isEqualTo(copy.leases().values());
        assertThat(restored.ledger().totals().values()).isEqualTo(copy.ledger().totals().values());
        assertThat(restored.limits()).isEqualTo(copy.limits());
        assertThat(restored.level()).isEqualTo(copy.level());
        byte[] stored = SnapshotCodec.encode(restored);
        assertThat(SnapshotCodec.encode(SnapshotCodec.decode(stored))).isEqualTo(stored);
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void givesOutNoNumberThatWasGivenOutAfterTheCopy(long seed) {
        Random random = new Random(seed);
        FederationState copy = after(STEPS, random);
        FederationState lost = go(copy, STEPS, random);
        FederationState restored = Restored.from(copy, Duration.ZERO);

        assertThat(restored.revision().isAfter(lost.revision())).isTrue();
        assertThat(restored.term()).isGreaterThan(lost.term());
        lost.objects()
                .values()
                .forEach(object ->
                        assertThat(restored.get(object.key()).map(StoredObject::revision))
                                .isNotEqualTo(Optional.of(object.revision())));
        assertThat(opened(restored)).isNotEqualTo(opened(lost)).isNotEqualTo(opened(copy));
    }

    @Test
    void revisionsFromBeforeHaveExpired() {
        FederationState copy = after(STEPS, new Random(1));
        FederationState restored = Restored.from(copy, Duration.ZERO);

        for (long old = 0; old < restored.revision().value(); old += Restored.SKIPPED / 64) {
            Revision past = new Revision(old);
            assertThat(restored.changesAfter(past)).as("changes after %s", past).isEmpty();
            assertThat(restored.listAt(ResourceType.CONFIG_MAPS, Namespace.NONE, past))
                    .as("list at %s", past)
                    .isEmpty();
        }
        assertThat(restored.changesAfter(copy.revision())).isEmpty();
        assertThat(restored.changesAfter(restored.revision())).hasValue(List.of());
    }

    @Test
    void theOlderTheCopyTheMoreRevisionsAreLeftOut() {
        FederationState copy = after(STEPS, new Random(1));
        long last = copy.revision().value();

        assertThat(Restored.from(copy, Duration.ofHours(-1)).revision().value())
                .isEqualTo(last + (1 << 20));
        assertThat(Restored.from(copy, Duration.ofMinutes(9)).revision().value())
                .isEqualTo(last + (1 << 20));
        assertThat(Restored.from(copy, Duration.ofDays(1)).revision().value())
                .isEqualTo(last + 145L * (1 << 20));
        assertThat(Restored.from(copy, Duration.ofDays(1000)).revision().value())
                .as("less than half the range of a DNS serial")
                .isEqualTo(last + (1L << 30));
    }

    @Test
    void aWriteBasedOnWhatWasSeenBeforeIsAConflict() {
        FederationState copy = after(STEPS, new Random(1));
        StoredObject seen = copy.objects().values().getFirst();
        Write write = Write.update(seen.key(), Document.parse("{}"), seen.revision());
        Applied applied =
                Restored.from(copy, Duration.ZERO).apply(new Command.Transact(List.of(write)));

        assertThat(applied.result())
                .isInstanceOfSatisfying(
                        Result.Wrote.class,
                        wrote ->
                                assertThat(wrote.outcome())
                                        .isInstanceOf(WriteOutcome.Conflict.class));
    }

    @Test
    void aRequestFromBeforeIsNeverExecutedAgain() {
        Request request =
                new Request(
                        new RequestId(CLIENT, 7),
                        new Command.Transact(
                                List.of(
                                        Write.create(
                                                StateFixtures.workloadKey("once"),
                                                Document.parse("{}")))));
        FederationState copy = FederationState.empty().apply(request).next();
        Applied again = Restored.from(copy, Duration.ZERO).apply(request);

        assertThat(again.result()).isEqualTo(new Result.Forgotten(request.id()));
        assertThat(again.events()).isEmpty();
    }

    @Test
    void aLeaderFromBeforeCommitsNothing() {
        FederationState copy = after(STEPS, new Random(1)).atTerm(new Term(9));
        FederationState restored = Restored.from(copy, Duration.ZERO);
        Applied late =
                restored.apply(
                        new Command.CommitPlan(
                                StateFixtures.commit(restored, "w1", "fra=1", new Term(10))));

        assertThat(late.result())
                .isInstanceOfSatisfying(
                        Result.Planned.class,
                        planned ->
                                assertThat(planned.outcome())
                                        .isInstanceOf(PlanCommitter.Stale.class));
    }

    @Test
    void epochsGoOnWhereTheyWereAndTheirPrimariesHaveToBeFoundAgain() {
        FederationState copy = after(10 * STEPS, new Random(1));
        Grant grant = copy.grants().values().getFirst();
        ResourceKey held = VolumeGroup.leaseKey(grant.group());
        ResourceKey other = new ResourceKey(held.type(), held.namespace(), "other");
        copy = copy.store(held, copy.get(held), Document.parse("{}")).next();
        copy = copy.store(other, copy.get(other), Document.parse("{}")).next();
        FederationState restored = Restored.from(copy, Duration.ofDays(1));
        Grant known = restored.grant(grant.group()).orElseThrow();
        FederationState next =
                restored.apply(
                                new Command.RaiseEpoch(
                                        grant.group(),
                                        grant.epoch(),
                                        grant.primary(),
                                        grant.floor(),
                                        "next",
                                        restored.term()))
                        .next();

        assertThat(known.epoch()).isEqualTo(grant.epoch());
        assertThat(known.isRestored()).isTrue();
        assertThat(Restored.from(restored, Duration.ZERO).grant(grant.group())).hasValue(known);
        assertThat(restored.get(held)).isEmpty();
        assertThat(restored.get(other)).isPresent();
        assertThat(next.grant(grant.group()).map(Grant::epoch)).hasValue(grant.epoch().next());
    }

    @Test
    void otherLeasesRunOutByThemselves() {
        FederationState copy = after(10 * STEPS, new Random(1));
        Lease lease = copy.leases().values().getFirst();

        assertThat(Restored.from(copy, Duration.ofDays(1)).lease(lease.name())).hasValue(lease);
    }

    /**
 * Opens a session and returns the result as text, which includes the session name.
 */
    private static String opened(FederationState state) {
        FederationState able =
                state.apply(new Command.ReportLevel("node-1", FeatureLevel.NEWEST))
                        .next()
                        .apply(new Command.RaiseLevel(FeatureLevel.NEWEST, List.of("node-1")))
                        .next();
        Applied applied = able.apply(new Command.OpenClient("node-1"));
        assertThat(applied.result()).isInstanceOf(Result.Opened.class);
        return applied.result().toString();
    }

    private static FederationState after(int steps, Random random) {
        return go(FederationState.empty().atTerm(new Term(3)), steps, random);
    }

    private static FederationState go(FederationState from, int steps, Random random) {
        FederationState state = from;
        for (int i = 0; i < steps; i++) {
            Command command =
                    random.nextInt(20) == 0
                            ? new Command.BeginTerm(new Term(state.term().value() + 1))
                            : RandomCommands.next(state, random);
            RequestId id = new RequestId(CLIENT, state.requests().tick() + 1);
            state = state.apply(new Request(id, command)).next();
        }
        return state;
    }
}
