/**
 * The daemon's settings as one typed, immutable tree. The reader rejects unknown keys and reports
 * all problems at once, each with its location.
 */
@NullMarked
package dev.portolan.config;

import org.jspecify.annotations.NullMarked;
