package dev.portolan.api.protocol;

import io.netty.handler.codec.http.QueryStringDecoder;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The decoded path and query of a request. The API and its audit log share this parser, so that no
 * URL means one thing and is logged as another. Parameter names are case-sensitive.
 */
public record RequestUrl(String path, Map<String, List<String>> query) {
    public RequestUrl {
        query = Map.copyOf(query);
    }

    /**
     * Decodes the raw path and query, either of which may be null.
     *
     * @throws ApiException 400 for a malformed escape or a fragment
     */
    public static RequestUrl parse(@Nullable String path, @Nullable String query) {
        String url =
                Objects.requireNonNullElse(path, "/") + "?" + Objects.requireNonNullElse(query, "");
        if (url.contains("#")) {
            throw ApiErrors.badRequest("the URL does not parse: write # as %23");
        }
        try {
            var decoder = new QueryStringDecoder(url);
            return new RequestUrl(decoder.path(), decoder.parameters());
        } catch (IllegalArgumentException e) {
            throw ApiErrors.badRequest("the URL does not parse");
        }
    }
}
