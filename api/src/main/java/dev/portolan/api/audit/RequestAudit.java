package dev.portolan.api.audit;

import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;

/** The audit record of one request in progress. Thread-safe; only the first completion counts. */
public interface RequestAudit {
    /** The record of a request that is not logged. */
    RequestAudit NONE = new RequestAudit() {};

    /** The status that is logged if the client disconnects before the response. */
    int CLIENT_CLOSED_REQUEST = 499;

    /** Records the request body. May parse it, so do not call this on an event loop. */
    default void recordRequestBody(ApiRequest request) {}

    /** Adds an annotation, unless the event has one with this key. */
    default void addAnnotation(String key, String value) {}

    /** Logs the start of a long-running response. */
    default void responseStarted() {}

    /** Logs the end of the request, with the response. */
    default void completed(ApiResponse.Buffered response) {}

    /**
     * Logs the end of a request whose response is not recorded, with its HTTP status or the
     * equivalent.
     */
    default void completed(int code) {}
}
