/**
 * The default log engine: the threads that drive the Raft library over its journal and peer
 * transport. Start at {@link dev.portolan.control.engines.embedded.RaftCommandLog}.
 */
@NullMarked
package dev.portolan.control.engines.embedded;

import org.jspecify.annotations.NullMarked;
