package dev.portolan.demo;

import dev.portolan.cli.client.ClientException;
import dev.portolan.config.PortolanConfig;

import java.nio.file.Path;

/**
 * The options of {@code portolan demo}.
 *
 * @param nodes the number of control nodes, 1 or 3
 * @param engine the engine that replicates their state
 * @param story true to run the scripted outage and exit
 * @param manifests the directory of manifests to apply
 */
public record DemoOptions(int nodes, PortolanConfig.Engine engine, boolean story, Path manifests) {
    public DemoOptions {
        if (nodes != 1 && nodes != 3) {
            throw new ClientException("--nodes must be 1 or 3, not " + nodes);
        }
    }
}
