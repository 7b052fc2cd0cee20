package dev.portolan.daemon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.dns.names.GlobalNameStatusController;
import dev.portolan.dns.names.GlobalNameValidator;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.service.DnsEndpoint;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Tests which namespace may publish which DNS name, through the admission and status of GlobalNames
 * and DNSEndpoints. A GlobalName publishes a service under a host name, and a DNSEndpoint lists
 * plain records.
 *
 * <p>A ZoneDelegation lets namespaces ({@code *} for all) publish in a zone, and the most specific
 * zone applies. A name belongs to the namespace whose object claimed it first. Records that would
 * give control over another namespace's names, such as some wildcards, NS records and ACME
 * challenges, are rejected too.
 */
final class DnsNameOwnershipIT {
    private static final KindRegistry KINDS = KindRegistry.federation();
    private final InMemoryStore store = new InMemoryStore();
    private final GlobalNameValidator review = new GlobalNameValidator(store::state);

    @BeforeEach
    void delegateZones() {
        delegate("shared.org", "*");
        delegate("shared.org", "a");
        delegate("shared.org", "b");
        delegate("open.org", "*");
        delegate("a.org", "a");
        delegate("b.teams.a.org", "b");
        delegate("shop.eu.open.org", "b");
        delegate("local", "a");
        delegate("2.0.192.in-addr.arpa", "a");
        create(
                dnsEndpoint(
                        "a",
                        "first",
                        "www.shared.org A 192.0.2.1",
                        "*.apps.shared.org A 192.0.2.1",
                        "shared.org MX 1 mail.org"));
        create(globalName("a", "shop.shared.org"));
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    b | WWW.Shared.org. CNAME x.org            | belongs to namespace a
                    b | shop.shared.org TXT x                  | belongs to namespace a
                    b | x.apps.shared.org A 192.0.2.2          | belongs to namespace a
                    b | apps.shared.org NS x.org               | belongs to namespace a
                    b | _acme-challenge.www.shared.org TXT x   | belongs to namespace a
                    b | _dmarc.shared.org TXT x                | belongs to namespace a
                    a | _acme-challenge.shared.org TXT x       | yields a certificate
                    a | _acme-challenge.eu.open.org TXT x      | a delegated zone below eu.open.org
                    a | *.eu.open.org TXT x                    | a delegated zone below eu.open.org
                    a | open.org MX 1 mail.org                 | can prove control of open.org
                    a | _dmarc.open.org TXT x                  | can prove control of open.org
                    b | *.shared.org A 192.0.2.2               | which namespaces share
                    b | x.*.shared.org A 192.0.2.2             | which namespaces share
                    a | shared.org DNAME x.org                 | which namespaces share
                    a | teams.a.org ns x.org                   | would hide a delegated zone
                    a | teams.a.org TYPE2 x.org                | recordType must
                    b | x.a.org A 192.0.2.2                    | not delegated
                    a | x.b.teams.a.org A 192.0.2.2            | not delegated
                    a | nota.org A 192.0.2.2                   | not delegated
                    a | 1.0.0.10.in-addr.arpa PTR x.org        | not delegated
                    a | x.b.svc.clusterset.local A 192.0.2.2   | reserved
                    b | x\\.b.teams.a.org A 192.0.2.2          | no escaped dot
                    b | \\119ww.shared.org A 192.0.2.2         | write dnsName as www.shared.org
                    a | www.shared.org CNAME x.org             | a CNAME must be the only
                    a | shop.shared.org AAAA 2001:db8::1       | a GlobalName must be the only
                    a | x.a.org A nonsense                     | invalid A record
                    a | x.a.org CNAME \\# 0                    | invalid CNAME record
                    a | x..a.org A 192.0.2.2                   | not a domain name
                    a | x.a.org SOA a. b. 1 2 3 4 5            | recordType must
                    """)
    void rejectsForbiddenOrInvalidRecord(String namespace, String record, String message) {
        assertThat(admissionErrors(dnsEndpoint(namespace, "second", record)))
                .singleElement()
                .asString()
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource({
        "a, www.shared.org TXT x",
        "a, *.a.org CNAME x.org",
        "b, b.teams.a.org NS x.org",
        "b, *.b.shared.org A 192.0.2.2",
        "a, 1.2.0.192.in-addr.arpa PTR x.org",
        "a, a.org CAA 0 issue ca.org",
        "a, a.org HTTPS 1 . alpn=h2",
        "a, a.org TYPE65280 \\# 1 00"
    })
    void admitsRecordInDelegatedZone(String namespace, String record) {
        assertThat(admissionErrors(dnsEndpoint(namespace, "second", record))).isEmpty();
    }

    @Test
    void rejectsGlobalNameThatConflictsWithDnsEndpoint() {
        assertThat(admissionErrors(globalName("b", "www.shared.org")))
                .singleElement()
                .asString()
                .contains("belongs to namespace a");
    }

    @Test
    void olderObjectCanChangeItsRecordsButCannotTakeOverOtherNames() {
        create(dnsEndpoint("b", "later", "b.shared.org TXT x", "www.shared.org TXT x"));
        assertThat(admissionErrors(dnsEndpoint("a", "first", "www.shared.org CNAME x.org")))
                .isEmpty();
        assertThat(admissionErrors(dnsEndpoint("a", "first", "b.shared.org TXT x"))).hasSize(1);
    }

    @Test
    void enforcesLimitsPerNameAndPerNamespace() {
        assertThat(
                        admissionErrors(dnsEndpoint("b", "x", "x.".repeat(40) + "shared.org TXT x"))
                                .toString())
                .contains("34 labels");
        assertThat(
                        admissionErrors(
                                        dnsEndpoint(
                                                "b", "x", "b.shared.org TXT " + "x".repeat(40_000)))
                                .toString())
                .contains("32768 characters");
        assertThat(
                        admissionErrors(
                                dnsEndpoint(
                                        "b", "x", numberedRecords(1000, "b.shared.org TXT %d"))))
                .hasSize(10)
                .allMatch(message -> message.contains("256 records"));
        create(dnsEndpoint("b", "full", numberedRecords(5000, "n%d.shared.org TXT x")));
        assertThat(admissionErrors(dnsEndpoint("b", "x", "b.shared.org TXT x")).toString())
                .contains("namespace b may have at most 5000");
        assertThat(admissionErrors(dnsEndpoint("b", "full", "b.shared.org TXT x"))).isEmpty();
        assertThat(admissionErrors(dnsEndpoint("a", "x", "a.org TXT x"))).isEmpty();
    }

    @Test
    void oldestObjectWinsConflictRegardlessOfReadOrder() {
        StoredObject older = create(dnsEndpoint("z", "x", "x.shared.org A 192.0.2.1"));
        StoredObject newer = create(dnsEndpoint("b", "x", "x.shared.org CNAME x.org"));
        for (List<StoredObject> order : List.of(List.of(older, newer), List.of(newer, older))) {
            var builder = new GlobalNamesBuilder();
            order.forEach(builder::put);
            store.list(ResourceType.ZONE_DELEGATIONS, Namespace.NONE, ReadConsistency.LOCAL)
                    .items()
                    .forEach(builder::put);
            assertThat(builder.build().records("x.shared.org"))
                    .extracting(DnsEndpoint.Endpoint::recordType)
                    .containsExactly("A");
        }
    }

    @Test
    void statusExplainsWhyStoredObjectIsNotServed() throws InterruptedException {
        StoredObject winner = create(dnsEndpoint("z", "x", "x.shared.org A 192.0.2.1"));
        StoredObject loser = create(globalName("b", "x.shared.org"));
        StoredObject unreadable =
                create(object("DNSEndpoint", "b", "unreadable", Map.of("endpoints", 7)));
        StoredObject tooManyMembers =
                create(
                        globalName("c", "c.shared.org")
                                .edit(root ->
                                        root.withObject("/spec")
                                                .set(
                                                        "members",
                                                        Json.array(
                                                                Collections.nCopies(
                                                                        257,
                                                                        Map.of(
                                                                                "cluster",
                                                                                "fra"))))));
        try (var _ =
                ControllerRuntime.start(
                        new ControllerRuntime.Ports(
                                store, Leadership.always(new Term(1)), (_, _, _, _) -> {}),
                        List.of(GlobalNameStatusController.of(() -> Instant.EPOCH)))) {
            awaitStatus(loser, "False", "Conflict", "belongs to namespace z");
            awaitStatus(unreadable, "False", "Invalid");
            awaitStatus(tooManyMembers, "False", "at most 256");
            awaitStatus(winner, "True");
            store.write(new Write.Delete(winner.key(), Optional.empty()));
            awaitStatus(loser, "True");
        }
    }

    @Test
    void aChangeReconcilesOnlyTheObjectsThatWinOrLoseAName() {
        StoredObject winner = create(dnsEndpoint("z", "x", "x.shared.org A 192.0.2.1"));
        StoredObject loser = create(globalName("b", "x.shared.org"));
        create(dnsEndpoint("b", "refused", "www.shared.org TXT x"));
        Set<ResourceKey> queued = new HashSet<>();
        var controller =
                GlobalNameStatusController.of(() -> Instant.EPOCH)
                        .withSubject(key -> {
                            queued.add(key);
                            return key;
                        });
        var driver =
                new VirtualTimeDriver(store, new Term(1), (_, _, _, _) -> {}, List.of(controller));
        driver.advance(Duration.ofMinutes(1));
        queued.clear();

        store.write(new Write.Delete(winner.key(), Optional.empty()));
        driver.advance(Duration.ofMinutes(1));

        assertThat(queued).containsExactlyInAnyOrder(winner.key(), loser.key());
        awaitStatus(loser, "True");
    }

    private void awaitStatus(StoredObject object, String... fragments) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() ->
                        assertThat(
                                        store.get(object.key(), ReadConsistency.LOCAL)
                                                .orElseThrow()
                                                .content()
                                                .at("status")
                                                .toString())
                                .contains(fragments));
    }

    private List<String> admissionErrors(Document object) {
        return new DnsNameAdmission(review)
                        .review(
                                new AdmissionCheck.Input(
                                        kind(object),
                                        object,
                                        Optional.empty(),
                                        (_, _) -> List.of()))
                        .causes()
                        .stream()
                        .map(StatusCause::message)
                        .toList();
    }

    private void delegate(String zone, String namespace) {
        create(
                object(
                        "ZoneDelegation",
                        "",
                        zone + "." + namespace.replace("*", "all"),
                        Map.of("zone", zone, "namespaces", List.of(namespace))));
    }

    private StoredObject create(Document object) {
        var key = new ResourceKey(kind(object).type(), object.namespace(), object.name());
        return ((WriteOutcome.Written) store.write(Write.create(key, object))).singleObject();
    }

    private static ServedKind kind(Document object) {
        return KINDS.kinds().stream()
                .filter(kind -> kind.kind().equals(object.kind()))
                .findFirst()
                .orElseThrow();
    }

    private static String[] numberedRecords(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).toArray(String[]::new);
    }

    private static Document globalName(String namespace, String hostname) {
        return object(
                "GlobalName", namespace, "web", Map.of("hostname", hostname, "service", "web"));
    }

    private static Document dnsEndpoint(String namespace, String name, String... lines) {
        var endpoints =
                Arrays.stream(lines)
                        .map(line -> line.split(" ", 3))
                        .map(fields ->
                                Map.of(
                                        "dnsName",
                                        fields[0],
                                        "recordType",
                                        fields[1],
                                        "targets",
                                        List.of(fields[2])))
                        .toList();
        return object("DNSEndpoint", namespace, name, Map.of("endpoints", endpoints));
    }

    private static Document object(
            String kind, String namespace, String name, Map<String, ?> spec) {
        return Json.document(
                Map.of(
                        "kind",
                        kind,
                        "metadata",
                        Map.of("namespace", namespace, "name", name),
                        "spec",
                        spec));
    }
}
