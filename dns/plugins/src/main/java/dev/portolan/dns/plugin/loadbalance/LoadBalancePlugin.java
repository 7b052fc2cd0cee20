package dev.portolan.dns.plugin.loadbalance;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The {@code loadbalance} plugin: shuffles the records of a response and puts CNAMEs first.
 * Client-specific responses are already sorted by preference and stay unchanged.
 */
final class LoadBalancePlugin implements Plugin {
    private final Optional<Supplier<AddressWeights>> weights;
    private final List<Cidr> preferredNetworks;
    private final RandomGenerator random;

    /**
     * Creates the plugin.
     *
     * @param weights the weights for choosing the first address, or empty to shuffle uniformly
     * @param preferredNetworks the networks whose addresses come first, in this order
     */
    LoadBalancePlugin(
            Optional<Supplier<AddressWeights>> weights,
            List<Cidr> preferredNetworks,
            RandomGenerator random) {
        this.weights = weights;
        this.preferredNetworks = List.copyOf(preferredNetworks);
        this.random = random;
    }

    @Override
    public String name() {
        return "loadbalance";
    }

    /**
     * Returns a constant, which lets the listener's response cache reuse client-specific responses.
     * This plugin never reorders them.
     */
    @Override
    public long clientCacheVersion() {
        return 0;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Reply reply = next.handle(request);
        boolean nothingToReorder = reply.answers().size() < 2 && reply.additional().size() < 2;
        return nothingToReorder
                        || reply.isClientSpecific()
                        || reply.code() != ResponseCode.NOERROR
                        || !appliesTo(request.query().type())
                ? reply
                : reply.withSections(
                        reorder(reply.answers()), reply.authority(), reorder(reply.additional()));
    }

    /**
     * Returns true if responses to this query type are reordered. Record order matters in zone
     * transfers, and weights apply only to addresses.
     */
    private boolean appliesTo(int type) {
        return switch (type) {
            case RecordType.AXFR, RecordType.IXFR -> false;
            case RecordType.SRV -> weights.isPresent();
            case RecordType.A, RecordType.AAAA -> true;
            default -> weights.isEmpty();
        };
    }

    private List<ResourceRecord> reorder(List<ResourceRecord> records) {
        if (records.size() < 2) {
            return records;
        }
        List<ResourceRecord> result = new ArrayList<>(records.size());
        List<ResourceRecord> addresses = new ArrayList<>();
        List<ResourceRecord> mxRecords = new ArrayList<>();
        List<ResourceRecord> others = new ArrayList<>();
        for (ResourceRecord record : records) {
            switch (record.type()) {
                case RecordType.CNAME -> result.add(record);
                case RecordType.A, RecordType.AAAA -> addresses.add(record);
                case RecordType.MX -> mxRecords.add(record);
                default -> others.add(record);
            }
        }
        if (weights.isPresent()) {
            moveWeightedChoiceToFront(addresses, weights.get().get());
        } else {
            Collections.shuffle(addresses, java.util.Random.from(random));
            Collections.shuffle(mxRecords, java.util.Random.from(random));
        }
        result.addAll(others);
        result.addAll(preferredNetworks.isEmpty() ? addresses : preferredFirst(addresses));
        result.addAll(mxRecords);
        return result;
    }

    private void moveWeightedChoiceToFront(
            List<ResourceRecord> addresses, AddressWeights currentWeights) {
        if (!addresses.isEmpty()) {
            int randomValue = random.nextInt(currentWeights.sum(addresses));
            Collections.swap(addresses, 0, currentWeights.choose(addresses, randomValue));
        }
    }

    private List<ResourceRecord> preferredFirst(List<ResourceRecord> addresses) {
        List<ResourceRecord> remaining = new ArrayList<>(addresses);
        List<ResourceRecord> ordered = new ArrayList<>(addresses.size());
        for (Cidr network : preferredNetworks) {
            for (ResourceRecord address : addresses) {
                if (network.contains(address.dataCopy()) && remaining.remove(address)) {
                    ordered.add(address);
                }
            }
        }
        ordered.addAll(remaining);
        return ordered;
    }
}
