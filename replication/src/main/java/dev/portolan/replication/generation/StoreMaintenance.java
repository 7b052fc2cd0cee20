package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageCollector;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;
import dev.portolan.replication.pages.PageScrubber;
import dev.portolan.replication.pages.PageStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a store's generations and its pages in agreement: quarantines the generations that have
 * lost a page, and frees the pages that no generation uses. Thread-safe.
 */
final class StoreMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMaintenance.class);

    /** The pages that one thread hashes at a time, which hold up to 16 MiB. */
    static final int VERIFY_BATCH_PAGES = 1024;

    private record FilePage(EntryPath path, long number, PageDigest digest, int length) {
        static FilePage of(ManifestReader entry, int index) {
            PageDigests file = entry.pages();
            return new FilePage(
                    entry.path(), file.pageNumber(index), file.digest(index), file.length(index));
        }

        DamagedGenerationException damaged() {
            return new DamagedGenerationException(
                    "page " + number + " of " + path + " is missing or does not match its digest");
        }
    }

    private final GenerationCatalog catalog;
    private final PageStore pages;
    private final PageScrubber scrubber;

    // Both guarded by this. The lock is held during a collection, so that no staging starts.
    private final PageCollector collector;
    private int openStagings;
    private List<GenerationManifest> generationsAtLastFailure = List.of();

    /** The store's loss count when the generations were last found complete. */
    private volatile long checkedLossCount = -1;

    StoreMaintenance(GenerationCatalog catalog, PageStore pages) {
        this.catalog = catalog;
        this.pages = pages;
        scrubber = new PageScrubber(pages);
        collector = new PageCollector(pages);
    }

    /** Finds damaged pages, and quarantines the newest generations whose manifest is damaged. */
    void scrub() throws IOException {
        scrubber.run();
        for (GenerationManifest manifest : catalog.all()) {
            try {
                verifyManifest(manifest);
                return;
            } catch (DamagedGenerationException e) {
                catalog.quarantine(manifest, String.valueOf(e.getMessage()));
            }
        }
    }

    void verifyManifest(GenerationManifest manifest) throws IOException {
        byte[] checksum = ManifestReader.verifyChecksum(catalog.file(manifest.id()));
        if (!HexFormat.of().formatHex(checksum).equals(manifest.digest())) {
            throw new DamagedGenerationException("the manifest was replaced");
        }
    }

    /** Checks a generation's manifest, and every page against its digest. */
    void verify(GenerationManifest manifest) throws IOException {
        verifyManifest(manifest);
        List<FilePage> batch = new ArrayList<>();
        try (var tasks = new ParallelTasks()) {
            ManifestReader.forEachNewPage(
                    catalog.file(manifest.id()),
                    Optional.empty(),
                    (entry, index, _) -> {
                        batch.add(FilePage.of(entry, index));
                        if (batch.size() == VERIFY_BATCH_PAGES) {
                            List<FilePage> full = List.copyOf(batch);
                            batch.clear();
                            tasks.start(() -> verify(full));
                        }
                    });
            verify(batch);
            tasks.awaitAll();
        }
    }

    private void verify(List<FilePage> batch) throws IOException {
        try (PageReader reader = pages.reader()) {
            for (FilePage page : batch) {
                if (!reader.verify(page.digest(), page.length())) {
                    throw page.damaged();
                }
            }
        }
    }

    /** Checks that the store has every page of a manifest, without reading them. */
    void checkComplete(Path manifestFile) throws IOException {
        ManifestReader.forEachNewPage(
                manifestFile,
                Optional.empty(),
                (entry, index, _) -> {
                    if (!pages.contains(entry.pages().digest(index))) {
                        throw FilePage.of(entry, index).damaged();
                    }
                });
    }

    /** Quarantines the generations that lack a page, if any was lost since the last call. */
    void quarantineIncomplete() throws IOException {
        long lossCount = pages.lossCount();
        if (lossCount != checkedLossCount) {
            for (GenerationManifest manifest : catalog.all().reversed()) {
                try {
                    checkComplete(catalog.file(manifest.id()));
                } catch (DamagedGenerationException e) {
                    catalog.quarantine(manifest, String.valueOf(e.getMessage()));
                }
            }
            checkedLossCount = lossCount;
        }
    }

    /** Suspends garbage collection, because a staged generation's pages have no manifest yet. */
    synchronized void beginStaging() {
        openStagings++;
    }

    /**
     * Resumes garbage collection, and runs one if it is due.
     *
     * @param unfinished the manifest of a broken transfer, whose pages the next attempt reuses
     * @param failed true if nothing was committed, perhaps for lack of room that pruned generations
     *     still take
     * @param addedPages true if the attempt has stored pages; a collection also syncs those of a
     *     broken transfer
     */
    synchronized void endStaging(Optional<Path> unfinished, boolean failed, boolean addedPages) {
        if (--openStagings > 0) {
            return;
        }
        PageCollector.Roots roots = marker -> markInUse(unfinished, marker);
        try {
            if (failed && (addedPages || !catalog.all().equals(generationsAtLastFailure))) {
                generationsAtLastFailure = catalog.all();
                collector.run(roots);
            } else {
                collector.runIfDue(roots);
            }
        } catch (IOException e) {
            // No page that is in use was deleted. The next collection frees the rest.
            LOG.warn("event=garbage-collection-failed reason=\"{}\"", e.toString());
        }
    }

    private void markInUse(Optional<Path> unfinished, PageCollector.Marker marker)
            throws IOException {
        Optional<Path> marked = Optional.empty();
        for (GenerationManifest manifest : catalog.all().reversed()) {
            Path file = catalog.file(manifest.id());
            ManifestReader.forEachNewPage(
                    file,
                    marked,
                    (entry, index, _) -> {
                        if (!marker.mark(entry.pages().digest(index))) {
                            checkedLossCount = -1;
                        }
                    });
            marked = Optional.of(file);
        }
        if (unfinished.isPresent()) {
            ManifestReader.forEachNewPage(
                    unfinished.get(),
                    marked,
                    (entry, index, _) -> marker.mark(entry.pages().digest(index)));
        }
    }
}
