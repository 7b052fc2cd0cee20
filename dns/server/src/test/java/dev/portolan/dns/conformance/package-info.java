/**
 * Support for the conformance tests, whose cases were recorded from CoreDNS or taken from its test
 * suite.
 */
@NullMarked
package dev.portolan.dns.conformance;

import org.jspecify.annotations.NullMarked;
