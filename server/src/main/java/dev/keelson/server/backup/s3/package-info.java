/**
 * Stores backups in an S3 bucket. Only this package uses the AWS SDK, whose classes are loaded only
 * if a bucket is configured.
 */
@NullMarked
package dev.keelson.server.backup.s3;

import org.jspecify.annotations.NullMarked;
