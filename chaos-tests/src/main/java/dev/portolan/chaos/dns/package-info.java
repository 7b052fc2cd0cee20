/**
 * Seeded fuzzing of the DNS server. Valid and malformed queries go to a server with a realistic
 * configuration, and every response is checked against protocol invariants.
 */
@NullMarked
package dev.portolan.chaos.dns;

import org.jspecify.annotations.NullMarked;
