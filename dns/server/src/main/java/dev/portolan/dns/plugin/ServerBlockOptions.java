package dev.portolan.dns.plugin;

import dev.portolan.dns.zone.AnswerRules;

import java.util.function.BooleanSupplier;

/**
 * The options that apply to a whole server block.
 *
 * @param maxUdpBytes the maximum UDP response size in bytes, even if the client advertises more
 * @param rules decides when TC is set; CoreDNS sets it even if only additional records are omitted
 * @param enabled while false, the block refuses all queries
 */
public record ServerBlockOptions(int maxUdpBytes, AnswerRules rules, BooleanSupplier enabled) {
    public static final ServerBlockOptions DEFAULT =
            new ServerBlockOptions(Integer.MAX_VALUE, AnswerRules.COREDNS, () -> true);

    public ServerBlockOptions withMaxUdpBytes(int bytes) {
        return new ServerBlockOptions(bytes, rules, enabled);
    }

    public ServerBlockOptions withRules(AnswerRules newRules) {
        return new ServerBlockOptions(maxUdpBytes, newRules, enabled);
    }

    public ServerBlockOptions enabledWhile(BooleanSupplier condition) {
        return new ServerBlockOptions(maxUdpBytes, rules, condition);
    }
}
