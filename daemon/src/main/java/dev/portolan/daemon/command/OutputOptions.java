package dev.portolan.daemon.command;

import dev.portolan.model.resource.Json;

import picocli.CommandLine.Option;

/** The {@code --output} option of commands that print either a table or JSON. */
final class OutputOptions {
    enum Format {
        TABLE,
        JSON
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "table|json",
            description = "The output format (default: table).")
    private Format format = Format.TABLE;

    boolean isJson() {
        return format == Format.JSON;
    }

    String render(Object value, String text) {
        return isJson() ? Json.tree(value).toPrettyString() : text.stripTrailing();
    }
}
