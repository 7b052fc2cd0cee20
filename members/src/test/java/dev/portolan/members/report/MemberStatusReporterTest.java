package dev.portolan.members.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;

/**
 * Tests how status writes are batched into Raft log entries, and how one failed write affects the
 * rest.
 */
class MemberStatusReporterTest {
    private static final Write SERVICE = write(ResourceType.SERVICES, "web");
    private static final Write MEMBER = write(ResourceType.MEMBER_CLUSTERS, "fra");
    private static final Write PLACEMENT = write(ResourceType.PLACEMENTS, "web-deployment");

    /**
     * A Placement's status releases the reservation of started pods. If the member's status still
     * showed that capacity as free, the scheduler could assign it twice.
     */
    @Test
    void memberClusterConflictBlocksPlacementWrites() {
        assertThat(writtenWithConflictOn(MEMBER)).containsExactly(SERVICE);
    }

    @Test
    void otherConflictsDoNotBlockLaterWrites() {
        assertThat(writtenWithConflictOn(SERVICE)).containsExactly(MEMBER, PLACEMENT);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "1, 3"})
    void transactionsShareALogEntryUnlessItIsTooLarge(int maxWritesPerEntry, int expectedEntries) {
        List<List<Write>> log = new ArrayList<>();

        MemberStatusReporter.writeAll(
                List.of(SERVICE, MEMBER, PLACEMENT),
                writes -> {
                    if (writes.size() > maxWritesPerEntry) {
                        throw new StoreException(StoreException.Reason.TOO_LARGE, "too large");
                    }
                    log.add(writes);
                    return new WriteOutcome.Written(Revision.ZERO, List.of());
                },
                (_, cause) -> {
                    throw cause;
                });

        assertThat(log)
                .hasSize(expectedEntries)
                .flatMap(entry -> entry)
                .containsExactly(SERVICE, MEMBER, PLACEMENT);
    }

    @Test
    void skipsOversizedStatusAndWritesOthers() {
        List<Write> written = new ArrayList<>();
        List<ResourceKey> skipped = new ArrayList<>();
        MemberStatusReporter.writeAll(
                List.of(SERVICE, MEMBER, PLACEMENT),
                writes -> {
                    if (writes.contains(SERVICE)) {
                        throw new StoreException(StoreException.Reason.TOO_LARGE, "too large");
                    }
                    written.addAll(writes);
                    return new WriteOutcome.Written(Revision.ZERO, List.of());
                },
                (key, _) -> skipped.add(key));

        assertThat(written).containsExactly(MEMBER, PLACEMENT);
        assertThat(skipped).containsExactly(SERVICE.key());
    }

    private static List<Write> writtenWithConflictOn(Write conflicting) {
        List<Write> written = new ArrayList<>();
        boolean allWritten =
                MemberStatusReporter.writeAll(
                        List.of(SERVICE, MEMBER, PLACEMENT),
                        transaction -> {
                            if (transaction.contains(conflicting)) {
                                return new WriteOutcome.NotFound(conflicting.key());
                            }
                            written.addAll(transaction);
                            return new WriteOutcome.Written(Revision.ZERO, List.of());
                        },
                        (_, cause) -> {
                            throw cause;
                        });
        assertThat(allWritten).isFalse();
        return written;
    }

    private static Write write(ResourceType type, String name) {
        return Write.delete(new ResourceKey(type, Namespace.NONE, name), Revision.ZERO);
    }
}
