package dev.portolan.daemon.command;

import dev.portolan.config.PortolanConfig;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A preflight check of the TLS files that a control node needs to join a running cluster. Without
 * the cluster's certificate authority, the node would generate its own, which no peer trusts.
 */
final class NodeJoinFiles {
    private NodeJoinFiles() {}

    /** Returns an error message for each missing file; empty unless {@code control.join} is set. */
    static List<String> missing(PortolanConfig config) {
        List<String> missing = new ArrayList<>();
        if (!config.control().join()) {
            return missing;
        }
        for (String name : List.of("ca.crt", "ca.key")) {
            Path file = config.api().pki().resolve(name);
            if (!Files.isReadable(file)) {
                missing.add(
                        "api.pki: "
                                + file
                                + " is missing: copy the entire directory from a running node");
            }
        }
        config.control()
                .tls()
                .ifPresent(tls -> {
                    checkReadable("control.tls.certificate", tls.certificate(), missing);
                    checkReadable("control.tls.key", tls.key(), missing);
                    checkReadable("control.tls.authority", tls.authority(), missing);
                });
        return missing;
    }

    private static void checkReadable(String setting, Path file, List<String> missing) {
        if (!Files.isReadable(file)) {
            missing.add(setting + ": " + file + " cannot be read");
        }
    }
}
