/**
 * The command log on Atomix Raft 3.1.12. Unmodified, Atomix acknowledges entries that are not on
 * disk, so this package wraps it in guards. No other package depends on Atomix.
 *
 * <p>See docs/decisions/0002-raft-library.md for the guards, and decision 0005 for why this engine
 * is no longer the default.
 */
@NullMarked
package dev.portolan.control.engines.atomix;

import org.jspecify.annotations.NullMarked;
