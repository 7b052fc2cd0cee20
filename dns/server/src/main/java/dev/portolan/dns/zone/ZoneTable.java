package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/**
 * An immutable map from zone names to values, with longest-suffix lookup.
 *
 * @param <T> the type of the values
 */
public final class ZoneTable<T> {
    private final Map<DomainName, T> zones;

    private ZoneTable(Map<DomainName, T> zones) {
        this.zones = zones;
    }

    public static <T> ZoneTable<T> of(Map<DomainName, T> zones) {
        return new ZoneTable<>(Map.copyOf(zones));
    }

    /** Returns the value of the most specific zone that contains the name. */
    public Optional<T> find(DomainName name) {
        for (DomainName zone = name; ; zone = zone.parent()) {
            T found = zones.get(zone);
            if (found != null || zone.isRoot()) {
                return Optional.ofNullable(found);
            }
        }
    }

    /** Returns the value of exactly this zone. */
    public Optional<T> get(DomainName zone) {
        return Optional.ofNullable(zones.get(zone));
    }

    public Collection<T> values() {
        return zones.values();
    }
}
