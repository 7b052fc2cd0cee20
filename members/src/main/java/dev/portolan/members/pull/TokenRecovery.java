package dev.portolan.members.pull;

import dev.portolan.members.FederationUid;
import dev.portolan.members.connect.FailureLog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.ResourceKey;

import io.vertx.core.Vertx;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The agent's loop in push mode. The leader renews its token with that token, so it is locked out
 * after a long outage, or the restore of an old backup. While no leader renews its Lease in the
 * member, this loop offers the control cluster a new token. One thread calls {@link #run}.
 */
public final class TokenRecovery {
    /** The time between two looks at the Lease, in which a leader renews it several times. */
    public static final Duration INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(TokenRecovery.class);

    private final MemberConnection member;
    private final ResourceKey lease;
    private final List<URI> nodes;
    private final AgentRegistration registration;
    private final FailureLog failures = new FailureLog(LOG, "token-offer");

    /**
     * @param member the connection to the agent's own cluster
     */
    public TokenRecovery(
            MemberConnection member, FederationUid federation, PullOptions options, Vertx vertx) {
        this.member = member;
        lease = federation.leaderLease();
        nodes = options.controlNodes();
        registration = new AgentRegistration(member, options, vertx);
    }

    /** Runs until the thread is interrupted. */
    public void run(Duration interval) throws InterruptedException {
        Optional<String> lastVersion = Optional.empty();
        for (int offers = 0; ; Thread.sleep(interval)) {
            try {
                Optional<String> version = Optional.of(readLeaseVersion());
                if (version.equals(lastVersion)) {
                    var _ =
                            registration.register(
                                    nodes.get(Math.floorMod(offers++, nodes.size())),
                                    Instant.EPOCH);
                }
                lastVersion = version;
                failures.succeeded();
            } catch (IOException | MemberException e) {
                failures.failed(e);
            }
        }
    }

    /** Returns an empty string if there is no Lease. */
    private String readLeaseVersion() {
        MemberApi.Response response =
                member.api()
                        .get(
                                "apis/coordination.k8s.io/v1/namespaces/"
                                        + lease.namespace()
                                        + "/leases/"
                                        + lease.name());
        return response.code() == 404
                ? ""
                : member.api()
                        .requireSuccess("read " + lease, response)
                        .text("metadata", "resourceVersion");
    }
}
