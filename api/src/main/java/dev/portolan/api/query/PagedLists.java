package dev.portolan.api.query;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.resource.ResourceList;

import java.time.Duration;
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

    /**
     * Returns a page. Most lists end with their first page, so a collection is kept from the second
     * one on.
     *
     * @param visible the permission by which {@code scan} filters; a change discards its result
     * @param scan reads the collection, at the revision of {@code after} if that is present
     */
    public ListPage page(
            ApiRequest request,
            PlacePermission visible,
            ListSelector selector,
            Optional<ContinueToken> after,
            int limit,
            Supplier<ResourceList> scan) {
        if (after.isEmpty()) {
            return ListPage.select(scan.get(), selector, after, limit);
        }
        String revision = after.get().revision().toString();
        var key =
                new Key(
                        request.caller(),
                        visible,
                        request.path(),
                        request.accept(),
                        request.withParameter("continue", revision).query());
        ResourceList collection =
                Objects.requireNonNullElseGet(collections.getIfPresent(key), scan);
        ListPage page = ListPage.select(collection, selector, after, limit);
        if (page.next().isPresent()) {
            collections.asMap().putIfAbsent(key, collection);
        } else {
            collections.invalidate(key);
        }
        return page;
    }
}
