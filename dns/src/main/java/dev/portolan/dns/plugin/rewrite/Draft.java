package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

/**
 * The current form of a query as it passes through the rewrite rules. Not thread-safe.
 */
final class Draft {
    private final Request request;
    private Query query;
    private Subject name;

    Draft(Request request) {
        this.request = request;
        this.query = request.query();
        this.name = new Subject(query.name());
    }

    /**
 * Returns the original request.
 */
    Request request() {
        return request;
    }

    Query query() {
        return query;
    }

    Subject name() {
        return name;
    }

    void rename(DomainName other) {
        query = query.about(other, query.type());
        name = new Subject(other);
    }

    /**
 * Replaces the query with one for the same name. Use {@link #rename} to change the name.
 */
    void change(Query other) {
        query = other;
    }
}
