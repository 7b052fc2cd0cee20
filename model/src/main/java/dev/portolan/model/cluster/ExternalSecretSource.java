package dev.portolan.model.cluster;

import java.io.IOException;
import java.util.Map;

/**
 * The port to a store of members' credentials outside the control cluster. Thread-safe; calls
 * block.
 */
@FunctionalInterface
public interface ExternalSecretSource {
    ExternalSecretSource NONE =
            _ -> {
                throw new IOException("the control node has no setting vault.address");
            };

    /**
     * Returns the current values at a path.
     *
     * @throws IOException with a message for the operator, which quotes no value
     */
    Map<String, String> read(String path) throws IOException;
}
