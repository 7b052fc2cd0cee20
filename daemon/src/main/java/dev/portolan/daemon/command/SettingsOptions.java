package dev.portolan.daemon.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.InputFile;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The {@code --config} and {@code --set} options, which supply a control node's settings. */
final class SettingsOptions {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The YAML settings file. Without it, the built-in defaults apply.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Overrides a setting, for example --set api.listen=0.0.0.0:9443.")
    private Map<String, String> overrides = Map.of();

    /**
     * Reads and validates the settings from the file, the environment and the overrides.
     *
     * @param extraOverrides settings implied by other options, such as {@code --join}
     * @throws ClientException if the settings are invalid; the message lists every error
     */
    PortolanConfig read(Map<String, String> extraOverrides) throws IOException {
        String yaml = file.isPresent() ? InputFile.read(file.get()) : "";
        String sourceName = file.map(Path::toString).orElse("defaults");
        Map<String, String> allOverrides = new HashMap<>(overrides);
        allOverrides.putAll(extraOverrides);
        return validate(new ConfigSources(sourceName, yaml, System.getenv(), allOverrides));
    }

    /** Returns the settings, or throws a {@link ClientException} that lists every error. */
    static PortolanConfig validate(ConfigSources sources) {
        return switch (ConfigReader.read(sources)) {
            case ConfigResult.Valid valid -> valid.config();
            case ConfigResult.Invalid invalid ->
                    throw new ClientException("invalid settings:\n" + invalid.describe());
        };
    }
}
