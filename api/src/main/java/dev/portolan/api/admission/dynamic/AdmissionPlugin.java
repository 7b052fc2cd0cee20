package dev.portolan.api.admission.dynamic;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.model.resource.Document;

import java.util.Optional;
import java.util.function.Supplier;

/** An admission step from another module, which runs after the mutating webhooks. Thread-safe. */
public interface AdmissionPlugin {
    AdmissionPlugin NONE = new AdmissionPlugin() {};

    /**
     * Admits a request. May block.
     *
     * @return the changed object, or empty to leave it as it is
     * @throws dev.portolan.api.protocol.ApiException if the request is denied
     */
    default Optional<ObjectNode> admit(AdmissionRequest request) {
        return Optional.empty();
    }

    /**
     * Checks the copy that overrides make of an admitted template, before a member gets it. A
     * failover waits for this, so it must call no server.
     *
     * @throws dev.portolan.api.protocol.ApiException if the copy is denied
     */
    default void validateCopy(Document template, Document copy) {}

    /**
     * Checks such a copy when a template or an override is written.
     *
     * @param previous the member's copy before the write, if it had one
     * @throws dev.portolan.api.protocol.ApiException if the copy is denied
     */
    default void validateChangedCopy(
            Document template, Supplier<Optional<Copy>> previous, Document copy) {}

    /** A template, and one member's copy of it. */
    record Copy(Document template, Document content) {}
}
