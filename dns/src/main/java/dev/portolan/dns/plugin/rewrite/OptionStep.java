package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The {@code rewrite edns0} rule, which adds, replaces or removes one EDNS option of the query.
 * @param reverts whether the client's original option is restored in the response
 */
record OptionStep(Action action, int code, OptionData data, boolean reverts) implements Rule.Step {
    private static final Query.Edns NEW = new Query.Edns(4096, 0, false, List.of());

    enum Action {
        /**
 * Adds the option or replaces an existing one.
 */
        SET,
        /**
 * Adds the option only if it is absent.
 */
        APPEND,
        /**
 * Replaces the option only if it is present.
 */
        REPLACE,
        /**
 * Removes the option.
 */
        UNSET
    }

    @Override
    public Optional<ReplyChange> apply(Draft draft) {
        Query.Edns edns = draft.query().edns().orElse(NEW);
        Optional<EdnsOption> old = edns.option(code);
        boolean applies =
                switch (action) {
                    case SET -> true;
                    case APPEND -> old.isEmpty();
                    case REPLACE, UNSET -> old.isPresent();
                };
        Optional<EdnsOption> wanted =
                applies && action != Action.UNSET
                        ? data.in(draft).map(bytes -> new EdnsOption(code, bytes))
                        : Optional.empty();
        if (!applies || (action != Action.UNSET && wanted.isEmpty())) {
            return Optional.empty();
        }
        List<EdnsOption> options = changed(edns.options(), wanted);
        draft.change(
                draft.query()
                        .with(
                                Optional.of(
                                        new Query.Edns(
                                                edns.payload(),
                                                edns.version(),
                                                edns.dnssecOk(),
                                                options))));
        return Optional.of(reverts ? reply -> reverted(reply, old) : ReplyChange.NONE);
    }

    private Reply reverted(Reply reply, Optional<EdnsOption> old) {
        return reply.options().stream().anyMatch(option -> option.code() == code)
                ? reply.withOptions(changed(reply.options(), old))
                : reply;
    }

    /**
 * Returns a copy in which the first option with this rule's code is replaced, or appended if absent. An empty replacement removes the option.
 */
    private List<EdnsOption> changed(List<EdnsOption> options, Optional<EdnsOption> wanted) {
        List<EdnsOption> changed = new ArrayList<>(options);
        for (int i = 0; i < changed.size(); i++) {
            if (changed.get(i).code() == code) {
                if (wanted.isPresent()) {
                    changed.set(i, wanted.get());
                } else {
                    changed.remove(i);
                }
                return changed;
            }
        }
        wanted.ifPresent(changed::add);
        return changed;
    }
}
