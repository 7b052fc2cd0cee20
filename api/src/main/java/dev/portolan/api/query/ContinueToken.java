package dev.portolan.api.query;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The {@code continue} token of a paginated list, opaque to clients.
 *
 * @param revision the revision at which all pages are read; zero to go on at the latest
 * @param issued the time at which the page before was read
 * @param namespace the namespace of the last object sent
 * @param name the name of the last object sent
 */
public record ContinueToken(Revision revision, Instant issued, Namespace namespace, String name) {
    private static final String FORMAT_VERSION = "1";

    public static ContinueToken after(ResourceKey last, Revision revision, Instant now) {
        return new ContinueToken(revision, now, last.namespace(), last.name());
    }

    /**
     * Decodes a token.
     *
     * @throws ApiException 400 if it is malformed
     */
    public static ContinueToken parse(String text) {
        try {
            String[] parts =
                    new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8)
                            .split("/", -1);
            if (parts.length == 5 && parts[0].equals(FORMAT_VERSION)) {
                return new ContinueToken(
                        Revision.parse(parts[1]),
                        Instant.ofEpochMilli(Long.parseLong(parts[2])),
                        Namespace.of(parts[3]),
                        parts[4]);
            }
        } catch (IllegalArgumentException e) {
            throw invalidToken();
        }
        throw invalidToken();
    }

    /** Returns empty for the {@link #successor} of an expired token. */
    public Optional<Revision> exactRevision() {
        return Optional.of(revision).filter(exact -> exact.isAfter(Revision.ZERO));
    }

    /** Returns the token that goes on from the same key at the latest revision. */
    ContinueToken successor() {
        return new ContinueToken(Revision.ZERO, issued, namespace, name);
    }

    /** Returns true if the key belongs to a later page. */
    public boolean isBefore(ResourceKey key) {
        int byNamespace = namespace.compareTo(key.namespace());
        return byNamespace < 0 || (byNamespace == 0 && name.compareTo(key.name()) < 0);
    }

    /** Returns the index at which the next page starts, in objects that are sorted by key. */
    int firstIndexIn(List<StoredObject> objects) {
        int low = 0;
        int high = objects.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore(objects.get(middle).key())) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    @Override
    public String toString() {
        String plain =
                String.join(
                        "/",
                        FORMAT_VERSION,
                        revision.toString(),
                        Long.toString(issued.toEpochMilli()),
                        namespace.name(),
                        name);
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(plain.getBytes(StandardCharsets.UTF_8));
    }

    private static ApiException invalidToken() {
        return ApiErrors.badRequest(
                "continue key is not valid: pass metadata.continue of the previous page unchanged");
    }
}
