package dev.portolan.dns.upstream;

import java.io.IOException;

/**
 * A response that does not repeat the query's ID and question. Many servers reject a query with a
 * bare header.
 */
public final class MismatchedResponseException extends IOException {
    MismatchedResponseException() {
        super("the response does not match the query");
    }
}
