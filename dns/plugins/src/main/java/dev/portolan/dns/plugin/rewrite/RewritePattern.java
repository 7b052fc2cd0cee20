package dev.portolan.dns.plugin.rewrite;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import dev.portolan.dns.wire.DomainName;

import java.util.Optional;

/**
 * The name matcher of a rewrite rule: exact, prefix, suffix, substring or regex. Names are matched
 * in lower case.
 */
sealed interface RewritePattern {
    boolean matches(MatchableName name);

    /**
     * Returns the rewritten name, or empty if the name does not match.
     *
     * @throws IllegalArgumentException if the result is not a valid domain name
     */
    Optional<DomainName> replace(MatchableName name, NameReplacement replacement);

    record Exact(DomainName expected) implements RewritePattern {
        @Override
        public boolean matches(MatchableName name) {
            return name.name().equals(expected);
        }

        @Override
        public Optional<DomainName> replace(MatchableName name, NameReplacement replacement) {
            return matches(name) ? Optional.of(replacement.asDomainName()) : Optional.empty();
        }
    }

    record Prefix(String prefix) implements RewritePattern {
        @Override
        public boolean matches(MatchableName name) {
            return name.text().startsWith(prefix);
        }

        @Override
        public Optional<DomainName> replace(MatchableName name, NameReplacement replacement) {
            return matches(name)
                    ? Optional.of(
                            DomainName.parse(
                                    replacement.text() + name.text().substring(prefix.length())))
                    : Optional.empty();
        }
    }

    record Suffix(String suffix) implements RewritePattern {
        @Override
        public boolean matches(MatchableName name) {
            return name.text().endsWith(suffix);
        }

        @Override
        public Optional<DomainName> replace(MatchableName name, NameReplacement replacement) {
            String text = name.text();
            return matches(name)
                    ? Optional.of(
                            DomainName.parse(
                                    text.substring(0, text.length() - suffix.length())
                                            + replacement.text()))
                    : Optional.empty();
        }
    }

    /** Replaces every occurrence of the substring. */
    record Substring(String substring) implements RewritePattern {
        @Override
        public boolean matches(MatchableName name) {
            return name.text().contains(substring);
        }

        @Override
        public Optional<DomainName> replace(MatchableName name, NameReplacement replacement) {
            return matches(name)
                    ? Optional.of(
                            DomainName.parse(name.text().replace(substring, replacement.text())))
                    : Optional.empty();
        }
    }

    /** Matches anywhere in the name, but replaces the entire name. */
    record Regex(Pattern pattern) implements RewritePattern {
        @Override
        public boolean matches(MatchableName name) {
            return pattern.matcher(name.text()).find();
        }

        @Override
        public Optional<DomainName> replace(MatchableName name, NameReplacement replacement) {
            Matcher matcher = pattern.matcher(name.text());
            return matcher.find()
                    ? Optional.of(DomainName.parse(replacement.expand(matcher)))
                    : Optional.empty();
        }
    }
}
