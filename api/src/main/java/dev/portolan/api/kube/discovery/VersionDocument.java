package dev.portolan.api.kube.discovery;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.ResponseJson;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The renderer of {@code /version}, which {@code kubectl version} prints as the server version. */
final class VersionDocument {
    private static final Pattern VERSION = Pattern.compile("v(\\d+)\\.(\\d+)\\..*");

    private VersionDocument() {}

    /**
     * Renders the document.
     *
     * @param gitVersion the Kubernetes version to report, such as {@code v1.34.3}
     */
    static ObjectNode of(String gitVersion) {
        Matcher matcher = VERSION.matcher(gitVersion);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "expected a Kubernetes version such as v1.34.3, but got \""
                            + gitVersion
                            + "\"");
        }
        return ResponseJson.newObject()
                .put("major", matcher.group(1))
                .put("minor", matcher.group(2))
                .put("gitVersion", gitVersion)
                .put("gitCommit", "")
                .put("gitTreeState", "clean")
                .put("buildDate", "1970-01-01T00:00:00Z")
                .put("goVersion", "")
                .put("compiler", "javac")
                .put("platform", "java");
    }
}
