package dev.portolan.chaos;

import dev.portolan.chaos.api.ApiChaos;
import dev.portolan.chaos.control.ControlChaos;
import dev.portolan.chaos.control.ControlSoak;
import dev.portolan.chaos.dns.DnsChaos;
import dev.portolan.chaos.fencing.FencingChaos;
import dev.portolan.chaos.tenants.TenantsChaos;

import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * {@code portolan chaos SUITE}: the entry point for long runs of the fault injection and fuzzing
 * suites.
 */
@Command(
        name = "chaos",
        description = "Run long fault injection and fuzzing tests.",
        subcommands = {
            ApiChaos.class,
            ControlChaos.class,
            ControlSoak.class,
            DnsChaos.class,
            FencingChaos.class,
            TenantsChaos.class
        })
public final class ChaosCommand {
    private ChaosCommand() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new ChaosCommand()).execute(arguments));
    }
}
