package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberConnection.WriteGuard;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The only way for a control loop to delete an object in a member, or to take replicas from it.
 * Each write needs a {@link RemovalCause}, which is logged and counted. Calls block, and throw the
 * {@code MemberException} of the connection. Thread-safe.
 */
public record RemovalGate(MemberConnection connection, Term term, MemberWriteObserver observer) {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalGate.class);

    /** Deletes an object if it exists, with the objects that it owns. */
    public void delete(ResourceKey key, RemovalCause cause, WriteGuard guard) {
        send(key, cause, () -> connection.delete(key, term, matching(key, cause, guard)));
    }

    /** Deletes an object if it exists, and leaves the objects that it owns. */
    void deleteAndOrphan(ResourceKey key, RemovalCause cause, WriteGuard guard) {
        send(key, cause, () -> connection.deleteAndOrphan(key, term, matching(key, cause, guard)));
    }

    /** Applies the manifest of a copy, unless that would take replicas away without a cause. */
    Document apply(CopyPlan.Apply apply, Document body, ApplyContext context, WriteGuard guard) {
        Optional<RemovalCause> cause =
                apply.cached()
                        .filter(_ -> apply.scalesDown() && !apply.autoscaled())
                        .map(copy ->
                                RemovalRule.ofScaleDown(apply.key(), copy, context)
                                        .orElseThrow(() ->
                                                MemberException.refused(
                                                        connection.member(),
                                                        "keeps its replicas, because no recorded"
                                                                + " cause removes them")));
        Document live = connection.apply(body, apply.cached(), term, guard);
        cause.ifPresent(found -> report("scaled-down", apply.key(), found));
        return live;
    }

    /** A cause that is about the object itself, or its template, spares a namesake. */
    static WriteGuard matching(ResourceKey key, RemovalCause cause, WriteGuard guard) {
        TemplateRef source = cause.source();
        return live -> {
            boolean isNamesake =
                    source.key().equals(key)
                            && !source.uid().equals(live.uid())
                            && !source.equals(ManagedMetadata.templateOf(key, live));
            return guard.reasonToRefuse(live)
                    .or(() -> Optional.of("has been replaced").filter(_ -> isNamesake));
        };
    }

    /** Reports within the observed write, so that the line with the cause is in its trace. */
    private void send(ResourceKey key, RemovalCause cause, BooleanSupplier request) {
        observer.observe(
                "delete",
                connection.member(),
                key,
                () -> {
                    boolean deleted = request.getAsBoolean();
                    if (deleted) {
                        report("deleted", key, cause);
                    }
                    return deleted;
                });
    }

    private void report(String event, ResourceKey key, RemovalCause cause) {
        LOG.info(
                "event={} member={} object=\"{}\" cause={} uid={} why=\"{}\"",
                event,
                connection.member(),
                key,
                cause.reason(),
                cause.source().uid(),
                cause.message());
        observer.onRemoved(cause);
    }
}
