package dev.portolan.dns.upstream;

import dev.portolan.dns.corefile.Directive;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/** The order in which upstreams are tried for each query. Thread-safe. */
public final class UpstreamOrder {
    private final Policy policy;
    private final RandomGenerator random;
    private final AtomicInteger roundRobinCounter = new AtomicInteger();

    /** The values of the {@code policy} property. */
    public enum Policy {
        RANDOM,
        ROUND_ROBIN,
        SEQUENTIAL;

        /**
         * Parses a {@code policy} line.
         *
         * @throws dev.portolan.dns.corefile.CorefileException if the policy is unknown
         */
        public static Policy of(Directive line) {
            try {
                return valueOf(line.singleArg().toUpperCase(Locale.ROOT));
            } catch (IllegalArgumentException e) {
                throw line.error(
                        "unknown policy \""
                                + line.singleArg()
                                + "\": use random, round_robin or sequential");
            }
        }
    }

    public UpstreamOrder(Policy policy, RandomGenerator random) {
        this.policy = policy;
        this.random = random;
    }

    /** Returns the upstreams in the order for the next query. */
    public <T> List<T> of(List<T> upstreams) {
        if (upstreams.size() < 2) {
            return upstreams;
        }
        List<T> ordered = new ArrayList<>(upstreams);
        switch (policy) {
            case RANDOM -> Collections.shuffle(ordered, Random.from(random));
            case ROUND_ROBIN ->
                    Collections.rotate(
                            ordered,
                            -Math.floorMod(roundRobinCounter.getAndIncrement(), ordered.size()));
            case SEQUENTIAL -> {}
        }
        return ordered;
    }
}
