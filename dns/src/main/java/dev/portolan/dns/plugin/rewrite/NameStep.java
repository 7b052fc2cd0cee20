package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite name} rule, which replaces the query name.
 * @param back whether the new name and its subdomains are mapped back to the original in the response
 * @param changes further rewrites of the response, from the rule's {@code answer} options
 */
record NameStep(
        NamePattern pattern, Replacement replacement, boolean back, List<ReplyChange> changes)
        implements Rule.Step {
    @Override
    public Optional<ReplyChange> apply(Draft draft) {
        DomainName old = draft.name().name();
        Optional<DomainName> renamed = pattern.renamed(draft.name(), replacement);
        if (renamed.isEmpty()) {
            return Optional.empty();
        }
        draft.rename(renamed.get());
        if (!back) {
            return Optional.of(ReplyChange.lastFirst(changes));
        }
        var renaming = new Renaming.Moved(renamed.get(), old);
        List<ReplyChange> all = new ArrayList<>(changes.size() + 2);
        all.add(ReplyChange.owners(renaming));
        all.add(ReplyChange.targets(renaming));
        all.addAll(changes);
        return Optional.of(ReplyChange.lastFirst(all));
    }
}
