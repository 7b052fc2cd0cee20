package dev.portolan.dns.kubernetes;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Resolves an ExternalName service by following its CNAME chain to address records. A chain that ends inside the zone without an address yields no records. A CNAME that leaves the zone is always returned, followed by the answer for its target.
 * @param type the query type, A or AAAA
 * @param names looks up a name inside the zone
 */
record AliasChain(
        NamesSettings settings, DomainName zone, int type, Function<DomainName, Finding> names) {
    /**
 * The limit that ends CNAME loops. A longer chain yields no records.
 */
    private static final int LONGEST = 8;

    /**
 * CNAME records in chain order, followed by the addresses of the last target.
 * @param truncated whether the response for a target outside the zone was truncated
 */
    record Records(List<ResourceRecord> records, boolean truncated) {
        private static final Records NONE = new Records(List.of(), false);

        Records after(ResourceRecord alias) {
            List<ResourceRecord> all = new ArrayList<>(records.size() + 1);
            all.add(alias);
            all.addAll(records);
            return new Records(List.copyOf(all), truncated);
        }
    }

    /**
 * Parses the service's {@code externalName}. Returns empty if it is not a valid domain name.
 */
    static Optional<DomainName> target(Finding.Alias alias) {
        try {
            return Optional.of(DomainName.parse(alias.name()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    Records follow(DomainName owner, Finding.Alias alias, ClusterNames.Elsewhere elsewhere) {
        return follow(owner, alias, elsewhere, 1);
    }

    private Records follow(
            DomainName owner, Finding.Alias alias, ClusterNames.Elsewhere elsewhere, int length) {
        Optional<DomainName> target = target(alias);
        if (target.isEmpty() || target.get().isWithin(owner) || length > LONGEST) {
            return Records.NONE;
        }
        DomainName name = target.get();
        ResourceRecord record = ResourceRecord.name(owner, RecordType.CNAME, settings.ttl(), name);
        if (!name.isWithin(zone)) {
            return elsewhere(name, elsewhere).after(record);
        }
        return switch (names.apply(name)) {
            case Finding.NoName _ ->
                    settings.fallsThrough(name)
                            ? elsewhere(name, elsewhere).after(record)
                            : Records.NONE;
            case Finding.Targets found -> {
                var addresses =
                        new ServiceRecords(name, zone, settings.ttl())
                                .addresses(found.targets(), type);
                yield addresses.isEmpty()
                        ? Records.NONE
                        : new Records(addresses, false).after(record);
            }
            case Finding.Alias next -> {
                Records more = follow(name, next, elsewhere, length + 1);
                yield more.records().isEmpty() ? Records.NONE : more.after(record);
            }
        };
    }

    private Records elsewhere(DomainName name, ClusterNames.Elsewhere elsewhere) {
        Reply reply = elsewhere.ask(name, type);
        return new Records(reply.answers(), reply.truncated());
    }
}
