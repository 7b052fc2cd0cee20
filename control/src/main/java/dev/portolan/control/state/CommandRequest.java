package dev.portolan.control.state;

/** The payload of a log entry: a command, and the ID by which retries are deduplicated. */
public record CommandRequest(RequestId id, StoreCommand command) {}
