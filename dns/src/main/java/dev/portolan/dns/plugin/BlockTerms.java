package dev.portolan.dns.plugin;

import dev.portolan.dns.zone.Rules;

import java.util.function.BooleanSupplier;

/**
 * The options that apply to a whole server block.
 * @param payload the maximum UDP response size in bytes, even if the client advertises more
 * @param rules decides when TC is set; CoreDNS sets it even if only additional records are omitted
 * @param open while false, the block refuses all queries
 */
public record BlockTerms(int payload, Rules rules, BooleanSupplier open) {
    public static final BlockTerms DEFAULT =
            new BlockTerms(Integer.MAX_VALUE, Rules.COREDNS, () -> true);

    public BlockTerms withPayload(int bytes) {
        return new BlockTerms(bytes, rules, open);
    }

    public BlockTerms by(Rules others) {
        return new BlockTerms(payload, others, open);
    }

    public BlockTerms whileOpen(BooleanSupplier condition) {
        return new BlockTerms(payload, rules, condition);
    }
}
