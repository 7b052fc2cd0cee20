package dev.portolan.dns.plugin.rewrite;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import dev.portolan.dns.wire.DomainName;

import java.util.Optional;

/**
 * The name matcher of a rewrite rule: exact, prefix, suffix, substring or regex. Names are matched in lower case.
 */
sealed interface NamePattern {
    boolean matches(Subject name);

    /**
 * Returns the rewritten name, or empty if the name does not match.
 * @throws IllegalArgumentException if the result is not a valid domain name
 */
    Optional<DomainName> renamed(Subject name, Replacement replacement);

    record Exact(DomainName wanted) implements NamePattern {
        @Override
        public boolean matches(Subject name) {
            return name.name().equals(wanted);
        }

        @Override
        public Optional<DomainName> renamed(Subject name, Replacement replacement) {
            return matches(name) ? Optional.of(replacement.name()) : Optional.empty();
        }
    }

    record Prefix(String start) implements NamePattern {
        @Override
        public boolean matches(Subject name) {
            return name.text().startsWith(start);
        }

        @Override
        public Optional<DomainName> renamed(Subject name, Replacement replacement) {
            return matches(name)
                    ? Optional.of(
                            DomainName.parse(
                                    replacement.text() + name.text().substring(start.length())))
                    : Optional.empty();
        }
    }

    record Suffix(String end) implements NamePattern {
        @Override
        public boolean matches(Subject name) {
            return name.text().endsWith(end);
        }

        @Override
        public Optional<DomainName> renamed(Subject name, Replacement replacement) {
            String text = name.text();
            return matches(name)
                    ? Optional.of(
                            DomainName.parse(
                                    text.substring(0, text.length() - end.length())
                                            + replacement.text()))
                    : Optional.empty();
        }
    }

    /**
 * Replaces every occurrence of the substring.
 */
    record Substring(String part) implements NamePattern {
        @Override
        public boolean matches(Subject name) {
            return name.text().contains(part);
        }

        @Override
        public Optional<DomainName> renamed(Subject name, Replacement replacement) {
            return matches(name)
                    ? Optional.of(DomainName.parse(name.text().replace(part, replacement.text())))
                    : Optional.empty();
        }
    }

    /**
 * Matches anywhere in the name, but replaces the entire name.
 */
    record Regex(Pattern pattern) implements NamePattern {
        @Override
        public boolean matches(Subject name) {
            return pattern.matcher(name.text()).find();
        }

        @Override
        public Optional<DomainName> renamed(Subject name, Replacement replacement) {
            Matcher matcher = pattern.matcher(name.text());
            return matcher.find()
                    ? Optional.of(DomainName.parse(replacement.filled(matcher)))
                    : Optional.empty();
        }
    }
}
