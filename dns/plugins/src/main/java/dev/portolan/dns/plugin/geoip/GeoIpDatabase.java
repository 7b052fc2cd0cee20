package dev.portolan.dns.plugin.geoip;

import com.maxmind.db.CHMCache;
import com.maxmind.db.Reader;

import dev.portolan.dns.expression.GoValueFormat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A memory-mapped GeoIP database in <a href="https://maxmind.github.io/MaxMind-DB/">MaxMind DB</a>
 * format. Thread-safe.
 */
final class GeoIpDatabase {
    /** Maps each metadata label to the path of its value in a database record. */
    private static final Map<String, List<String>> PATHS_BY_LABEL =
            Map.ofEntries(
                    Map.entry("geoip/city/name", List.of("city", "names", "en")),
                    Map.entry("geoip/country/code", List.of("country", "iso_code")),
                    Map.entry("geoip/country/name", List.of("country", "names", "en")),
                    Map.entry(
                            "geoip/country/is_in_european_union",
                            List.of("country", "is_in_european_union")),
                    Map.entry("geoip/continent/code", List.of("continent", "code")),
                    Map.entry("geoip/continent/name", List.of("continent", "names", "en")),
                    Map.entry("geoip/latitude", List.of("location", "latitude")),
                    Map.entry("geoip/longitude", List.of("location", "longitude")),
                    Map.entry("geoip/timezone", List.of("location", "time_zone")),
                    Map.entry("geoip/postalcode", List.of("postal", "code")),
                    Map.entry("geoip/subdivisions/code", List.of("subdivisions", "iso_code")),
                    Map.entry("geoip/asn/number", List.of("autonomous_system_number")),
                    Map.entry("geoip/asn/org", List.of("autonomous_system_organization")));

    private final Reader reader;

    private GeoIpDatabase(Reader reader) {
        this.reader = reader;
    }

    /**
     * Opens a database.
     *
     * @throws IOException if the file is missing or not in MaxMind DB format
     */
    static GeoIpDatabase open(Path file) throws IOException {
        return new GeoIpDatabase(
                new Reader(file.toFile(), Reader.FileMode.MEMORY_MAPPED, new CHMCache()));
    }

    static boolean hasLabel(String label) {
        return PATHS_BY_LABEL.containsKey(label);
    }

    /**
     * Returns the record for an address, or an empty map if there is none.
     *
     * @throws IOException if the file is corrupt
     */
    Map<?, ?> find(InetAddress address) throws IOException {
        return Objects.requireNonNullElse(reader.get(address, Map.class), Map.of());
    }

    /**
     * Returns a label's value in a record. A missing value is an empty string, or {@code "false"}
     * for a boolean.
     */
    static String value(Map<?, ?> record, String label) {
        Optional<Object> value = Optional.of(record);
        for (String name : PATHS_BY_LABEL.getOrDefault(label, List.of())) {
            value = value.flatMap(node -> field(node, name));
        }
        boolean isBoolean = label.endsWith("/is_in_european_union");
        return value.map(GeoIpDatabase::format).orElse(isBoolean ? "false" : "");
    }

    /** Returns a field of a map. For a list, joins that field of all elements with commas. */
    private static Optional<Object> field(Object parent, String name) {
        return switch (parent) {
            case Map<?, ?> map -> Optional.ofNullable(map.get(name));
            case List<?> list ->
                    Optional.of(
                            list.stream()
                                    .flatMap(element -> field(element, name).stream())
                                    .map(GeoIpDatabase::format)
                                    .collect(Collectors.joining(",")));
            default -> Optional.empty();
        };
    }

    private static String format(Object value) {
        return value instanceof Double number
                ? GoValueFormat.format(number.doubleValue())
                : value.toString();
    }
}
