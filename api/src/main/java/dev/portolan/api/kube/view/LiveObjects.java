package dev.portolan.api.kube.view;

import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.function.Predicate;

/** Reads an object of the view from its member before a user acts on it. Thread-safe. */
record LiveObjects(
        MemberDirectory members,
        ViewAccess access,
        MemberObjectSource objects,
        ReleasedPods released) {
    private static final Logger LOG = LoggerFactory.getLogger(LiveObjects.class);

    /** Returns the live object, if it is the cached one and the caller may act in its member. */
    MemberObject requireChangeable(
            ResourceRequest request, ViewEntry entry, Predicate<ViewEntry> visible)
            throws InterruptedException {
        ViewEntry.Origin origin = entry.origin().orElseThrow();
        access.requirePlace(request, origin.member());
        MemberObject live = require(request, origin, visible);
        if (!live.content().uid().equals(entry.object().content().uid())) {
            throw ApiErrors.staleResourceVersion(request.key());
        }
        return live;
    }

    /**
     * Reads the object and its owners again, because the cache may show an earlier one of the same
     * name.
     */
    MemberObject require(
            ResourceRequest request, ViewEntry.Origin cached, Predicate<ViewEntry> visible)
            throws InterruptedException {
        if (!members.isReady(cached.member())) {
            throw ViewErrors.unavailable(ViewErrors.notReady(cached.member()));
        }
        MemberObject live =
                objects.get(cached.member(), cached.key())
                        .map(released::withTemplate)
                        .orElseThrow(() -> ApiErrors.notFound(request.key()));
        StoredObject object = StoredObject.derived(cached.key(), Revision.ZERO, live.content());
        var origin = new ViewEntry.Origin(cached.member(), cached.key(), live.template());
        if (!visible.test(new ViewEntry(object, Optional.of(origin)))) {
            throw ApiErrors.notFound(request.key());
        }
        return live;
    }

    /** Names the user, whom the member's audit log knows only as Portolan. */
    static void logAct(
            ResourceRequest request, String act, ClusterName member, ResourceKey object) {
        String plural = object.type().plural();
        String kind = plural.substring(0, plural.length() - 1);
        LOG.info(
                "event=member-{}-{} user=\"{}\" member={} {}={}/{}",
                kind,
                act,
                request.caller().user(),
                member,
                kind,
                object.namespace(),
                object.name());
    }
}
