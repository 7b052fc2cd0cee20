package dev.portolan.demo;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.journal.JournalCheck;

import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.ExtendedResolver;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.TXTRecord;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The operations that the demo's scripted outage needs outside the control cluster's API: injecting
 * faults, querying DNS, and reading a member's volume.
 */
record StoryWorld(SimulatedFleet fleet, InetSocketAddress dnsAddress) {
    private static final String DATABASE_CLAIM = "data-orders-0";
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(2);

    SimulatedCluster member(ClusterName name) {
        return fleet.member(name);
    }

    /** Resolves a name as a client outside all members. Returns the addresses in answer order. */
    List<String> resolve(String name) {
        return addresses(query(name, Type.A, Optional.empty()));
    }

    /** Resolves a name as a client inside a member. Returns the addresses in answer order. */
    List<String> resolve(String name, ClusterName client) {
        return addresses(query(name, Type.A, Optional.of(client)));
    }

    /**
     * Returns the DNS server's explanation of its answer to a client inside a member, with one line
     * per candidate.
     */
    String explainAnswer(String name, ClusterName client) {
        return query("_why." + name, Type.TXT, Optional.of(client)).stream()
                .filter(TXTRecord.class::isInstance)
                .map(text -> String.join("", ((TXTRecord) text).getStrings()))
                .collect(Collectors.joining("\n"));
    }

    private static List<String> addresses(List<Record> answer) {
        return answer.stream()
                .filter(ARecord.class::isInstance)
                .map(record -> ((ARecord) record).getAddress().getHostAddress())
                .toList();
    }

    private List<Record> query(String name, int type, Optional<ClusterName> client) {
        try {
            SimpleResolver resolver = new SimpleResolver(dnsAddress);
            resolver.setTimeout(QUERY_TIMEOUT);
            if (client.isPresent()) {
                String source = fleet.member(client.get()).address();
                resolver.setLocalAddress(InetAddress.getByName(source));
            }
            Record question = Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN);
            // Like any DNS client, this one repeats a query whose answer is lost or late.
            var retrying = new ExtendedResolver(List.of(resolver));
            return retrying.send(Message.newQuery(question)).getSection(Section.ANSWER);
        } catch (TextParseException e) {
            throw new IllegalArgumentException(name + " is not a valid domain name", e);
        } catch (IOException e) {
            throw new UncheckedIOException("no response from the DNS server at " + dnsAddress, e);
        }
    }

    /** Returns the member whose address range contains the address. */
    Optional<ClusterName> memberOf(String address) {
        return fleet.members().stream()
                .map(SimulatedCluster::name)
                .filter(member -> ownsAddress(member, address))
                .findFirst();
    }

    /** Returns true if the member's address range contains the address. */
    boolean ownsAddress(ClusterName member, String address) {
        String range = fleet.member(member).addressRange();
        return address.startsWith(range.substring(0, range.lastIndexOf('.') + 1));
    }

    /**
     * Reads the journal, in which the simulated database records its numbered writes, from a
     * member's disk. A missing file yields an empty journal.
     */
    JournalCheck journal(ClusterName member) {
        Path file =
                fleet.member(member)
                        .claimDirectory(DemoFederationClient.SHOP, DATABASE_CLAIM)
                        .resolve("journal.log");
        if (!Files.exists(file)) {
            return JournalCheck.of(List.of());
        }
        try {
            String text = Files.readString(file);
            // Ignore a partially written last line.
            return JournalCheck.of(text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the journal of " + member, e);
        }
    }
}
