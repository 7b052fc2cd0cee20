package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite edns0} rule, which adds, replaces or removes one EDNS option of the query.
 *
 * @param reverts whether the client's original option is restored in the response
 */
record EdnsOptionRewrite(Action action, int code, EdnsOptionValue data, boolean reverts)
        implements RewriteRule.Operation {
    private static final Query.Edns DEFAULT_EDNS = new Query.Edns(4096, 0, false, List.of());

    enum Action {
        /** Adds the option or replaces an existing one. */
        SET,
        /** Adds the option only if it is absent. */
        APPEND,
        /** Replaces the option only if it is present. */
        REPLACE,
        /** Removes the option. */
        UNSET
    }

    @Override
    public Optional<ResponseRewrite> apply(RewriteState state) {
        Query.Edns edns = state.query().edns().orElse(DEFAULT_EDNS);
        Optional<EdnsOption> original = edns.option(code);
        boolean applies =
                switch (action) {
                    case SET -> true;
                    case APPEND -> original.isEmpty();
                    case REPLACE, UNSET -> original.isPresent();
                };
        Optional<EdnsOption> replacement =
                applies && action != Action.UNSET
                        ? data.resolve(state).map(bytes -> new EdnsOption(code, bytes))
                        : Optional.empty();
        if (!applies || (action != Action.UNSET && replacement.isEmpty())) {
            return Optional.empty();
        }
        List<EdnsOption> options = replaceOption(edns.options(), replacement);
        var rewritten = new Query.Edns(edns.payload(), edns.version(), edns.dnssecOk(), options);
        state.setQuery(state.query().withEdns(Optional.of(rewritten)));
        return Optional.of(reverts ? reply -> revert(reply, original) : ResponseRewrite.NONE);
    }

    private Reply revert(Reply reply, Optional<EdnsOption> original) {
        return reply.options().stream().anyMatch(option -> option.code() == code)
                ? reply.withOptions(replaceOption(reply.options(), original))
                : reply;
    }

    /**
     * Returns a copy in which the first option with this rule's code is replaced, or appended if
     * absent. An empty replacement removes the option.
     */
    private List<EdnsOption> replaceOption(
            List<EdnsOption> options, Optional<EdnsOption> replacement) {
        List<EdnsOption> result = new ArrayList<>(options);
        for (int i = 0; i < result.size(); i++) {
            if (result.get(i).code() == code) {
                if (replacement.isPresent()) {
                    result.set(i, replacement.get());
                } else {
                    result.remove(i);
                }
                return result;
            }
        }
        replacement.ifPresent(result::add);
        return result;
    }
}
