package dev.portolan.dns.plugin.rewrite;

import java.util.Optional;

/**
 * One rule of the {@code rewrite} plugin.
 *
 * @param continues whether later rules are still evaluated after this one matches
 */
record RewriteRule(boolean continues, Operation operation) {
    /** The matching and rewriting logic of a rule. Implementations are thread-safe. */
    @FunctionalInterface
    interface Operation {
        /**
         * Rewrites the query if it matches.
         *
         * @return the rewrite to apply to the response, or empty if the rule does not match
         * @throws IllegalArgumentException if the rewritten query name is invalid
         */
        Optional<ResponseRewrite> apply(RewriteState state);
    }
}
