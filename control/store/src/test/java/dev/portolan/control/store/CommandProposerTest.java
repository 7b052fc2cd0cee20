package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.log.CommandLog;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests retries and deduplication against a log that drops responses and delays entries. The state
 * machine remembers results per client session. After a session is evicted, a new request can use a
 * new session, but a retry must fail as ambiguous, because it may already have been applied.
 */
class CommandProposerTest {
    private final LocalState localState = new LocalState(FederationState.empty());
    private final StateMachineReplica replica =
            new StateMachineReplica(localState, new InlineSnapshotStore());
    private final FlakyLog log = new FlakyLog();

    @Test
    void appliesCommandOnceWhenResponseIsLost() {
        CommandProposer proposer = proposerWithSession(Duration.ofSeconds(20));
        int before = log.appended.size();
        log.dropResponses(2);

        assertThat(proposer.propose(create("a"))).isInstanceOf(StoreResult.WriteResult.class);
        assertThat(log.appended).hasSize(before + 1);
        assertThat(localState.state().revision().value()).isEqualTo(1);
    }

    @Test
    void retriesAmbiguousCommandUnderSameRequestId() {
        CommandProposer proposer = proposerWithSession(Duration.ofSeconds(20));
        int before = log.appended.size();
        log.delayProposals(2);

        assertThat(proposer.propose(create("a"))).isInstanceOf(StoreResult.WriteResult.class);
        log.applyDelayed();
        assertThat(log.appended).hasSize(before + 3);
        assertThat(localState.state().revision().value()).isEqualTo(1);
    }

    @Test
    void timedOutCommandIsAmbiguousAndMayStillBeApplied() {
        CommandProposer proposer = proposerWithSession(Duration.ofMillis(1));
        log.delayProposals(Integer.MAX_VALUE);

        assertThatThrownBy(() -> proposer.propose(create("a")))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).isEqualTo(Reason.AMBIGUOUS));
        log.applyDelayed();
        assertThat(localState.state().revision().value()).isEqualTo(1);
    }

    @Test
    void commandIsNotAmbiguousIfItsSessionCannotBeOpened() {
        log.delayProposals(Integer.MAX_VALUE);

        assertThatThrownBy(() -> proposer(Duration.ofMillis(1)).propose(create("a")))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).isEqualTo(Reason.UNAVAILABLE));
        log.applyDelayed();
        assertThat(localState.state().size()).isZero();
    }

    @Test
    void opensNewSessionAfterEviction() {

        CommandProposer first = proposer(Duration.ofSeconds(20));
        CommandProposer second = proposer(Duration.ofSeconds(20));
        first.propose(new StoreCommand.Configure(RetentionLimits.INITIAL.withRequests(10, 1)));
        second.propose(create("a"));

        assertThat(first.propose(create("b"))).isInstanceOf(StoreResult.WriteResult.class);
        assertThat(second.propose(create("c"))).isInstanceOf(StoreResult.WriteResult.class);
        assertThat(localState.state().revision().value()).isEqualTo(3);
    }

    @Test
    void retryAfterSessionEvictionIsAmbiguous() {

        CommandProposer first = proposer(Duration.ofSeconds(20));
        CommandProposer second = proposer(Duration.ofSeconds(20));
        first.propose(new StoreCommand.Configure(RetentionLimits.INITIAL.withRequests(10, 1)));
        log.delayProposals(1);
        log.beforeNextApply(() -> second.propose(create("b")));

        assertThatThrownBy(() -> first.propose(create("a")))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).isEqualTo(Reason.AMBIGUOUS));
    }

    /** Returns a proposer whose session is open, so that a fault hits the test's own command. */
    private CommandProposer proposerWithSession(Duration timeout) {
        CommandProposer proposer = proposer(timeout);
        proposer.propose(new StoreCommand.Configure(RetentionLimits.INITIAL));
        return proposer;
    }

    private CommandProposer proposer(Duration timeout) {
        return new CommandProposer(log, replica, "node", timeout);
    }

    private static StoreCommand create(String name) {
        return new StoreCommand.Transact(
                List.of(
                        Write.create(
                                new ResourceKey(
                                        ResourceType.CONFIG_MAPS, Namespace.of("shop"), name),
                                Document.parse("{}"))));
    }

    /** A log that applies commands synchronously, and can delay them or drop their responses. */
    private final class FlakyLog implements CommandLog {
        private final List<byte[]> appended = new ArrayList<>();
        private final List<byte[]> delayed = new ArrayList<>();
        private int responsesToDrop;
        private int proposalsToDelay;
        private Runnable beforeApply = () -> {};

        void dropResponses(int count) {
            responsesToDrop = count;
        }

        void delayProposals(int count) {
            proposalsToDelay = count;
        }

        void beforeNextApply(Runnable action) {
            beforeApply = action;
        }

        void applyDelayed() {
            delayed.forEach(this::apply);
            delayed.clear();
        }

        @Override
        public LogIndex propose(byte[] command, Duration timeout) {
            appended.add(command);
            if (proposalsToDelay > 0) {
                proposalsToDelay--;
                delayed.add(command);
                throw new StoreException(Reason.AMBIGUOUS, "proposal delayed");
            }
            Runnable action = beforeApply;
            beforeApply = () -> {};
            action.run();
            apply(command);
            if (responsesToDrop > 0) {
                responsesToDrop--;
                throw new StoreException(Reason.AMBIGUOUS, "response dropped");
            }
            return appliedIndex();
        }

        private void apply(byte[] command) {
            replica.apply(appliedIndex(), new Term(1), command);
        }

        @Override
        public LogIndex readIndex(Duration timeout) {
            return appliedIndex();
        }

        private LogIndex appliedIndex() {
            return new LogIndex(appended.size());
        }

        @Override
        public Leadership leadership() {
            throw new UnsupportedOperationException("the fake log has no leadership");
        }

        @Override
        public void close() {}
    }
}
