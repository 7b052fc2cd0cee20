/**
 * Disk fault injection: power cuts that lose unsynced data, slow, failing or ignored syncs, and a
 * full disk. This package controls the LD_PRELOAD library {@code src/main/c/powercut.c}, which runs
 * inside the process under test.
 */
@NullMarked
package dev.portolan.chaos.disk;

import org.jspecify.annotations.NullMarked;
