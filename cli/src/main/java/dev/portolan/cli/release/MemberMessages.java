package dev.portolan.cli.release;

import com.google.common.base.Splitter;

import dev.portolan.members.connect.RemediationHints;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The members' messages about an object. They mostly differ only in the member's own name. */
final class MemberMessages {
    private final Map<String, Set<String>> membersByMessage = new LinkedHashMap<>();

    void add(String member, String message) {
        String anonymous = message.replaceAll("(^|(?<=: ))" + Pattern.quote(member) + ": ", "");
        for (String part : RemediationHints.condense(anonymous)) {
            if (!part.isEmpty()) {
                membersByMessage.computeIfAbsent(part, _ -> new TreeSet<>()).add(member);
            }
        }
    }

    /** Returns lines such as {@code alpha, beta: forbidden}. */
    List<String> lines() {
        return membersByMessage.entrySet().stream()
                .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }

    /** Returns the members of a line that asks for a permission; none for any other text. */
    static List<String> lackingPermission(String line) {
        String[] parts = line.split(": ", 2);
        return parts.length == 2 && RemediationHints.isMissingPermission(parts[1])
                ? Splitter.on(", ").splitToList(parts[0])
                : List.of();
    }
}
