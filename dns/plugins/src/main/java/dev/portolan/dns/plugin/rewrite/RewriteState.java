package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;

/** The current form of a query as it passes through the rewrite rules. Not thread-safe. */
final class RewriteState {
    private final Request request;
    private Query query;
    private MatchableName name;

    RewriteState(Request request) {
        this.request = request;
        this.query = request.query();
        this.name = new MatchableName(query.name());
    }

    /** Returns the original request. */
    Request request() {
        return request;
    }

    Query query() {
        return query;
    }

    MatchableName name() {
        return name;
    }

    void rename(DomainName newName) {
        query = query.withQuestion(newName, query.type());
        name = new MatchableName(newName);
    }

    /** Replaces the query with one for the same name. Use {@link #rename} to change the name. */
    void setQuery(Query newQuery) {
        query = newQuery;
    }
}
