package dev.portolan.daemon.command;

import dev.portolan.config.LogFormat;
import dev.portolan.telemetry.JsonLogs;

import picocli.CommandLine.Option;

/** The {@code --log-format} option of the long-running commands that read no settings file. */
final class LogFormatOption {
    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            defaultValue = "${env:PORTOLAN_TELEMETRY_LOG_FORMAT:-text}",
            description =
                    "The format of the log, text or json (default: the"
                            + " PORTOLAN_TELEMETRY_LOG_FORMAT variable, then text).")
    private LogFormat format = LogFormat.TEXT;

    /** Applies the format to this process; the arguments are those of {@link JsonLogs#enable}. */
    void apply(String service, String node) {
        if (format == LogFormat.JSON) {
            JsonLogs.enable(service, node);
        }
    }
}
