/**
 * The translation of KubeFed v2's objects into templates, placement policies and MemberClusters, as
 * pure functions. The API server and the command line share it. Start at {@code KubeFedTranslator}.
 */
@NullMarked
package dev.portolan.compat.kubefed;

import org.jspecify.annotations.NullMarked;
