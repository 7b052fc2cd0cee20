/**
 * Stores encrypted backups as immutable objects in an S3 bucket, whatever their content (decision
 * record 0035).
 */
@NullMarked
package dev.portolan.replication.bucket;

import org.jspecify.annotations.NullMarked;
