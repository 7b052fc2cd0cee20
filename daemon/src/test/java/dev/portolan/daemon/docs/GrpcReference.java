package dev.portolan.daemon.docs;

import static dev.portolan.daemon.docs.MarkdownPage.code;
import static dev.portolan.daemon.docs.MarkdownPage.link;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Generates the gRPC reference from the proto files: a table of methods for each service, and the
 * commented fields of each message. It reads the text, because compiled descriptors lack comments.
 */
final class GrpcReference {
    private static final String COMMENT = "(?m)((?:^ *//.*\\n)*)";
    private static final Pattern PACKAGE = Pattern.compile(COMMENT + "^package (.+);");
    private static final Pattern DEFINITION =
            Pattern.compile(COMMENT + "^((service|message|enum) (\\w+) \\{(?s:}|.*?^}))");
    private static final Pattern METHOD =
            Pattern.compile(
                    COMMENT + "^ +rpc (\\w+)\\((stream |)(.+)\\)\\s+returns \\((stream |)(.+)\\)");

    private GrpcReference() {}

    static MarkdownPage render(Path directory) throws IOException {
        var page =
                new MarkdownPage()
                        .block(
                                """
                                # gRPC API
                                Generate a client from the [proto files](../../grpc/src/main/proto). The [gRPC guide](../guides/grpc.md) shows how to connect and retry,
                                and [Access control](access.md#roles) lists the permissions that each method needs.
                                """);
        List<Path> files;
        try (var paths = Files.walk(directory)) {
            files = paths.filter(path -> path.toString().endsWith(".proto")).sorted().toList();
        }
        for (Path file : files) {
            addFile(page, Files.readString(file));
        }
        return page;
    }

    private static void addFile(MarkdownPage page, String proto) {
        var header = PACKAGE.matcher(proto).results().findFirst().orElseThrow();
        page.block("## " + header.group(2)).block(uncomment(header.group(1)));
        for (var definition : DEFINITION.matcher(proto).results().toList()) {
            page.block("### " + definition.group(4)).block(uncomment(definition.group(1)));
            if (definition.group(3).equals("service")) {
                page.table("Method", "Request", "Response", "Description");
                for (var method : METHOD.matcher(definition.group(2)).results().toList()) {
                    page.row(
                            code(method.group(2)),
                            method.group(3) + link(method.group(4)),
                            method.group(5) + link(method.group(6)),
                            uncomment(method.group(1)));
                }
            } else if (!definition.group(2).endsWith("{}")) {
                page.block("```proto\n" + fields(definition.group(2)) + "```");
            }
        }
    }

    /** Returns the body of a definition without the field numbers, which only stubs need. */
    private static String fields(String definition) {
        return definition
                .substring(definition.indexOf('\n') + 1, definition.lastIndexOf('}'))
                .replaceAll("(?m)^  | = \\d+(?=;$)", "");
    }

    private static String uncomment(String comment) {
        return comment.replaceAll("(?m)^ *// ?", "");
    }
}
