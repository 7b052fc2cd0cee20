package dev.portolan.cli.join;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Text edits of a Corefile that add and remove the server block that forwards {@code
 * clusterset.local} to Portolan.
 */
final class CorefileEdit {
    private static final String BEGIN = "# BEGIN portolan join";
    private static final String END = "# END portolan join";
    private static final Pattern MANAGED_BLOCK =
            Pattern.compile(BEGIN + ".*?" + END + "\n?", Pattern.DOTALL);
    private static final Pattern ZONE =
            Pattern.compile("^[^#\n]*clusterset\\.local", Pattern.MULTILINE);
    private static final Pattern CUSTOM_IMPORT =
            Pattern.compile("^\\s*import\\s+\\S*custom/\\*\\.server", Pattern.MULTILINE);
    private static final Pattern ROOT_PORT =
            Pattern.compile("^\\s*(?:dns://)?\\.:(\\d+)", Pattern.MULTILINE);

    private CorefileEdit() {}

    /** Returns the block for the port on which the Corefile serves the root zone. */
    static String block(String corefile, List<String> resolvers) {
        Matcher port = ROOT_PORT.matcher(corefile);
        return """
        %s
        clusterset.local:%s {
            errors
            forward . %s {
                policy sequential
            }
        }
        %s
        """
                .formatted(
                        BEGIN,
                        port.find() ? port.group(1) : "53",
                        String.join(" ", resolvers),
                        END);
    }

    static String withBlock(String corefile, String block) {
        String rest = withoutBlock(corefile);
        return rest + (rest.isEmpty() || rest.endsWith("\n") ? "" : "\n") + block;
    }

    static String withoutBlock(String corefile) {
        return MANAGED_BLOCK.matcher(corefile).replaceAll("");
    }

    /**
     * Returns true if the zone appears outside the managed block. CoreDNS fails to start with two
     * blocks for one zone.
     */
    static boolean servesZoneAlready(String corefile) {
        return ZONE.matcher(withoutBlock(corefile)).find();
    }

    /**
     * Returns true for AKS and k3s, which revert edits and import {@code coredns-custom} instead.
     */
    static boolean importsCustomServers(String corefile) {
        return CUSTOM_IMPORT.matcher(corefile).find();
    }
}
