package dev.portolan.dns.plugin.loadbalance;

import dev.portolan.discovery.Cidr;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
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
 * The {@code loadbalance} plugin: shuffles the records of a response and puts CNAMEs first. Client-specific responses are already sorted by preference and stay unchanged.
 */
final class LoadBalancePlugin implements Plugin {
    private final Optional<Supplier<Weights>> weights;
    private final List<Cidr> preferred;
    private final RandomGenerator random;

    /**
 * Creates the plugin.
 * @param weights the weights for choosing the first address, or empty to shuffle uniformly
 * @param preferred the networks whose addresses come first, in this order
 */
    LoadBalancePlugin(
            Optional<Supplier<Weights>> weights, List<Cidr> preferred, RandomGenerator random) {
        this.weights = weights;
        this.preferred = List.copyOf(preferred);
        this.random = random;
    }

    @Override
    public String name() {
        return "loadbalance";
    }

    /**
 * Client-specific responses are never reordered, so they remain cacheable.
 */
    @Override
    public long clientVersion() {
        return 0;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Reply reply = next.handle(request);
        boolean isLone = reply.answers().size() < 2 && reply.additional().size() < 2;
        return isLone
                        || reply.clientOnly()
                        || reply.code() != ResponseCode.NOERROR
                        || !concerns(request.query().type())
                ? reply
                : reply.withSections(
                        ordered(reply.answers()), reply.authority(), ordered(reply.additional()));
    }

    /**
 * Returns true if responses to this query type are reordered. Record order matters in zone transfers, and weights apply only to addresses.
 */
    private boolean concerns(int type) {
        return switch (type) {
            case RecordType.AXFR, RecordType.IXFR -> false;
            case RecordType.SRV -> weights.isPresent();
            case RecordType.A, RecordType.AAAA -> true;
            default -> weights.isEmpty();
        };
    }

    private List<ResourceRecord> ordered(List<ResourceRecord> records) {
        if (records.size() < 2) {
            return records;
        }
        List<ResourceRecord> first = new ArrayList<>(records.size());
        List<ResourceRecord> addresses = new ArrayList<>();
        List<ResourceRecord> mail = new ArrayList<>();
        List<ResourceRecord> rest = new ArrayList<>();
        for (ResourceRecord record : records) {
            switch (record.type()) {
                case RecordType.CNAME -> first.add(record);
                case RecordType.A, RecordType.AAAA -> addresses.add(record);
                case RecordType.MX -> mail.add(record);
                default -> rest.add(record);
            }
        }
        if (weights.isPresent()) {
            drawFirst(addresses, weights.get().get());
        } else {
            Collections.shuffle(addresses, java.util.Random.from(random));
            Collections.shuffle(mail, java.util.Random.from(random));
        }
        first.addAll(rest);
        first.addAll(preferred.isEmpty() ? addresses : preferredFirst(addresses));
        first.addAll(mail);
        return first;
    }

    private void drawFirst(List<ResourceRecord> addresses, Weights current) {
        if (!addresses.isEmpty()) {
            int drawn = random.nextInt(current.sum(addresses));
            Collections.swap(addresses, 0, current.choose(addresses, drawn));
        }
    }

    private List<ResourceRecord> preferredFirst(List<ResourceRecord> addresses) {
        List<ResourceRecord> left = new ArrayList<>(addresses);
        List<ResourceRecord> ordered = new ArrayList<>(addresses.size());
        for (Cidr network : preferred) {
            for (ResourceRecord address : addresses) {
                if (network.contains(address.dataCopy()) && left.remove(address)) {
                    ordered.add(address);
                }
            }
        }
        ordered.addAll(left);
        return ordered;
    }
}
