package dev.portolan.api.query;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.StoreException;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The collections that clients are paging through, so that a page does not cost a scan. They can
 * hold compacted objects, so they yield to a shortage of memory. Thread-safe.
 */
public final class PagedLists {
    private static final int MAX_LISTS = 16;
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /** Kubernetes compacts its history at this interval, so its tokens last at least as long. */
    private static final Duration TOKEN_LIFETIME = Duration.ofMinutes(5);

    private final InstantSource clock;

    private final Cache<Key, ResourceList> collections =
            CacheBuilder.newBuilder()
                    .concurrencyLevel(1)
                    .maximumSize(MAX_LISTS)
                    .expireAfterWrite(LIFETIME)
                    .softValues()
                    .build();

    /** A list request, with its revision in place of its {@code continue} token. */
    private record Key(
            UserIdentity caller,
            PlacePermission visible,
            String path,
            String accept,
            Map<String, List<String>> query) {}

    public PagedLists(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Returns a page. Most lists end with their first page, so a collection is kept from the second
     * one on.
     *
     * @param visible the permission by which {@code scan} filters; a change discards its result
     * @param scan reads the collection, at the exact revision of {@code after} if it has one
     * @throws ApiException 410 with a successor if {@code after} has expired
     */
    public ListPage page(
            ApiRequest request,
            PlacePermission visible,
            ListSelector selector,
            Optional<ContinueToken> after,
            int limit,
            Supplier<ResourceList> scan) {
        Instant now = clock.instant();
        if (after.flatMap(ContinueToken::exactRevision).isEmpty()) {
            return ListPage.select(scan.get(), selector, after, limit, now);
        }
        if (now.isAfter(after.get().issued().plus(TOKEN_LIFETIME))) {
            throw expired(after.get());
        }
        String revision = after.get().revision().toString();
        var key =
                new Key(
                        request.caller(),
                        visible,
                        request.path(),
                        request.accept(),
                        request.withParameter("continue", revision).query());
        ResourceList collection;
        try {
            collection = Objects.requireNonNullElseGet(collections.getIfPresent(key), scan);
        } catch (StoreException e) {
            throw e.reason() == StoreException.Reason.EXPIRED ? expired(after.get()) : e;
        }
        ListPage page = ListPage.select(collection, selector, after, limit, now);
        if (page.next().isPresent()) {
            collections.asMap().putIfAbsent(key, collection);
        } else {
            collections.invalidate(key);
        }
        return page;
    }

    private static ApiException expired(ContinueToken token) {
        return new ApiException(
                ApiErrors.expired(
                                "The provided continue parameter is too old to display a consistent"
                                    + " list result. Start a new list, or get the rest as it is now"
                                    + " with the continue token in this response.")
                        .withContinueToken(token.successor().toString()));
    }
}
