package dev.portolan.propagation.runtime;

import com.google.common.base.Ticker;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberClients;
import dev.portolan.model.resource.ResourceStore;

import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The network, threads and monotonic clock of a {@link MembersRuntime}, which a simulation
 * replaces.
 *
 * @param clients creates the clients for a request timeout
 * @param driver runs controllers until its result is closed
 */
public record MembersHost(
        Function<Duration, MemberClients> clients,
        BiFunction<ControllerRuntime.Ports, List<Controller<?>>, ResourceStore.Subscription> driver,
        Ticker ticker) {
    public static final MembersHost LIVE =
            new MembersHost(
                    MemberClientFactory::new,
                    (ports, controllers) -> ControllerRuntime.start(ports, controllers)::close,
                    Ticker.systemTicker());
}
