package dev.portolan.cli.command;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.cluster.ControlState;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code portolan take-over}: makes templates of the members' copies. */
@Command(
        name = "take-over",
        description =
                "Makes templates of stray copies, and of those that are newer than a restored"
                        + " backup.")
public final class TakeOverCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;

    @Parameters(
            paramLabel = "OBJECT",
            description =
                    "An object as `strays` or `resume --dry-run` lists it, such as"
                            + " 'deployments.apps shop/web' (default: all).")
    private List<String> objects = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        try (ControlClient control = server.connect()) {
            change.begin("run `portolan resume --dry-run`");
            var client = new ControlStateClient(control);
            client.request(
                    Map.of("takeOver", objects.isEmpty() ? List.of(ControlState.ALL) : objects));
            Map<String, String> refusals =
                    client.await(state -> state.spec().takeOver().isEmpty())
                            .status()
                            .notTakenOver();
            var text =
                    new StringBuilder(
                            refusals.isEmpty() ? "taken over\n" : "taken over, except:\n");
            refusals.forEach(
                    (object, reason) -> text.append("  %s: %s\n".formatted(object, reason)));
            text.append(
                    "To see what is left, run `portolan strays`, or after a restore `portolan"
                            + " resume --dry-run`.\n");
            output.print(Map.of("notTakenOver", refusals), text.toString());
            return refusals.isEmpty() ? 0 : 1;
        }
    }
}
