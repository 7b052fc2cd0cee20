package dev.portolan.propagation.runtime;

import com.google.common.base.Ticker;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberClients;
import dev.portolan.model.resource.ResourceStore;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The network, threads, monotonic clock and randomness of a {@link MembersRuntime}, which a
 * simulation replaces.
 *
 * @param clients creates the clients for a request timeout
 * @param driver runs controllers until its result is closed
 * @param reads runs a request whose result an autoscaler waits for
 */
public record MembersHost(
        Function<Duration, MemberClients> clients,
        BiFunction<ControllerRuntime.Ports, List<Controller<?>>, ResourceStore.Subscription> driver,
        Ticker ticker,
        RandomGenerator random,
        Executor reads) {
    public static final MembersHost LIVE =
            new MembersHost(
                    MemberClientFactory::new,
                    (ports, controllers) -> ControllerRuntime.start(ports, controllers)::close,
                    Ticker.systemTicker(),
                    new SecureRandom(),
                    Thread::startVirtualThread);
}
