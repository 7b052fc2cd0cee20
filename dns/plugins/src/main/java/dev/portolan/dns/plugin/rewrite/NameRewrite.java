package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite name} rule, which replaces the query name.
 *
 * @param restoresName whether the new name and its subdomains are mapped back to the original in
 *     the response
 * @param answerRewrites further rewrites of the response, from the rule's {@code answer} options
 */
record NameRewrite(
        RewritePattern pattern,
        NameReplacement replacement,
        boolean restoresName,
        List<ResponseRewrite> answerRewrites)
        implements RewriteRule.Operation {
    @Override
    public Optional<ResponseRewrite> apply(RewriteState state) {
        DomainName original = state.name().name();
        Optional<DomainName> renamed = pattern.replace(state.name(), replacement);
        if (renamed.isEmpty()) {
            return Optional.empty();
        }
        state.rename(renamed.get());
        if (!restoresName) {
            return Optional.of(ResponseRewrite.inReverseOrder(answerRewrites));
        }
        var mapping = new AnswerNameMapping.Subtree(renamed.get(), original);
        List<ResponseRewrite> rewrites = new ArrayList<>(answerRewrites.size() + 2);
        rewrites.add(ResponseRewrite.mapOwners(mapping));
        rewrites.add(ResponseRewrite.mapTargets(mapping));
        rewrites.addAll(answerRewrites);
        return Optional.of(ResponseRewrite.inReverseOrder(rewrites));
    }
}
