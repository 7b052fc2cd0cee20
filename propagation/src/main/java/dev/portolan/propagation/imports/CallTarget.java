package dev.portolan.propagation.imports;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.ServiceRef;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An exported service as a client names it.
 *
 * @param port empty for the service's first TCP port
 */
public record CallTarget(ServiceRef service, Optional<Integer> port) {
    private static final String ZONE = ".svc.clusterset.local";
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "([a-z0-9-]{1,63})\\.([a-z0-9-]{1,63})(?:"
                            + Pattern.quote(ZONE)
                            + ")?(?::([1-9]\\d{0,4}))?");

    /**
     * The routes from one member to a target.
     *
     * @param port the number of the TCP port
     */
    public record Routes(int port, List<MemberRoute> routes) {
        public Routes {
            routes = List.copyOf(routes);
        }
    }

    /**
     * Parses {@code SERVICE.NAMESPACE[.svc.clusterset.local][:PORT]}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static CallTarget parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "a service must be named as SERVICE.NAMESPACE[:PORT], not \""
                            + MessageText.abbreviate(text)
                            + "\"");
        }
        return new CallTarget(
                new ServiceRef(Namespace.of(parts.group(2)), parts.group(1)),
                Optional.ofNullable(parts.group(3)).map(Integer::valueOf));
    }

    /** Returns true if {@link #parse} accepts a text. */
    public static boolean isValid(String text) {
        return SYNTAX.matcher(text).matches();
    }

    /** Returns the name in {@code clusterset.local}. */
    public String host() {
        return service.name() + "." + service.namespace() + ZONE;
    }

    /** Returns the routes; empty if the export has no such TCP port. */
    public Optional<Routes> routesFrom(
            MemberCluster caller, MergedExport export, Map<ClusterName, MemberCluster> members) {
        return export.resolution().ports().stream()
                .filter(GatewayImport::isTcp)
                .filter(exported -> port.isEmpty() || port.get() == exported.port())
                .findFirst()
                .map(exported ->
                        new Routes(
                                exported.port(),
                                ImportRoutes.of(export, exported, caller, members)));
    }

    @Override
    public String toString() {
        return service.name()
                + "."
                + service.namespace()
                + port.map(number -> ":" + number).orElse("");
    }
}
