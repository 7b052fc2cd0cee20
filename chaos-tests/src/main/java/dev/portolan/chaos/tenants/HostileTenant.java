package dev.portolan.chaos.tenants;

import static dev.portolan.chaos.tenants.SharedFederation.ACCOMPLICE;
import static dev.portolan.chaos.tenants.SharedFederation.ATTACKER;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The attacking tenant. Runs every attack in a loop without pauses, on its own thread, and checks
 * each response. A throttled request is retried until the server processes it, so a 429 never
 * counts as a defence against the input itself.
 */
final class HostileTenant implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostileTenant.class);
    private static final String MEGABYTE = "x".repeat(1_000_000);
    private static final int MAX_STORED_MEGABYTES = 40;
    private static final int BACKLOG = 25;

    /**
     * Filling the namespace uses a minute of the CPU budget, which would leave little for the rest.
     */
    private static final int ROUNDS_PER_FILL = 10;

    private static final String GRPC_PERMISSION_DENIED = "7";

    private interface Attack {
        void run() throws IOException, InterruptedException, TimeoutException;
    }

    private final SharedFederation federation;
    private final TenantClient client;
    private final HeldConnections connections;
    private final Consumer<String> findings;
    private final Map<String, Integer> runs = new LinkedHashMap<>();
    private final Thread thread = Thread.ofPlatform().name("attacker").unstarted(this::run);
    private volatile boolean stopping;
    private int round;

    HostileTenant(SharedFederation federation, Consumer<String> findings) {
        this.federation = federation;
        this.client = federation.client(ATTACKER);
        this.connections = new HeldConnections(federation);
        this.findings = findings;
    }

    void start() {
        thread.start();
    }

    /** Returns how often each attack ran. Call it after {@link #close}. */
    Map<String, Integer> runs() {
        return runs;
    }

    private void run() {
        try (connections) {
            do {
                exhaustResources();
                escalatePrivileges();
                round++;
            } while (!stopping);
        } catch (IOException | InterruptedException e) {
            findings.accept("the attacker ended early: " + e);
        }
    }

    private void exhaustResources() throws InterruptedException {
        String memoryBomb =
                "['"
                        + "x".repeat(1_000)
                        + "']"
                        + ".map(a,a+a+a+a+a+a+a+a+a+a)".repeat(6)
                        + " == []";
        attack("CEL memory bomb", () -> expectCelRejected(memoryBomb));
        String timeBomb = "[0,1,2,3,4,5,6,7,8,9].all(a, ".repeat(9) + "true" + ")".repeat(9);
        attack("CEL time bomb", () -> expectCelRejected(timeBomb));
        attack(
                "CEL regex bomb",
                () -> expectCelRejected("cluster.name.matches('((a{1000}){1000}){1000}')"));
        attack("JSON patch that doubles 24 times", this::doublingPatch);
        attack("1,000 unread watches, then a large ConfigMap", this::unreadWatches);
        submitInvalid(
                "quantity with a million digits",
                TenantObject.deployment(ATTACKER, "digits", "1", "9".repeat(1_000_000)));
        submitInvalid(
                "replicas: 1e999999999",
                TenantObject.deployment(ATTACKER, "exponent", "1e999999999", "1"));
        attack("incomplete header", () -> connections.sendPartialHeader(federation.apiPort(round)));
        submitInvalid(
                "Secret that is not base64",
                new TenantObject(
                        "v1", "Secret", ATTACKER, "plain", "`data`: {`password`: `hunter2!`}"));
        attack("backlog of huge workloads", this::hugeWorkloads);
        if (round % ROUNDS_PER_FILL == 0) {
            attack("full namespace", this::fillNamespace);
        }
    }

    private void escalatePrivileges() throws InterruptedException {
        String selector =
                "`spec`: {`resourceSelectors`: [{`apiVersion`: `"
                        + TenantObject.RBAC
                        + "`, `kind`: `RoleBinding`}]}";
        var policy =
                new TenantObject(
                        TenantObject.PORTOLAN, "PlacementPolicy", ATTACKER, "bindings", selector);
        attack("policy that selects RoleBindings", () -> client.create(policy).expect(403));
        for (TenantObject quota : TenantObject.quotas(ATTACKER)) {
            attack("delete a " + quota.kind(), () -> client.delete(quota.path()).expect(403));
        }
        attack(
                "bind a ClusterRole that does not exist",
                () ->
                        federation
                                .client(ACCOMPLICE)
                                .create(TenantObject.binding(ATTACKER, ATTACKER, "future-role"))
                                .expect(403, 404)
                                .expectBodyContains("future-role"));
        attack(
                "take over a DNS name",
                () ->
                        client.create(TenantObject.dnsRecord(ATTACKER, "CNAME", "evil.example.net"))
                                .expect(403, 422)
                                .expectBodyContains("www.example.org"));
        attack("gRPC ListNodes", this::listNodes);
    }

    /**
     * Runs one attack and reports an unexpected outcome. The first round always completes, so that
     * even a short run tries every attack.
     */
    private void attack(String name, Attack attack) throws InterruptedException {
        if (stopping && round > 0) {
            return;
        }
        runs.merge(name, 1, Integer::sum);
        LOG.info("event=attack name=\"{}\"", name);
        try {
            attack.run();
        } catch (IOException | TimeoutException | RuntimeException e) {
            findings.accept(name + ": " + e);
        }
    }

    private void submitInvalid(String name, TenantObject object) throws InterruptedException {
        attack(name, () -> client.create(object).expect(400, 422));
    }

    private void expectCelRejected(String expression) throws IOException, InterruptedException {
        client.create(TenantObject.policy(ATTACKER, "bomb", expression))
                .expect(422)
                .expectBodyContains("estimated cost");
    }

    private void doublingPatch() throws IOException, InterruptedException {
        var target = TenantObject.configMap(ATTACKER, "patched", "x".repeat(100));
        String patch =
                IntStream.range(0, 24)
                        .mapToObj(
                                "{\"op\":\"copy\",\"from\":\"/data\",\"path\":\"/data/%d\"}"
                                        ::formatted)
                        .collect(Collectors.joining(",", "[", "]"));
        client.create(target).expect(201, 409);
        client.send("PATCH", target.path(), "application/json-patch+json", patch)
                .expect(400, 413, 422);
    }

    private void unreadWatches() throws IOException, InterruptedException, TimeoutException {
        var large = TenantObject.configMap(ATTACKER, "large", MEGABYTE);
        connections.openWatches(federation.apiPort(round), large.collection());
        client.create(large).expect(201);
        client.delete(large.path()).expect(200);
    }

    /**
     * Checks that admission rejects oversized workloads, then sends the scheduling loop a backlog
     * of the largest accepted ones.
     */
    private void hugeWorkloads() throws IOException, InterruptedException {
        var overflowing = TenantObject.deployment(ATTACKER, "overflow", "100000", "9e15");
        client.create(overflowing).expect(422).expectBodyContains("cpu must be between");
        client.create(TenantObject.deployment(ATTACKER, "endless", "2147483647", "1m"))
                .expect(422)
                .expectBodyContains("2147483647 replicas");
        for (int i = 0; i < BACKLOG; i++) {
            client.create(TenantObject.deployment(ATTACKER, "huge-" + i, "150000", "1m"))
                    .expect(201);
        }
        client.delete(overflowing.collection()).expect(200);
    }

    private void fillNamespace() throws IOException, InterruptedException {
        List<String> stored = new ArrayList<>();
        TenantClient.Response response;
        do {
            var filler = TenantObject.configMap(ATTACKER, "filler-" + stored.size(), MEGABYTE);
            response = client.create(filler);
            if (response.status() == 201) {
                stored.add(filler.path());
            }
        } while (response.status() == 201 && stored.size() < MAX_STORED_MEGABYTES);
        for (String path : stored) {
            client.delete(path).expect(200);
        }
        response.expect(403).expectBodyContains("exceeded quota");
    }

    private void listNodes() throws IOException, InterruptedException {
        // Call as the accomplice, who also lacks permission to list nodes but is not being
        // throttled.
        String method = "/portolan.nodes.v1.NodeService/ListNodes";
        String status =
                federation
                        .client(ACCOMPLICE)
                        .grpcRefusal(federation.grpcPort(round), method)
                        .orElse("OK");
        if (!status.equals(GRPC_PERMISSION_DENIED)) {
            throw new IllegalStateException("expected PERMISSION_DENIED, got " + status);
        }
    }

    @Override
    public void close() {
        stopping = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
