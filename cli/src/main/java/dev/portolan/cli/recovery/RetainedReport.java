package dev.portolan.cli.recovery;

import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.volume.RetainedCopy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The output of {@code portolan dr retained}. Pure. */
public record RetainedReport(List<RetainedCopy> copies) {
    public RetainedReport {
        copies =
                copies.stream()
                        .sorted(
                                Comparator.comparing((RetainedCopy copy) -> copy.status().group())
                                        .thenComparing(copy -> copy.status().member()))
                        .toList();
    }

    public String text() {
        if (copies.isEmpty()) {
            return "no member reports snapshots of former applications; after a deletion, that can"
                    + " take a minute";
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "APPLICATION",
                        "GROUP",
                        "MEMBER",
                        "LAST PRIMARY",
                        "SNAPSHOTS",
                        "NEWEST",
                        "MIB",
                        "KEPT UNTIL"));
        for (RetainedCopy copy : copies) {
            RetainedCopy.Status status = copy.status();
            rows.add(
                    List.of(
                            copy.group().namespace() + "/" + copy.group().application(),
                            copy.group().group(),
                            status.member().value(),
                            status.grant()
                                    .flatMap(grant ->
                                            grant.primary()
                                                    .map(primary ->
                                                            primary + " in epoch " + grant.epoch()))
                                    .orElse("-"),
                            Integer.toString(status.points().size()),
                            status.points().stream()
                                    .findFirst()
                                    .map(point -> point.time().toString())
                                    .orElse("-"),
                            Long.toString(Math.ceilDiv(status.bytes(), 1 << 20)),
                            copy.spec().purge() ? "being purged" : status.keepUntil().toString()));
        }
        return ExplainReport.table(rows);
    }
}
