package dev.portolan.daemon.command;

import dev.portolan.cli.client.InputFile;
import dev.portolan.cli.command.OutputOptions;
import dev.portolan.config.ConfigProblem;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code portolan config}: validates settings without starting a node. */
@Command(
        name = "config",
        description = "Validates a control node's settings.",
        subcommands = ConfigCommand.Check.class)
public final class ConfigCommand {
    record CheckResult(String file, boolean valid, List<ConfigProblem> problems) {}

    /**
     * {@code portolan config check FILE}: exits with 0 if the settings are valid; otherwise prints
     * every error and exits with 1.
     */
    @Command(
            name = "check",
            description = "Validates a settings file and prints every error with its line number.")
    static final class Check implements Callable<Integer> {
        @Mixin private OutputOptions output;

        @Parameters(paramLabel = "FILE", description = "The YAML settings file.")
        private Path file;

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "Overrides a setting, for example --set api.listen=0.0.0.0:9443.")
        private Map<String, String> overrides = Map.of();

        @Override
        public Integer call() throws IOException {

            ConfigSources sources =
                    new ConfigSources(
                            file.toString(), InputFile.read(file), System.getenv(), overrides);
            return switch (ConfigReader.read(sources)) {
                case ConfigResult.Valid valid -> {
                    output.print(
                            new CheckResult(file.toString(), true, List.of()),
                            file + ": ok, node " + valid.config().node().name());
                    yield 0;
                }
                case ConfigResult.Invalid invalid -> {
                    output.printProblems(invalid.describe());
                    output.print(new CheckResult(file.toString(), false, invalid.problems()), "");
                    yield 1;
                }
            };
        }
    }
}
