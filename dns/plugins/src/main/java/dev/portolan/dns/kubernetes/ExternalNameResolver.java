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
 * Resolves an ExternalName service by following its CNAME chain to address records. A chain that
 * ends inside the zone without an address yields no records. A CNAME that leaves the zone is always
 * returned, followed by the answer for its target.
 *
 * @param type the query type, A or AAAA
 * @param lookup looks up a name inside the zone
 */
record ExternalNameResolver(
        ClusterDnsSettings settings,
        DomainName zone,
        int type,
        Function<DomainName, NameLookupResult> lookup) {
    /** The limit that ends CNAME loops. A longer chain yields no records. */
    private static final int MAX_CHAIN_LENGTH = 8;

    /**
     * CNAME records in chain order, followed by the addresses of the last target.
     *
     * @param truncated whether the response for a target outside the zone was truncated
     */
    record CnameChain(List<ResourceRecord> records, boolean truncated) {
        private static final CnameChain NONE = new CnameChain(List.of(), false);

        CnameChain prepend(ResourceRecord cname) {
            List<ResourceRecord> all = new ArrayList<>(records.size() + 1);
            all.add(cname);
            all.addAll(records);
            return new CnameChain(List.copyOf(all), truncated);
        }
    }

    CnameChain follow(
            DomainName owner,
            NameLookupResult.Alias alias,
            ClusterZoneResponder.TargetResolver resolver) {
        return follow(owner, alias, resolver, 1);
    }

    private CnameChain follow(
            DomainName owner,
            NameLookupResult.Alias alias,
            ClusterZoneResponder.TargetResolver resolver,
            int chainLength) {
        Optional<DomainName> target = DomainName.tryParse(alias.name());
        if (target.isEmpty() || target.get().isWithin(owner) || chainLength > MAX_CHAIN_LENGTH) {
            return CnameChain.NONE;
        }
        DomainName name = target.get();
        ResourceRecord cname =
                ResourceRecord.name(owner, RecordType.CNAME, settings.ttlSeconds(), name);
        if (!name.isWithin(zone)) {
            return resolveExternally(name, resolver).prepend(cname);
        }
        return switch (lookup.apply(name)) {
            case NameLookupResult.NxDomain _ ->
                    settings.fallsThrough(name)
                            ? resolveExternally(name, resolver).prepend(cname)
                            : CnameChain.NONE;
            case NameLookupResult.Targets found -> {
                var addresses =
                        new TargetRecordFactory(name, zone, settings.ttlSeconds())
                                .addressRecords(found.targets(), type);
                yield addresses.isEmpty()
                        ? CnameChain.NONE
                        : new CnameChain(addresses, false).prepend(cname);
            }
            case NameLookupResult.Alias next -> {
                CnameChain tail = follow(name, next, resolver, chainLength + 1);
                yield tail.records().isEmpty() ? CnameChain.NONE : tail.prepend(cname);
            }
        };
    }

    private CnameChain resolveExternally(
            DomainName name, ClusterZoneResponder.TargetResolver resolver) {
        Reply reply = resolver.resolve(name, type);
        return new CnameChain(reply.answers(), reply.truncated());
    }
}
