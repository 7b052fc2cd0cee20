/**
 * {@code portolan policy suggest} and {@code portolan release status}: the policy that a Helm
 * release or a folder of manifests needs, and the objects of a release that have not arrived.
 */
@NullMarked
package dev.portolan.cli.release;

import org.jspecify.annotations.NullMarked;
