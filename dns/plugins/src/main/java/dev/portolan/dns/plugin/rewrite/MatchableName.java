package dev.portolan.dns.plugin.rewrite;

import dev.portolan.dns.wire.DomainName;

import org.jspecify.annotations.Nullable;

/**
 * A domain name that rewrite patterns are matched against. The text form is computed lazily and
 * shared by all rules.
 */
final class MatchableName {
    private final DomainName name;
    private @Nullable String text;

    MatchableName(DomainName name) {
        this.name = name;
    }

    DomainName name() {
        return name;
    }

    /** Returns the name in lower case, with the trailing dot. */
    String text() {
        if (text == null) {
            text = name.lowerCase();
        }
        return text;
    }
}
