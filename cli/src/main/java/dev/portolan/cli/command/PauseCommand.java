package dev.portolan.cli.command;

import dev.portolan.cli.client.ControlClient;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.Map;
import java.util.concurrent.Callable;

/** {@code portolan pause}: stops changes to workloads in all members. */
@Command(
        name = "pause",
        description =
                "Stops changes to workloads in all members. Endpoints, backups and requested"
                        + " failovers go on.")
public final class PauseCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;

    @Override
    public Integer call() {
        try (ControlClient control = server.connect()) {
            change.begin("run `portolan status`");
            new ControlStateClient(control).request(Map.of("paused", true));
            output.print(
                    Map.of("paused", true),
                    "paused; nothing fails over by itself until you run `portolan resume`\n");
        }
        return 0;
    }
}
