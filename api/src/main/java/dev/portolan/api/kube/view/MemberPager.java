package dev.portolan.api.kube.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.crypto.tink.Aead;
import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.crypto.tink.subtle.Random;

import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.query.ContinueToken;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.query.ListSelector;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;

import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Serves a list that is too large for a {@link ViewCache}: first the templates, and then one member
 * after the other. Each page is one request, and nothing stays in memory. Thread-safe.
 */
final class MemberPager {
    /** The revision of such a list. No cache has it, so a watch from it gets 410. */
    static final Revision REVISION = ViewCache.FIRST_REVISION.next();

    /** Cursors are padded, so that their length tells nothing about a name. */
    private static final int CURSOR_CHARS = 640;

    private final ResourceStore store;
    private final MemberDirectory members;
    private final MemberObjectSource source;
    private final ViewPresenter presenter;
    private final ViewAccess access;

    /** Seals the cursors, because a member's token names an object that the caller may not see. */
    private final Aead cipher;

    record Result(ListPage page, List<String> warnings) {}

    /**
     * The start of a page.
     *
     * @param member empty for the templates
     * @param after the token of the store or the member; empty for its first page
     */
    private record Cursor(String member, String after) {}

    MemberPager(
            ResourceStore store,
            MemberDirectory members,
            MemberObjectSource source,
            ViewPresenter presenter,
            ViewAccess access) {
        this.store = store;
        this.members = members;
        this.source = source;
        this.presenter = presenter;
        this.access = access;
        try {
            cipher = new AesGcmJce(Random.randBytes(32));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks AES-GCM", e);
        }
    }

    /**
     * Returns one page, which may be empty although more follow.
     *
     * @throws ApiException 503 if a member refuses, or fails after its first page
     */
    Result page(ResourceRequest request, Optional<ContinueToken> after, int limit)
            throws InterruptedException {
        Cursor cursor = after.map(token -> open(token, request)).orElse(new Cursor("", ""));
        ListSelector selector = ListSelector.of(request.request(), request.kind());
        List<String> warnings = new ArrayList<>();
        Part part =
                cursor.member().isEmpty()
                        ? templates(request, selector, cursor, limit)
                        : memberObjects(request, cursor, limit, warnings);
        Optional<Cursor> next =
                part.next().isEmpty()
                        ? memberAfter(cursor.member(), selector)
                        : Optional.of(new Cursor(cursor.member(), part.next()));
        List<StoredObject> items =
                part.items().stream().filter(object -> selector.matches(object.content())).toList();
        return new Result(
                new ListPage(
                        REVISION,
                        items,
                        next.map(start -> seal(start, request)),
                        OptionalLong.empty()),
                warnings);
    }

    private record Part(List<StoredObject> items, String next) {
        static final Part NONE = new Part(List.of(), "");
    }

    private Part templates(
            ResourceRequest request, ListSelector selector, Cursor cursor, int limit) {
        ResourceType type = request.kind().type();
        if (!ViewCache.TEMPLATE_TYPES.contains(type)) {
            return Part.NONE;
        }
        ListPage page =
                ListPage.select(
                        store.list(type, request.namespace(), ReadConsistency.LOCAL),
                        selector,
                        Optional.of(cursor.after())
                                .filter(token -> !token.isEmpty())
                                .map(ContinueToken::parse),
                        limit,
                        Instant.EPOCH);
        return new Part(page.items(), page.next().map(ContinueToken::toString).orElse(""));
    }

    private Part memberObjects(
            ResourceRequest request, Cursor cursor, int limit, List<String> warnings)
            throws InterruptedException {
        var member = new ClusterName(cursor.member());
        ResourceType type = request.kind().type();
        boolean isFirst = cursor.after().isEmpty();
        if (isFirst && !members.isReady(member)) {
            warnings.add(ViewErrors.missing(ViewErrors.notReady(member), type));
            return Part.NONE;
        }
        boolean seesAll = access.systemPermission(request.caller()).allows(member);
        // The number of pages would tell a tenant how many hidden objects its selector matches.
        String labels =
                request.request()
                        .parameter("labelSelector")
                        .filter(terms ->
                                seesAll
                                        && !terms.contains(QualifiedNames.CLUSTER_LABEL)
                                        && !terms.contains(ViewPresenter.HASH_LABEL))
                        .orElse("");
        try {
            MemberObjectSource.Page page =
                    source.list(
                            member,
                            new MemberObjectSource.PageRequest(
                                    type,
                                    request.namespace(),
                                    labels,
                                    cursor.after(),
                                    limit == 0 ? Integer.MAX_VALUE : limit,
                                    namespace ->
                                            !seesAll
                                                    || store.getLocal(
                                                                    ResourceKey.of(
                                                                            ResourceType.NAMESPACES,
                                                                            namespace.name()))
                                                            .isPresent()));
            return new Part(visiblePart(page.items(), request), page.next());
        } catch (MemberException e) {
            if (!isFirst || e.reason() != MemberException.Reason.UNREACHABLE) {
                throw ViewErrors.unavailable(
                        "the list is incomplete; start it again: member " + e.getMessage());
            }
            warnings.add(ViewErrors.missing("member " + e.getMessage(), type));
            return Part.NONE;
        }
    }

    private List<StoredObject> visiblePart(List<MemberObject> objects, ResourceRequest request) {
        Namespace namespace = request.namespace();
        return objects.stream()
                // A hostile member must not add objects of a namespace that the caller may not
                // read.
                .filter(object ->
                        namespace.isNone() || namespace.equals(object.content().namespace()))
                .filter(object -> presenter.isShown(request.kind().type(), object))
                .map(object -> entryOf(request.kind().type(), object))
                .filter(access.visibleTo(request.caller()))
                .filter(entry -> !entry.isCopy() || QualifiedNames.selectsCopies(request.request()))
                .map(ViewEntry::object)
                .filter(object -> store.getLocal(object.key()).isEmpty())
                .toList();
    }

    private ViewEntry entryOf(ResourceType type, MemberObject object) {
        var key = new ResourceKey(type, object.content().namespace(), object.content().name());
        return new ViewEntry(
                new StoredObject(
                        QualifiedNames.qualify(key, object.member()),
                        REVISION,
                        REVISION,
                        presenter.present(object).pack()),
                Optional.of(presenter.originOf(key, object)));
    }

    private Optional<Cursor> memberAfter(String previous, ListSelector selector) {
        return members.readiness().keySet().stream()
                .filter(member ->
                        member.value().compareTo(previous) > 0
                                && QualifiedNames.maySelect(selector, member))
                .findFirst()
                .map(member -> new Cursor(member.value(), ""));
    }

    private ContinueToken seal(Cursor cursor, ResourceRequest request) {
        try {
            byte[] sealed =
                    cipher.encrypt(
                            Strings.padEnd(
                                            cursor.member() + "/" + cursor.after(),
                                            CURSOR_CHARS,
                                            ' ')
                                    .getBytes(UTF_8),
                            request.request().path().getBytes(UTF_8));
            return new ContinueToken(
                    REVISION,
                    Instant.EPOCH,
                    Namespace.NONE,
                    Base64.getUrlEncoder().encodeToString(sealed));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot seal a continue token", e);
        }
    }

    private Cursor open(ContinueToken token, ResourceRequest request) {
        try {
            byte[] plain =
                    cipher.decrypt(
                            Base64.getUrlDecoder().decode(token.name()),
                            request.request().path().getBytes(UTF_8));
            String[] parts = new String(plain, UTF_8).strip().split("/", 2);
            return new Cursor(parts[0], parts[1]);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new StoreException(
                    StoreException.Reason.EXPIRED,
                    "this control node has not issued the continue token; list again",
                    e);
        }
    }
}
