package dev.portolan.members.agent;

import dev.portolan.members.connect.FailureLog;
import dev.portolan.members.connect.VertxFutures;
import dev.portolan.model.cluster.AgentStatus;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.version.PortolanVersion;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.dns.DnsClient;
import io.vertx.core.dns.DnsClientOptions;
import io.vertx.core.dns.DnsException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Publishes the agent's version and probe address, and whether {@code clusterset.local} resolves
 * from its pod. The query is the schema version record of the multicluster DNS specification
 * (KEP-1645).
 */
public final class AgentSelfCheck {
    private static final Logger LOG = LoggerFactory.getLogger(AgentSelfCheck.class);
    private static final String VERSION_RECORD = "dns-version.clusterset.local";
    private static final Duration INTERVAL = Duration.ofSeconds(20);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private final KubernetesAgentApi api;
    private final Vertx vertx;
    private final String nodeAddress;
    private final FailureLog failures = new FailureLog(LOG, "agent-status");

    /**
     * @param nodeAddress the IP address of the agent's node
     */
    public AgentSelfCheck(KubernetesAgentApi api, Vertx vertx, String nodeAddress) {
        this.api = api;
        this.vertx = vertx;
        this.nodeAddress = nodeAddress;
    }

    /** Checks until the thread is interrupted. */
    public void run() throws InterruptedException {
        while (true) {
            Thread.sleep(check() ? INTERVAL : RETRY_INTERVAL);
        }
    }

    private boolean check() throws InterruptedException {
        try {
            String error = dnsError(vertx, new DnsClientOptions(), VERSION_RECORD);
            var status =
                    new AgentStatus(
                            new Gateway(nodeAddress, api.readNodePort()),
                            error,
                            error.isEmpty()
                                    && dnsError(vertx, new DnsClientOptions(), LocalResolver.MARKER)
                                            .isEmpty(),
                            Optional.empty(),
                            Optional.empty(),
                            PortolanVersion.CURRENT);
            api.writeStatus(status);
            failures.succeeded();
            return status.dnsError().isEmpty();
        } catch (MemberException | IllegalArgumentException e) {
            failures.failed(e);
            return false;
        }
    }

    /**
     * Returns the reason why the lookup fails, or an empty string. The text is stable across
     * retries, because each change is a write to the replicated log.
     */
    static String dnsError(Vertx vertx, DnsClientOptions server, String name)
            throws InterruptedException {
        // Each query gets a new source port. Retries from one port would keep a conntrack entry
        // alive that leads to a DNS pod which is gone.
        DnsClient resolver =
                vertx.createDnsClient(server.setQueryTimeout(QUERY_TIMEOUT.toMillis()));
        // If the client closes before its query has ended, Vert.x logs a stack trace.
        Future<List<String>> query = resolver.resolveTXT(name).eventually(resolver::close);
        try {
            List<String> records = VertxFutures.await(query, QUERY_TIMEOUT);
            return records.isEmpty() ? "the cluster DNS has no record " + name : "";
        } catch (IOException e) {
            return e.getCause() instanceof DnsException dnsFailure
                    ? "the cluster DNS answers " + dnsFailure.code().name() + " for " + name
                    : "the cluster DNS does not answer for " + name;
        }
    }
}
