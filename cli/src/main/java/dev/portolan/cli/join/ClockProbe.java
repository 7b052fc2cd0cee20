package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.resource.Document;

import java.time.Instant;

/**
 * A request that reads an API server's clock: a dry-run create, whose response carries a {@code
 * creationTimestamp}.
 */
final class ClockProbe {
    static final String PATH = "api/v1/namespaces/portolan-system/configmaps?dryRun=All";
    static final Document REQUEST =
            Document.parse(
                    """
                    {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"generateName": "clock-"}}
                    """);

    private ClockProbe() {}

    static Instant read(Document created) {
        return created.createdAt()
                .orElseThrow(() ->
                        new ClientException("the API server's response has no creationTimestamp"));
    }
}
