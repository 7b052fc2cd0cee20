package dev.portolan.dns.plugin;

import dev.portolan.dns.zone.AnswerRules;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.function.BooleanSupplier;

/**
 * The options that apply to a whole server block.
 *
 * @param maxUdpBytes the maximum UDP response size in bytes, even if the client advertises more
 * @param rules decides when TC is set; CoreDNS sets it even if only additional records are omitted
 * @param enabled while false, the block refuses all queries
 */
@RecordBuilder
public record ServerBlockOptions(int maxUdpBytes, AnswerRules rules, BooleanSupplier enabled)
        implements ServerBlockOptionsBuilder.With {
    public static final ServerBlockOptions DEFAULT =
            new ServerBlockOptions(Integer.MAX_VALUE, AnswerRules.COREDNS, () -> true);
}
