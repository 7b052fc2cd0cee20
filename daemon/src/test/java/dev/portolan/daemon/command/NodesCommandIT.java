package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.MemoryStore;
import dev.portolan.daemon.command.ServedCommands.Run;
import dev.portolan.model.control.ControlCluster.Refused.Reason;
import dev.portolan.model.fixture.FakeControlCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/**
 * Tests the {@code portolan nodes} commands over TLS against a fake control cluster.
 */
class NodesCommandIT {
    private final FakeControlCluster cluster = new FakeControlCluster();
    @TempDir private Path home;

    private ServedCommands commands;

    @BeforeEach
    void serve() {
        commands = new ServedCommands(home, new MemoryStore(), cluster, target -> target.write(0));
    }

    @AfterEach
    void close() throws Exception {
        commands.close();
    }

    @Test
    void listsTheNodesForPeople() {
        assertThat(commands.call("nodes").out())
                .isEqualTo(
                        """
                          NODE  ADDRESS        ROLE     BEHIND  LAST CONTACT
                          a     10.0.0.1:7443  leader   0       now
                          b     10.0.0.2:7443  voter    42      12 s ago
                          c     10.0.0.3:7443  joining  70000   now

                          Writes need 2 of 2 votes.
                        """);
    }

    @Test
    void saysWhenNoLeaderIsReached() {
        cluster.loseLeader();

        assertThat(commands.call("nodes").out())
                .contains("  a     10.0.0.1:7443  voter    ?       ?\n")
                .contains("Node b cannot reach a leader");
    }

    @Test
    void listsTheNodesForPrograms() {
        assertThat(commands.call("nodes", "-o", "json").out())
                .startsWith("{")
                .contains(
                        """
                          }, {
                            "name" : "b",
                            "address" : "10.0.0.2:7443",
                            "role" : "voter",
                            "entriesBehind" : 42,
                            "silentMillis" : 12000
                          }, {
                        """);
    }

    @Test
    void changesTheNodes() {
        assertThat(commands.call("nodes", "add", "d=10.0.0.4:7443").out()).startsWith("added node d");
        assertThat(commands.call("nodes", "add", "e=[fd00::5]:7443").exit()).isZero();
        assertThat(commands.call("nodes", "remove", "b").out()).startsWith("removed node b");
        assertThat(commands.call("nodes", "remove", "b", "--force").exit()).isZero();
        assertThat(commands.call("nodes", "transfer").out()).isEqualTo("b is the leader\n");
        assertThat(commands.call("nodes", "transfer", "a").out()).isEqualTo("a is the leader\n");

        assertThat(cluster.asked())
                .containsExactly(
                        "add d at 10.0.0.4:7443",
                        "add e at [fd00::5]:7443",
                        "remove b",
                        "remove b by force",
                        "transfer to any",
                        "transfer to a");
    }

    @Test
    void saysWhyNot() {
        cluster.refuse(Reason.UNSAFE, "a is the only node that votes");

        assertThat(commands.call("nodes", "remove", "a"))
                .isEqualTo(new Run(1, "", "error: a is the only node that votes\n"));
        assertThat(commands.call("nodes", "add", "10.0.0.4:7443").err())
                .contains("is not NAME=HOST:PORT");
        assertThat(commands.call("nodes", "add", "d=10.0.0.4").err())
                .contains("is not an address with a port");
    }
}
