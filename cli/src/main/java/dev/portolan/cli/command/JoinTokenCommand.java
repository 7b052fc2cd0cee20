package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.join.ManifestYaml;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * {@code portolan join-token NAME}: issues a registration token for an agent in pull mode. Needs no
 * access to the member cluster.
 */
@Command(
        name = "join-token",
        description =
                "Prints a Secret with a single-use registration token for a member's agent in pull"
                        + " mode.")
public final class JoinTokenCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;

    @Parameters(paramLabel = "NAME", description = "The member cluster.")
    private ClusterName name;

    @Option(
            names = "--ttl",
            paramLabel = "SECONDS",
            description = "The token's lifetime (default: ${DEFAULT-VALUE}).")
    private int ttlSeconds = 3600;

    @Override
    public Integer call() {
        if (ttlSeconds < 1) {
            throw new ClientException("--ttl must be at least 1 second");
        }
        try (var control = server.connect()) {
            var registry = new MemberRegistry(control);
            MemberCluster.Spec member = registry.require(name).spec();
            var secret =
                    member.credentialsRef()
                            .filter(_ -> member.mode() == ConnectionMode.Pull)
                            .orElseThrow(() ->
                                    new ClientException(
                                            "a join token needs `mode: Pull` and a credentialsRef"
                                                    + " in the spec of "
                                                    + name));
            change.begin("see whether the previous token still works, or just issue another");
            JoinToken token = registry.issueJoinToken(secret.key(), Duration.ofSeconds(ttlSeconds));
            output.printManifests(
                    List.of(
                            new ManifestYaml(
                                    "Apply this to " + name + " within " + ttlSeconds + " s.",
                                    List.of(token.memberSecret()))));
        }
        return 0;
    }
}
