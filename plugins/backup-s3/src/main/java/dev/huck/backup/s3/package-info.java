/** Keeps backups in Amazon S3, or in a compatible store. */
@org.jspecify.annotations.NullMarked
package dev.huck.backup.s3;
