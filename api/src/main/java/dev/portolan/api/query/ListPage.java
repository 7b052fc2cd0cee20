package dev.portolan.api.query;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One page of a list response.
 *
 * @param next the token for the next page; empty on the last page
 * @param remaining the number of objects after this page; empty on the last page and if a selector
 *     is used
 */
public record ListPage(
        Revision revision,
        List<StoredObject> items,
        Optional<ContinueToken> next,
        OptionalLong remaining) {
    public ListPage {
        items = List.copyOf(items);
    }

    /**
     * Selects one page of matching objects.
     *
     * @param collection the whole collection at one revision, sorted by key
     * @param after the token from the previous page
     * @param limit the maximum number of objects; 0 for no limit
     */
    public static ListPage select(
            ResourceList collection,
            ListSelector selector,
            Optional<ContinueToken> after,
            int limit,
            Instant now) {
        List<StoredObject> items = new ArrayList<>();
        List<StoredObject> candidates = collection.items();
        for (int i = after.map(token -> token.firstIndexIn(candidates)).orElse(0);
                i < candidates.size();
                i++) {
            StoredObject object = candidates.get(i);

            if (!selector.matches(object.content())) {
                continue;
            }
            if (limit > 0 && items.size() == limit) {
                OptionalLong remaining =
                        selector.isEverything()
                                ? OptionalLong.of(candidates.size() - i)
                                : OptionalLong.empty();
                return new ListPage(
                        collection.revision(),
                        items,
                        Optional.of(
                                ContinueToken.after(
                                        items.getLast().key(), collection.revision(), now)),
                        remaining);
            }
            items.add(object);
        }
        return new ListPage(collection.revision(), items, Optional.empty(), OptionalLong.empty());
    }

    /**
     * Returns the {@code limit} parameter, or 0 for no limit.
     *
     * @throws ApiException 400 if it is not an integer
     */
    public static int parseLimit(ApiRequest request) {
        String text = request.parameter("limit").orElse("0");
        try {
            return Math.max(0, Integer.parseInt(text));
        } catch (NumberFormatException e) {
            throw ApiErrors.badRequest("limit must be a whole number, not \"" + text + "\"");
        }
    }
}
