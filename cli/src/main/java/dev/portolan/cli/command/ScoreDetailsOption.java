package dev.portolan.cli.command;

import dev.portolan.cli.report.VerdictTable;

import picocli.CommandLine.Option;

/** The {@code --details} option of the commands that print a scheduling decision. */
final class ScoreDetailsOption {
    @Option(
            names = "--details",
            description = "Also shows the weight and the measurement behind each score.")
    private boolean details;

    VerdictTable table() {
        return details ? VerdictTable.DETAILED : VerdictTable.BRIEF;
    }
}
