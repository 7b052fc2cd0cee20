package dev.portolan.api.protocol;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A parsed HTTP {@code Accept} header.
 *
 * @param types the media types in the client's order, such as {@code
 *     application/json;as=Table;v=v1;g=meta.k8s.io}
 */
public record AcceptHeader(List<MediaType> types) {
    /** A media type with its parameters. The name is in lower case. */
    public record MediaType(String name, Map<String, String> parameters) {
        static MediaType parse(String text) {
            String[] parts = text.split(";", -1);
            Map<String, String> parameters = new HashMap<>();
            for (String part : Arrays.asList(parts).subList(1, parts.length)) {
                String[] pair = part.trim().split("=", 2);
                parameters.put(pair[0].trim(), pair.length > 1 ? pair[1].trim() : "");
            }
            return new MediaType(parts[0].trim().toLowerCase(Locale.ROOT), Map.copyOf(parameters));
        }

        /** Returns the value of a parameter, or an empty string if it is absent. */
        public String parameter(String key) {
            return parameters.getOrDefault(key, "");
        }

        boolean isJson() {
            return name.equals(ApiResponse.JSON)
                    || name.equals("*/*")
                    || name.equals("application/*");
        }
    }

    public AcceptHeader {
        types = List.copyOf(types);
    }

    /** Parses a header value. An empty value means JSON. */
    public static AcceptHeader parse(String header) {
        List<MediaType> types =
                Arrays.stream(header.split(","))
                        .filter(text -> !text.isBlank())
                        .map(MediaType::parse)
                        .toList();
        return new AcceptHeader(
                types.isEmpty() ? List.of(MediaType.parse(ApiResponse.JSON)) : types);
    }

    /**
     * Returns the first media type that allows JSON and requests no unsupported conversion.
     *
     * @param supportedKinds the supported values of the {@code as} parameter, such as {@code Table}
     * @throws ApiException 406 if no media type qualifies
     */
    public MediaType negotiateJson(String... supportedKinds) {
        return types.stream()
                .filter(MediaType::isJson)
                .filter(type ->
                        type.parameter("as").isEmpty()
                                || Arrays.asList(supportedKinds).contains(type.parameter("as")))
                .findFirst()
                .orElseThrow(() -> ApiErrors.notAcceptable(ApiResponse.JSON));
    }

    /** Returns the first entry with the given name. */
    public Optional<MediaType> find(String name) {
        return types.stream().filter(type -> type.name().equals(name)).findFirst();
    }
}
