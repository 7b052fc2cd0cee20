package dev.portolan.propagation.report;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

class LoadBalancerResolverTest {
    private static final ResourceKey KEY =
            MemberService.key(Namespace.of("shop"), "web", new ClusterName("fra"));

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final List<String> events = new ArrayList<>();
    private List<String> records = List.of();

    @Test
    void followsTheNameAndKeepsItsLastUsableAddresses() {
        store.write(
                Write.create(
                        KEY,
                        json(
                                "{'metadata': {'namespace': 'shop', 'name': 'web.fra'}, 'spec':"
                                    + " {'service': 'web', 'cluster': 'fra', 'loadBalancerHosts':"
                                    + " ['lb.example.org']}}")));
        EventSink sink = (_, _, _, message) -> events.add(message);
        var driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        sink,
                        List.of(LoadBalancerResolver.of(store, sink, this::lookUp)));

        assertThat(after(driver, "2001:db8::1", "192.0.2.1"))
                .containsExactly("192.0.2.1", "2001:db8::1");
        Revision written = store.revision();
        assertThat(after(driver, "192.0.2.1", "2001:db8::1")).hasSize(2);
        assertThat(after(driver)).hasSize(2);
        assertThat(after(driver, "169.254.169.254", "127.0.0.1")).hasSize(2);
        assertThat(store.revision()).isEqualTo(written);
        assertThat(events).singleElement().asString().contains("lb.example.org");
        assertThat(after(driver, "192.0.2.2")).containsExactly("192.0.2.2");
    }

    private List<String> after(VirtualTimeDriver driver, String... addresses) {
        records = List.of(addresses);
        driver.advance(LoadBalancerResolver.INTERVAL);
        return MemberService.read(store.get(KEY, ReadConsistency.LOCAL).orElseThrow().content())
                .spec()
                .gatewayAddresses();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        if (records.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return records.stream().map(InetAddress::ofLiteral).toArray(InetAddress[]::new);
    }
}
