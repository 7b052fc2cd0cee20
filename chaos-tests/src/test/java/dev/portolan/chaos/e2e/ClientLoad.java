package dev.portolan.chaos.e2e;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients that create ConfigMaps through a {@link HelmRelease}'s load balancer and query the
 * members' CoreDNS, until they are closed. Read the results after that.
 */
final class ClientLoad implements AutoCloseable {
    private static final Duration QUERY_INTERVAL = Duration.ofMillis(100);

    final Queue<String> acknowledgedWrites = new ConcurrentLinkedQueue<>();
    final Queue<String> failedWrites = new ConcurrentLinkedQueue<>();
    final AtomicInteger queries = new AtomicInteger();
    final AtomicInteger retriedQueries = new AtomicInteger();

    /** The responses of queries whose retry failed too. */
    final Queue<String> failedQueries = new ConcurrentLinkedQueue<>();

    private final LabFederation lab;
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private volatile boolean closed;

    ClientLoad(LabFederation lab) {
        this.lab = lab;
    }

    /**
     * Starts a client that keeps each connection for 100 writes, so that it still uses a pod that
     * is terminating.
     */
    void write(HelmRelease release, String token, String httpVersion) {
        List<String> curl =
                lab.inLabNetwork(
                        ExternalPrograms.require("curl").toString(),
                        httpVersion,
                        "--silent",
                        "--show-error",
                        "--max-time",
                        "20",
                        "--rate",
                        "8/s",
                        "--cacert",
                        release.pki().resolve("ca.crt").toString(),
                        "--oauth2-bearer",
                        token,
                        "--write-out",
                        "\\n",
                        "--json",
                        "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\":"
                                + " {\"generateName\": \"load-\"}}",
                        "https://"
                                + release.address()
                                + ":8443/api/v1/namespaces/default/configmaps?fieldManager=load-[1-100]");
        repeat(() -> {
            CommandResult batch = CommandResult.run(curl, "");
            failedWrites.addAll(batch.err().lines().toList());
            batch.out()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .map(Document::parse)
                    .forEach(response -> {
                        if (response.kind().equals("ConfigMap")) {
                            acknowledgedWrites.add(response.name());
                        } else {
                            failedWrites.add(response.toJson());
                        }
                    });
        });
    }

    /** Starts a client that expects one address for a name, and retries a failed query once. */
    void query(String server, String name, String expected) {
        repeat(() -> {
            queries.incrementAndGet();
            if (!dig(lab, server, name).equals(expected)) {
                retriedQueries.incrementAndGet();
                String retry = dig(lab, server, name);
                if (!retry.equals(expected)) {
                    failedQueries.add(server + ": " + retry);
                }
            }
            LockSupport.parkNanos(QUERY_INTERVAL.toNanos());
        });
    }

    /** Sends one query, with the timeout of the C library's resolver. */
    static String dig(LabFederation lab, String server, String name) {
        return CommandResult.run(
                        lab.inLabNetwork(
                                ExternalPrograms.require("dig").toString(),
                                "+short",
                                "+tries=1",
                                "+timeout=5",
                                "@" + server,
                                name),
                        "")
                .out()
                .strip();
    }

    private void repeat(Runnable step) {
        clients.add(
                CompletableFuture.runAsync(
                        () -> {
                            while (!closed) {
                                step.run();
                            }
                        },
                        Thread::startVirtualThread));
    }

    @Override
    public void close() {
        closed = true;
        clients.forEach(CompletableFuture::join);
    }

    @Override
    public String toString() {
        return "%d writes acknowledged, %d failed; %d queries, %d retried, %d failed"
                .formatted(
                        acknowledgedWrites.size(),
                        failedWrites.size(),
                        queries.get(),
                        retriedQueries.get(),
                        failedQueries.size());
    }
}
