package dev.portolan.simulator.network;

import com.google.common.io.Resources;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A symmetric table of round-trip times between cloud regions, in milliseconds. The header of the
 * resource {@code round-trips.csv} cites the sources and explains the estimates for unmeasured
 * pairs. Immutable.
 */
public final class RoundTripTable {
    private static final String RESOURCE = "round-trips.csv";

    private final Map<Pair, RoundTrip> pairs;
    private final Set<CloudRegion> locations;

    /** Builds a table. If a pair occurs twice, the later value wins. */
    public RoundTripTable(Iterable<RoundTrip> roundTrips) {
        Map<Pair, RoundTrip> byPair = new HashMap<>();
        Set<CloudRegion> regions = new TreeSet<>();
        for (RoundTrip roundTrip : roundTrips) {
            byPair.put(Pair.of(roundTrip.from(), roundTrip.to()), roundTrip);
            regions.add(roundTrip.from());
            regions.add(roundTrip.to());
        }
        pairs = Map.copyOf(byPair);
        locations = Set.copyOf(regions);
    }

    /** Loads the table that is bundled with the simulator. */
    public static RoundTripTable ofCloudRegions() {
        var resource = Resources.getResource(RoundTripTable.class, RESOURCE);
        try {
            return new RoundTripTable(
                    Resources.readLines(resource, StandardCharsets.UTF_8).stream()
                            .filter(line -> !line.isBlank() && !line.startsWith("#"))
                            .map(RoundTrip::parse)
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all regions in the table. */
    public Set<CloudRegion> locations() {
        return locations;
    }

    public Optional<RoundTrip> find(CloudRegion a, CloudRegion b) {
        return Optional.ofNullable(pairs.get(Pair.of(a, b)));
    }

    /**
     * Returns the round-trip time between two regions.
     *
     * @throws IllegalArgumentException if the pair is not in the table
     */
    public double millis(CloudRegion a, CloudRegion b) {
        return find(a, b)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "no round trip is known between "
                                        + a
                                        + " and "
                                        + b
                                        + "; the table has "
                                        + new TreeSet<>(locations)))
                .millis();
    }

    /** The origin of a value. */
    public enum Source {
        /** A published measurement between regions of one provider. */
        MEASURED,
        /** An estimate by the rule in the table's header. */
        ESTIMATE
    }

    /** One row of the table. */
    public record RoundTrip(CloudRegion from, CloudRegion to, double millis, Source source) {
        static RoundTrip parse(String line) {
            String[] fields = line.split(",", -1);
            if (fields.length != 4) {
                throw new IllegalArgumentException(
                        RESOURCE + ": \"" + line + "\" should be from,to,milliseconds,source");
            }
            return new RoundTrip(
                    CloudRegion.parse(fields[0]),
                    CloudRegion.parse(fields[1]),
                    Double.parseDouble(fields[2]),
                    fields[3].equals("measured") ? Source.MEASURED : Source.ESTIMATE);
        }
    }

    private record Pair(CloudRegion low, CloudRegion high) {
        static Pair of(CloudRegion a, CloudRegion b) {
            return a.compareTo(b) <= 0 ? new Pair(a, b) : new Pair(b, a);
        }
    }
}
