package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ControlState;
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
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.VolumeGroup;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Tests the state with which a control cluster starts from a backup. Clients may have seen later
 * revisions, terms and session names, so these counters jump ahead; the revision by 2^20 per
 * started ten minutes of the backup's age.
 *
 * <p>A grant names the member that may write a group of volumes. Its fencing epoch must not jump,
 * because that member would then discard its recent writes.
 */
class RestoredStateTest {
    private static final int STEPS = 200;
    private static final String CLIENT = "node-1#1";

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void keepsContentAndAdvancesObjectRevisions(long seed) {
        FederationState backup = randomState(STEPS, new Random(seed));
        FederationState restored = RestoredState.from(backup, Duration.ZERO);

        assertThat(restored.size()).isEqualTo(backup.size());
        for (StoredObject before : backup.objects().values()) {
            StoredObject after = restored.get(before.key()).orElseThrow();
            assertThat(after.content()).isEqualTo(before.content());
            assertThat(after.created()).isEqualTo(before.created());
            assertThat(after.revision().value())
                    .isEqualTo(before.revision().value() + RestoredState.COUNTER_JUMP);
        }
        assertThat(restored.grants().values())
                .containsExactlyElementsOf(
                        backup.grants().values().stream().map(Grant::restored).toList());
        assertThat(restored.leases().values()).isEqualTo(backup.leases().values());
        assertThat(restored.ledger().totals().values())
                .isEqualTo(backup.ledger().totals().values());
        assertThat(restored.limits()).isEqualTo(backup.limits());
        assertThat(restored.level()).isEqualTo(backup.level());
        byte[] encoded = SnapshotCodec.encode(restored);
        assertThat(SnapshotCodec.encode(SnapshotCodec.decode(encoded))).isEqualTo(encoded);
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void neverReusesRevisionsTermsOrSessionNames(long seed) {
        Random random = new Random(seed);
        FederationState backup = randomState(STEPS, random);
        FederationState lostState = applyRandomCommands(backup, STEPS, random);
        FederationState restored = RestoredState.from(backup, Duration.ZERO);

        assertThat(restored.revision().isAfter(lostState.revision())).isTrue();
        assertThat(restored.term()).isGreaterThan(lostState.term());
        lostState
                .objects()
                .values()
                .forEach(object ->
                        assertThat(restored.get(object.key()).map(StoredObject::revision))
                                .isNotEqualTo(Optional.of(object.revision())));
        assertThat(nextSessionName(restored))
                .isNotEqualTo(nextSessionName(lostState))
                .isNotEqualTo(nextSessionName(backup));
    }

    @Test
    void aPausedStateKeepsItsNewestObjectInASnapshot() {
        var system = ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name());
        FederationState backup =
                FederationState.empty().put(system, Optional.empty(), Document.empty()).next();

        FederationState restored = RestoredState.from(backup, Duration.ZERO);

        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(restored)).objects().values())
                .extracting(StoredObject::key)
                .containsExactly(system, ControlState.KEY);
    }

    @Test
    void laterRestoreOfTheSameBackupPassesTheTermsOfTheFirst() {
        FederationState backup = FederationState.empty();
        long electionsSinceTheFirst = 10;

        Term first = RestoredState.from(backup, Duration.ofMinutes(1)).term();
        Term second = RestoredState.from(backup, Duration.ofMinutes(2)).term();

        assertThat(second.value()).isGreaterThan(first.value() + electionsSinceTheFirst);
    }

    @Test
    void revisionsBeforeRestoreAreExpired() {
        FederationState backup = randomState(STEPS, new Random(1));
        FederationState restored = RestoredState.from(backup, Duration.ZERO);

        for (long old = 0;
                old < restored.revision().value();
                old += RestoredState.COUNTER_JUMP / 64) {
            Revision past = new Revision(old);
            assertThat(restored.changesAfter(past)).as("changes after %s", past).isEmpty();
            assertThat(restored.listAt(ResourceType.CONFIG_MAPS, Namespace.NONE, past))
                    .as("list at %s", past)
                    .isEmpty();
        }
        assertThat(restored.changesAfter(backup.revision())).isEmpty();
        assertThat(restored.changesAfter(restored.revision())).hasValue(List.of());
    }

    @Test
    void revisionJumpGrowsWithBackupAge() {
        FederationState backup = randomState(STEPS, new Random(1));
        long backupRevision = backup.revision().value();

        assertThat(RestoredState.from(backup, Duration.ofHours(-1)).revision().value())
                .isEqualTo(backupRevision + (1 << 20));
        assertThat(RestoredState.from(backup, Duration.ofMinutes(9)).revision().value())
                .isEqualTo(backupRevision + (1 << 20));
        assertThat(RestoredState.from(backup, Duration.ofDays(1)).revision().value())
                .isEqualTo(backupRevision + 145L * (1 << 20));
        assertThat(RestoredState.from(backup, Duration.ofDays(1000)).revision().value())
                .as("less than half the range of a DNS serial")
                .isEqualTo(backupRevision + (1L << 30));
    }

    @Test
    void writeWithRevisionFromBeforeRestoreConflicts() {
        FederationState backup = randomState(STEPS, new Random(1));
        StoredObject object = backup.objects().values().getFirst();
        Write write = Write.update(object.key(), Document.parse("{}"), object.revision());
        StateTransition transition =
                RestoredState.from(backup, Duration.ZERO)
                        .apply(new StoreCommand.Transact(List.of(write)));

        assertThat(transition.result())
                .isInstanceOfSatisfying(
                        StoreResult.WriteResult.class,
                        writeResult ->
                                assertThat(writeResult.outcome())
                                        .isInstanceOf(WriteOutcome.Conflict.class));
    }

    @Test
    void refusesRequestAppliedBeforeRestore() {
        CommandRequest request =
                new CommandRequest(
                        new RequestId(CLIENT, 7),
                        new StoreCommand.Transact(
                                List.of(
                                        Write.create(
                                                StateFixtures.workloadKey("once"),
                                                Document.parse("{}")))));
        FederationState backup = withSession().apply(request).next();
        assertThat(backup.size()).isEqualTo(1);
        StateTransition retried = RestoredState.from(backup, Duration.ZERO).apply(request);

        assertThat(retried.result()).isEqualTo(new StoreResult.RequestExpired(request.id()));
        assertThat(retried.events()).isEmpty();
    }

    @Test
    void fencesLeaderFromBeforeRestore() {
        FederationState backup = randomState(STEPS, new Random(1)).atTerm(new Term(9));
        FederationState restored = RestoredState.from(backup, Duration.ZERO);
        StateTransition late =
                restored.apply(
                        new StoreCommand.CommitPlan(
                                StateFixtures.commit(restored, "w1", "fra=1", new Term(10))));

        assertThat(late.result())
                .isInstanceOfSatisfying(
                        StoreResult.PlanResult.class,
                        planResult ->
                                assertThat(planResult.outcome())
                                        .isInstanceOf(PlanCommitter.Stale.class));
    }

    @Test
    void keepsVolumeEpochsAndDeletesTheirLeases() {
        FederationState backup = randomState(10 * STEPS, new Random(1));
        Grant grant = backup.grants().values().getFirst();
        ResourceKey volumeLease = VolumeGroup.leaseKey(grant.group());
        ResourceKey other = new ResourceKey(volumeLease.type(), volumeLease.namespace(), "other");
        backup = backup.put(volumeLease, backup.get(volumeLease), Document.parse("{}")).next();
        backup = backup.put(other, backup.get(other), Document.parse("{}")).next();
        FederationState restored = RestoredState.from(backup, Duration.ofDays(1));
        Grant restoredGrant = restored.grant(grant.group()).orElseThrow();
        FederationState next =
                restored.apply(
                                new StoreCommand.RaiseEpoch(
                                        grant.group(),
                                        grant.epoch(),
                                        grant.primary(),
                                        grant.floor(),
                                        new GrantCause.First(),
                                        restored.term()))
                        .next();

        assertThat(restoredGrant.epoch()).isEqualTo(grant.epoch());
        assertThat(restoredGrant.isRestored()).isTrue();
        assertThat(RestoredState.from(restored, Duration.ZERO).grant(grant.group()))
                .hasValue(restoredGrant);
        assertThat(restored.get(volumeLease)).isEmpty();
        assertThat(restored.get(other)).isPresent();
        assertThat(next.grant(grant.group()).map(Grant::epoch)).hasValue(grant.epoch().next());
    }

    @Test
    void keepsOtherLeases() {
        FederationState backup = randomState(10 * STEPS, new Random(1));
        Lease lease = backup.leases().values().getFirst();

        assertThat(RestoredState.from(backup, Duration.ofDays(1)).lease(lease.name()))
                .hasValue(lease);
    }

    /** Opens a session and returns the result as text, which includes the session name. */
    private static String nextSessionName(FederationState state) {
        StateTransition transition = state.apply(new StoreCommand.OpenSession("node-1"));
        assertThat(transition.result()).isInstanceOf(StoreResult.SessionOpened.class);
        return transition.result().toString();
    }

    /** Returns an empty state with the session {@link #CLIENT}. */
    private static FederationState withSession() {
        return FederationState.empty().apply(new StoreCommand.OpenSession("node-1")).next();
    }

    private static FederationState randomState(int steps, Random random) {
        return applyRandomCommands(withSession().atTerm(new Term(3)), steps, random);
    }

    private static FederationState applyRandomCommands(
            FederationState from, int steps, Random random) {
        FederationState state = from;
        for (int i = 0; i < steps; i++) {
            StoreCommand command =
                    random.nextInt(20) == 0
                            ? new StoreCommand.BeginTerm(new Term(state.term().value() + 1))
                            : RandomCommands.next(state, random);
            RequestId id = new RequestId(CLIENT, state.sessions().tick() + 1);
            state = state.apply(new CommandRequest(id, command)).next();
        }
        return state;
    }

    @Test
    void aRestoredFederationIsPaused() {
        Write system =
                Write.create(
                        ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()),
                        Document.empty());
        FederationState backup =
                FederationState.empty().apply(new StoreCommand.Transact(List.of(system))).next();

        assertThat(ControlState.of(RestoredState.from(backup, Duration.ZERO).get(ControlState.KEY)))
                .isEqualTo(ControlState.INITIAL.asStale(ControlState.Cause.Restored, 1));
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void aStateThatIsFoundStaleDistrustsItsGrantsAndSkipsTheLostRevisions(long seed) {
        Write mark =
                ControlState.INITIAL
                        .asStale(ControlState.Cause.Overtaken, 1)
                        .replacing(Optional.empty(), Instant.EPOCH);
        FederationState stale =
                randomState(STEPS, new Random(seed))
                        .apply(new StoreCommand.Transact(List.of(mark)))
                        .next();

        assertThat(stale.grants().values()).allMatch(Grant::isRestored);
        assertThat(stale.revision().value()).isGreaterThan(1L << 30);
        assertThat(stale.changesAfter(new Revision(1L << 20))).as("a lost revision").isEmpty();
    }
}
