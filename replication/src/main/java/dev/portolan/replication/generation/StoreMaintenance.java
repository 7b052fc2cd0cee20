package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageCollector;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;
import dev.portolan.replication.pages.PageScrubber;
import dev.portolan.replication.pages.PageStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps a store's generations and its pages in agreement: quarantines the generations that have
 * lost a page, and frees the pages that no generation uses. Thread-safe.
 */
final class StoreMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(StoreMaintenance.class);

    private final GenerationCatalog catalog;
    private final PageStore pages;
    private final PageScrubber scrubber;

    // Both guarded by this. The lock is held during a collection, so that no staging starts.
    private final PageCollector collector;
    private int openStagings;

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

    private void verifyManifest(GenerationManifest manifest) throws IOException {
        byte[] checksum = ManifestReader.verifyChecksum(catalog.file(manifest.id()));
        if (!HexFormat.of().formatHex(checksum).equals(manifest.digest())) {
            throw new DamagedGenerationException("the manifest was replaced");
        }
    }

    /** Checks a generation's manifest, and every page against its digest. */
    void verify(GenerationManifest manifest) throws IOException {
        verifyManifest(manifest);
        try (PageReader reader = pages.reader()) {
            checkPages(catalog.file(manifest.id()), reader::verify);
        }
    }

    /** Checks that the store has every page of a manifest, without reading them. */
    void checkComplete(Path manifestFile) throws IOException {
        checkPages(manifestFile, (digest, _) -> pages.contains(digest));
    }

    @FunctionalInterface
    private interface PageCheck {
        boolean isIntact(PageDigest digest, int length) throws IOException;
    }

    private static void checkPages(Path manifestFile, PageCheck check) throws IOException {
        try (ManifestReader reader = ManifestReader.open(manifestFile)) {
            while (reader.next()) {
                PageDigests file = reader.pages();
                for (int page = 0; page < file.count(); page++) {
                    if (!check.isIntact(file.digest(page), file.length(page))) {
                        throw new DamagedGenerationException(
                                "page "
                                        + file.pageNumber(page)
                                        + " of "
                                        + reader.path()
                                        + " is missing or does not match its digest");
                    }
                }
            }
        } catch (NoSuchFileException e) {
            throw new DamagedGenerationException("the manifest is missing", e);
        }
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
     * @param failed true to collect in any case, which also syncs the pages of a broken transfer
     */
    synchronized void endStaging(Optional<Path> unfinished, boolean failed) {
        if (--openStagings > 0) {
            return;
        }
        PageCollector.Roots roots =
                action -> {
                    for (GenerationManifest manifest : catalog.all()) {
                        forEachPage(catalog.file(manifest.id()), action);
                    }
                    if (unfinished.isPresent()) {
                        forEachPage(unfinished.get(), action);
                    }
                };
        try {
            if (failed) {
                collector.run(roots);
            } else {
                collector.runIfDue(roots);
            }
        } catch (IOException e) {
            // No page that is in use was deleted. The next collection frees the rest.
            LOG.warn("event=garbage-collection-failed reason=\"{}\"", e.toString());
        }
    }

    private static void forEachPage(Path manifestFile, Consumer<PageDigest> action)
            throws IOException {
        checkPages(
                manifestFile,
                (digest, _) -> {
                    action.accept(digest);
                    return true;
                });
    }
}
