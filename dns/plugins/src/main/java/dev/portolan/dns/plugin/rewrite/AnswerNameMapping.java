package dev.portolan.dns.plugin.rewrite;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import dev.portolan.dns.wire.DomainName;

/**
 * Maps names in a response back to the form that the client expects after a query was rewritten.
 */
sealed interface AnswerNameMapping {
    /**
     * Returns the mapped name, or the same name if it does not match.
     *
     * @throws IllegalArgumentException if the result is not a valid domain name
     */
    DomainName apply(DomainName name);

    /** Maps a name and all its subdomains. */
    record Subtree(DomainName from, DomainName to) implements AnswerNameMapping {
        @Override
        public DomainName apply(DomainName name) {
            return name.isWithin(from) ? name.replaceSuffix(from, to) : name;
        }
    }

    /** Replaces a textual suffix, which need not start at a label boundary. */
    record Suffix(String from, String to) implements AnswerNameMapping {
        @Override
        public DomainName apply(DomainName name) {
            String text = name.toString();
            return text.endsWith(from)
                    ? DomainName.parse(text.substring(0, text.length() - from.length()) + to)
                    : name;
        }
    }

    record Regex(Pattern pattern, NameReplacement replacement) implements AnswerNameMapping {
        @Override
        public DomainName apply(DomainName name) {
            Matcher matcher = pattern.matcher(name.toString());
            return matcher.find() ? DomainName.parse(replacement.expand(matcher)) : name;
        }
    }
}
