package dev.portolan.model.autoscale;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;

/**
 * The scale subresource of the control cluster's objects. It acts with Portolan's credentials, and
 * reaches what Kubernetes' autoscaler reaches: namespaced objects whose kind has that subresource.
 * Thread-safe; calls block.
 */
public interface ScaleClient {
    /** An object and its desired replica count. */
    record Scale(StoredObject object, int replicas) {}

    /** A refusal, with the API server's message. */
    final class ScaleException extends Exception {
        public ScaleException(String message) {
            super(message);
        }
    }

    /** Reads a count from this node's copy of the store. */
    Scale get(Namespace namespace, ScaleTarget target) throws ScaleException;

    /**
     * Writes a count through admission, as {@code kubectl scale} does.
     *
     * @throws ScaleException also if the object was replaced or scaled since {@code current} was
     *     read
     */
    void update(Scale current, int replicas) throws ScaleException;
}
