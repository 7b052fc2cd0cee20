package dev.portolan.control.store.state;

/** The payload of a log entry: a command, and the ID by which retries are deduplicated. */
public record CommandRequest(RequestId id, StoreCommand command) {}
