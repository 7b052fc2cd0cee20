package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;

import picocli.CommandLine.Option;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** The {@code --yes} option of the commands that ask before they act. */
final class Confirmation {
    @Option(
            names = {"-y", "--yes"},
            description = "Proceeds without asking.")
    private boolean yes;

    void require(OutputOptions output) throws IOException {
        if (yes) {
            return;
        }
        PrintWriter prompt = output.progressWriter();
        prompt.print("Proceed? [y/N] ");
        prompt.flush();
        String answer =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine();
        if (answer == null || !answer.strip().matches("(?i)y|yes")) {
            throw new ClientException(
                    "not confirmed, so nothing was changed; in a script, pass --yes");
        }
    }
}
