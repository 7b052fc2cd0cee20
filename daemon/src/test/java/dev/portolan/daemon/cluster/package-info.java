/** Tests of the informers behind the {@code kubernetes} DNS plugin. */
@NullMarked
package dev.portolan.daemon.cluster;

import org.jspecify.annotations.NullMarked;
