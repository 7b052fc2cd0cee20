package dev.portolan.dns.plugin.timeouts;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;

import java.time.Duration;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code timeouts { read DURATION; write DURATION; idle DURATION;
 * maxtcpqueries N }}.
 */
public final class TimeoutsSetup implements PluginSetup {
    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MAX_TIMEOUT = Duration.ofHours(24);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        for (Directive directive : input.directives()) {
            directive.requireNoArgs();
            if (directive.block().isEmpty()) {
                throw directive.error("timeouts block with no timeouts specified");
            }
            directive.block().forEach(line -> applyOption(line, input));
        }
        return Optional.empty();
    }

    private static void applyOption(Directive line, SetupInput input) {
        line.singleArg();
        if (line.keyword().equals("maxtcpqueries")) {
            int count = parseMaxQueries(line);
            input.context().configureListeners(options -> options.withMaxTcpQueries(count));
            return;
        }
        Duration timeout = parseTimeout(line.args().getFirst());
        if (timeout.compareTo(MIN_TIMEOUT) < 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
            throw line.error(
                    "timeout provided '"
                            + line.singleArg()
                            + "' needs to be between 1 second and 24 hours");
        }
        switch (line.keyword()) {
            case "read" ->
                    input.context().configureListeners(options -> options.withReadTimeout(timeout));
            case "write" ->
                    input.context()
                            .configureListeners(options -> options.withWriteTimeout(timeout));
            case "idle" ->
                    input.context().configureListeners(options -> options.withIdleTimeout(timeout));
            default -> throw line.error("unknown option: '" + line.keyword() + "'");
        }
    }

    /** Parses a duration. A number without a unit means seconds. */
    private static Duration parseTimeout(CorefileToken token) {
        return token.text().matches("[0-9]{1,9}")
                ? Duration.ofSeconds(Integer.parseInt(token.text()))
                : DirectiveArguments.duration(token);
    }

    private static int parseMaxQueries(Directive line) {
        String problem = "invalid value for maxtcpqueries: '" + line.singleArg() + "'";
        int count = DirectiveArguments.parse(line.singleToken(), Integer::parseInt, problem);
        if (count != -1 && count < 1) {
            throw line.error("maxtcpqueries needs to be -1 (no limit) or a positive number");
        }
        return count;
    }
}
