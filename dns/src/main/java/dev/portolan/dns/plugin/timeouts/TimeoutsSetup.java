package dev.portolan.dns.plugin.timeouts;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;

import java.time.Duration;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code timeouts { read DURATION; write DURATION; idle DURATION; maxtcpqueries N }}.
 */
public final class TimeoutsSetup implements PluginSetup {
    private static final Duration SHORTEST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofHours(24);

    @Override
    public String name() {
        return "timeouts";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        for (Directive directive : input.directives()) {
            if (!directive.args().isEmpty()) {
                throw directive.wrongArguments();
            }
            if (directive.block().isEmpty()) {
                throw directive.problem("timeouts block with no timeouts specified");
            }
            directive.block().forEach(line -> set(line, input));
        }
        return Optional.empty();
    }

    private static void set(Directive line, SetupInput input) {
        line.onlyWord();
        if (line.word().equals("maxtcpqueries")) {
            int count = queries(line);
            input.parts().listen(how -> how.withTcpQueries(count));
            return;
        }
        Duration timeout = timeout(line.args().getFirst());
        if (timeout.compareTo(SHORTEST) < 0 || timeout.compareTo(LONGEST) > 0) {
            throw line.problem(
                    "timeout provided '"
                            + line.onlyWord()
                            + "' needs to be between 1 second and 24 hours");
        }
        switch (line.word()) {
            case "read" -> input.parts().listen(how -> how.withRead(timeout));
            case "write" -> input.parts().listen(how -> how.withWrite(timeout));
            case "idle" -> input.parts().listen(how -> how.withIdle(timeout));
            default -> throw line.problem("unknown option: '" + line.word() + "'");
        }
    }

    /**
 * Parses a duration. A number without a unit means seconds.
 */
    private static Duration timeout(Token word) {
        return word.text().matches("[0-9]{1,9}")
                ? Duration.ofSeconds(Integer.parseInt(word.text()))
                : Words.duration(word);
    }

    private static int queries(Directive line) {
        int count;
        try {
            count = Integer.parseInt(line.onlyWord());
        } catch (NumberFormatException e) {
            throw line.problem("invalid value for maxtcpqueries: '" + line.onlyWord() + "'");
        }
        if (count != -1 && count < 1) {
            throw line.problem("maxtcpqueries needs to be -1 (no limit) or a positive number");
        }
        return count;
    }
}
