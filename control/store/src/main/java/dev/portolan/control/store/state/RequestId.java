package dev.portolan.control.store.state;

/**
 * The unique ID of a request. Retries reuse it, so that the state machine applies the request at
 * most once.
 *
 * @param client the session name, which belongs to one run of one process and is never reused
 * @param sequence the request's number within the session, starting at 1
 */
public record RequestId(String client, long sequence) {
    public RequestId {
        if (client.isEmpty() || sequence < 1) {
            throw new IllegalArgumentException(
                    "a request ID needs a client name and a positive sequence number, not "
                            + client
                            + "/"
                            + sequence);
        }
    }

    @Override
    public String toString() {
        return client + "/" + sequence;
    }
}
