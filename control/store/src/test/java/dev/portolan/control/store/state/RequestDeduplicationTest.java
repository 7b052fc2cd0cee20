package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Tests that a request is applied at most once, and is refused when the state machine can no longer
 * tell whether it was applied.
 */
class RequestDeduplicationTest {
    private static final int STEPS = 300;
    private static final ResourceKey KEY =
            new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), "last-writer");

    private FederationState state = FederationState.empty();
    private final Map<String, Integer> applyCounts = new TreeMap<>();

    @BeforeEach
    void createObject() {
        state = state.apply(transact(Write.create(KEY, Document.parse("{}")))).next();
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void neverAppliesRequestTwiceUnderRandomRetries(long seed) {
        Random random = new Random(seed);
        List<CommandRequest> sent = new ArrayList<>();
        List<String> clients = new ArrayList<>();
        Map<String, Long> sequences = new HashMap<>();
        Map<RequestId, StoreResult> firstResults = new HashMap<>();
        setLimits(1 + random.nextInt(8), 1 + random.nextInt(4));
        clients.add(openSession());
        for (int i = 0; i < STEPS; i++) {
            switch (random.nextInt(12)) {
                case 0 -> clients.add(openSession());
                case 1 -> state = SnapshotCodec.decode(SnapshotCodec.encode(state));
                case 2 -> setLimits(1 + random.nextInt(8), 1 + random.nextInt(4));
                case 3, 4, 5, 6 -> {
                    if (!sent.isEmpty()) {
                        retry(sent.get(random.nextInt(sent.size())), firstResults);
                    }
                }
                default -> {
                    String client = clients.get(random.nextInt(clients.size()));
                    CommandRequest request = write(client, sequences.merge(client, 1L, Long::sum));
                    sent.add(request);
                    boolean hasSession = state.hasSession(client);
                    // A request skipped here may arrive later as a retry.
                    if (random.nextInt(4) > 0) {
                        StoreResult result = apply(request);
                        assertThat(result instanceof StoreResult.RequestExpired)
                                .isEqualTo(!hasSession);
                        firstResults.put(request.id(), result);
                    }
                }
            }
        }
        assertThat(applyCounts.values()).allMatch(times -> times == 1);
        firstResults.forEach((id, result) ->
                assertThat(applyCounts.containsKey(id.toString()))
                        .as("%s had result %s", id, result)
                        .isEqualTo(result instanceof StoreResult.WriteResult));
    }

    @Test
    void refusesRequestOutsideDeduplicationWindow() {
        setLimits(2, 9);
        String client = openSession();
        CommandRequest late = write(client, 1);
        apply(write(client, 2));
        apply(write(client, 3));

        assertThat(apply(late)).isEqualTo(new StoreResult.RequestExpired(late.id()));
        assertThat(applyCounts).containsOnlyKeys(client + "/2", client + "/3");
    }

    @Test
    void evictedRequestStaysExpiredAfterLimitsGrow() {
        setLimits(1, 9);
        String client = openSession();
        CommandRequest first = write(client, 1);
        apply(first);
        apply(write(client, 2));
        setLimits(1000, 9);

        assertThat(apply(first)).isEqualTo(new StoreResult.RequestExpired(first.id()));
    }

    @Test
    void refusesRequestsOfEvictedSession() {
        setLimits(9, 1);
        String client = openSession();
        CommandRequest first = write(client, 1);
        apply(first);
        String other = openSession();

        assertThat(apply(first)).isEqualTo(new StoreResult.RequestExpired(first.id()));
        assertThat(apply(write(client, 2))).isInstanceOf(StoreResult.RequestExpired.class);
        assertThat(apply(write(other, 1))).isInstanceOf(StoreResult.WriteResult.class);
    }

    @Test
    void sessionThatEvictsItselfStaysEvicted() {
        String client = openSession();
        CommandRequest first = write(client, 1);
        apply(first);
        openSession();
        var oneSession = new StoreCommand.Configure(RetentionLimits.INITIAL.withRequests(9, 1));

        assertThat(apply(new CommandRequest(new RequestId(client, 2), oneSession)))
                .isEqualTo(StoreResult.DONE);
        assertThat(apply(first)).isEqualTo(new StoreResult.RequestExpired(first.id()));
    }

    @Test
    void neverReusesSessionNames() {
        setLimits(9, 1);
        String first = openSession();
        openSession();

        assertThat(openSession()).isNotEqualTo(first);
    }

    @Test
    void refusesRequestWithoutASession() {
        CommandRequest request = write("unknown", 1);

        assertThat(apply(request)).isEqualTo(new StoreResult.RequestExpired(request.id()));
        assertThat(applyCounts).isEmpty();
    }

    private void retry(CommandRequest request, Map<RequestId, StoreResult> firstResults) {
        StoreResult retryResult = apply(request);
        StoreResult firstResult = firstResults.putIfAbsent(request.id(), retryResult);
        if (firstResult != null) {
            assertThat(retryResult)
                    .as("%s again", request.id())
                    .isIn(firstResult, new StoreResult.RequestExpired(request.id()));
        }
    }

    private StoreResult apply(CommandRequest request) {
        StateTransition transition = state.apply(request);
        state = transition.next();
        for (WatchEvent event : transition.events()) {
            applyCounts.merge(event.object().content().text("by"), 1, Integer::sum);
        }
        return transition.result();
    }

    private String openSession() {
        StateTransition transition =
                state.apply(
                        new CommandRequest(
                                new RequestId("opening", 1), new StoreCommand.OpenSession("node")));
        state = transition.next();
        return ((StoreResult.SessionOpened) transition.result()).client();
    }

    private void setLimits(int perClient, int clients) {
        state =
                state.apply(
                                new StoreCommand.Configure(
                                        RetentionLimits.INITIAL.withRequests(perClient, clients)))
                        .next();
    }

    private static CommandRequest write(String client, long sequence) {
        RequestId id = new RequestId(client, sequence);
        Document content = Document.parse("{\"by\": \"" + id + "\"}");
        return new CommandRequest(id, transact(new Write.Update(KEY, content, Optional.empty())));
    }

    private static StoreCommand transact(Write write) {
        return new StoreCommand.Transact(List.of(write));
    }
}
